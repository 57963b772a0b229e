using Cairn.Security.Identities.Records;

namespace Cairn.Security.Identities.Changes;

/// <summary>Records where the keys that a change creates, or gives a new secret, came from.</summary>
/// <remarks>
/// A key is derived if it is a link, or if temporary credentials create it for their own user. Otherwise, they could
/// make themselves permanent. All other keys are independent, and record their creator only for use after a leak.
/// </remarks>
internal static class KeyOrigins
{
    private const int MaxAncestors = 32;

    public static IdentityProblem? Record(IdentityEdit edit, Signer author)
    {
        Dictionary<string, AccessKeyRecord> keys = edit.State.AccessKeys, before = edit.Before.State.AccessKeys;
        SessionOrigin? session = author.Identity.Session;
        string maker = session?.Parent ?? author.Credential.AccessKey;
        string owner = author.Identity.Kind == IdentityKind.Root ? "" : author.Identity.Name;
        AccessKeyRecord? parent = before.GetValueOrDefault(maker);
        foreach (string name in keys.Keys.Where(edit.HasNewSecret).ToArray())
        {
            CredentialOrigin origin = edit.ToDirectory().Chain.OriginOf(author) with { Revocation = null };
            origin = session is { IsOfConsole: true } ? origin with { Expires = parent?.Origin?.Expires } : origin;
            AccessKeyRecord key = keys[name] with { CreatedBy = ListCreators(origin, parent) };
            bool isTemporary = origin.Expires is not null;
            if (!before.ContainsKey(name) && (key.MadeWith is not null || (isTemporary && key.Owner == owner)))
            {
                if (origin.Sources.Count > MaxAncestors)
                {
                    return new IdentityProblem(
                        IdentityError.TooMany,
                        "Your credentials stem from too many others. Use a long-term access key.");
                }

                key = key with
                {
                    Origin = origin,
                    MadeWith = maker,
                    IsMadeInSession = isTemporary,
                    Expires = new[] { key.Expires, origin.Expires }.Min(),
                };
            }

            keys[name] = key;
        }

        return null;
    }

    private static string[] ListCreators(CredentialOrigin origin, AccessKeyRecord? parent)
    {
        IEnumerable<string> own = origin.Sources.Select(source => source.Name).Where(name =>
            !name.StartsWith('/') || name is SourceNames.Root or SourceNames.RootKey
            || SourceNames.FindKey(name) is not null);
        return new CreatorList(parent?.CreatedBy).Extend(own);
    }
}
