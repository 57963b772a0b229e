using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using static Cairn.Security.Identities.Revocation.AccessFinding;

namespace Cairn.Security.Identities.Revocation;

/// <summary>Finds the credentials that a change has ended, and the related ones that still work.</summary>
/// <remarks>
/// Method: asks the credential chain before and after the change, so a report agrees with what requests experience.
/// The store keeps no list of sessions, so they are described by their source.
/// </remarks>
/// <param name="change">The two versions.</param>
/// <param name="findObject">Returns the object that the key of a share link reads, and null for other keys.</param>
public sealed class CredentialComparison(IdentityChange change, Func<AccessKeyRecord, string?> findObject)
{
    private Dictionary<string, AccessKeyRecord> FormerKeys => change.Before.State.AccessKeys;

    public List<AccessFinding> List()
    {
        string[] endedKeys = [.. ListWorking(change.Before).Where(key => !Works(change.After, key) || IsRotated(key))];
        HashSet<string> sources = [.. ListEndedSources()];
        List<AccessFinding> findings = [.. endedKeys.Select(DescribeEnded), .. sources.Select(DescribeSessions)];
        sources.UnionWith(endedKeys.Select(SourceNames.OfKey));
        if (change.Subject is { } subject)
        {
            sources.Add(subject);
        }

        HashSet<string> owners = [.. sources.Select(FindOwner).OfType<string>()];
        HashSet<string> objects = [.. endedKeys.Select(key => findObject(FormerKeys[key])).OfType<string>()];
        foreach (string name in ListWorking(change.After))
        {
            AccessKeyRecord key = change.After.State.AccessKeys[name];

            // Root creates nearly all keys, so a single note covers those.
            string? creator = key.CreatedBy?.LastOrDefault(one => one != SourceNames.Root && sources.Contains(one));
            if (owners.Contains(key.Owner) || creator is not null || objects.Contains(findObject(key) ?? "")
                || change.Suspects.Contains(name))
            {
                findings.Add(DescribeWorking(name, key, creator));
            }
        }

        if (owners.Contains("") && change.After is { Account.IsStore: true, Settings.IsRootAllowed: true })
        {
            findings.Add(Remains("note", "root", "The root password. Only the settings of the nodes can change it."));
        }

        findings.AddRange(sources.Select(FindNewSignIn).OfType<AccessFinding>());
        return findings;
    }

    private static string NameOf(string source) => source switch
    {
        SourceNames.All => "all users",
        SourceNames.Account => "the account",
        SourceNames.Root or SourceNames.RootKey or "" => "root",
        SourceNames.RolePrefix => "all roles",
        [.. var provider, '/'] => $"all users of {provider}",
        _ => SourceNames.FindKey(source) is { } key ? $"the key {key}" : source,
    };

    private static AccessFinding DescribeSessions(string source) =>
        Ended("sessions", source, $"The temporary credentials and console sessions of {NameOf(source)}.");

    private IEnumerable<string> ListWorking(IdentityDirectory directory) =>
        directory.State.AccessKeys.Keys.Where(key => Works(directory, key)).Order(StringComparer.Ordinal);

    /// <summary>This needs no secret, so it is also right on a node that cannot decrypt them.</summary>
    private bool Works(IdentityDirectory directory, string name) =>
        directory.State.AccessKeys.TryGetValue(name, out AccessKeyRecord? key)
        && directory.Chain.Holds(directory.Chain.Record(directory.Chain.ListSources(name)), change.Now)
        && (directory.Chain.FindOrigin(key) is not { } origin || directory.Chain.Holds(origin, change.Now));

    private bool IsRotated(string name) =>
        FormerKeys.TryGetValue(name, out AccessKeyRecord? former)
        && !former.Secret.AsSpan().SequenceEqual(change.After.State.AccessKeys[name].Secret)
        && change.Before.FindSigner(name, change.Now)?.Credential
            != change.After.FindSigner(name, change.Now)?.Credential;

    /// <summary>Omits the keys that have ended themselves, because their own entries mention their sessions.</summary>
    private IEnumerable<string> ListEndedSources()
    {
        string[] sources =
        [
            SourceNames.Account,
            .. change.After.State.Generations.Keys,
            .. change.Before.State.Users.Keys,
            .. change.Before.State.Roles.Keys.Where(role => role != RoleChanges.Marker).Select(SourceNames.OfRole),
            .. FormerKeys.Keys.Where(key => Works(change.After, key) && !IsRotated(key)).Select(SourceNames.OfKey),
        ];
        return from source in sources
               let former = change.Before.Chain.Find(source)
               let present = change.After.Chain.Find(source)
               where change.Now < former.Until && (present.Until <= change.Now || present.Source != former.Source)
               select source;
    }

    /// <summary>Returns the user whose other keys are of interest, which is empty for root.</summary>
    private string? FindOwner(string source)
    {
        if (SourceNames.FindKey(source) is { } name)
        {
            return FormerKeys.TryGetValue(name, out AccessKeyRecord? key) && findObject(key) is null ? key.Owner : null;
        }

        return source == SourceNames.Root ? "" : source;
    }

    private AccessFinding DescribeEnded(string name)
    {
        AccessKeyRecord key = FormerKeys[name];
        string part = Works(change.After, name) ? "The former secret of the key" : "The key";
        AccessFinding finding = findObject(key) is { } shared
            ? Ended("link", name, $"The share link {name} to {shared}.")
            : Ended("key", name, $"{part} {name} of {NameOf(key.Owner)}, with its sessions and presigned URLs.");
        return Complete(finding, key);
    }

    private AccessFinding DescribeWorking(string name, AccessKeyRecord key, string? creator)
    {
        string detail = IsRotated(name) ? ", with its new secret"
            : creator is null || creator == key.Owner ? ""
            : $", which stems from {NameOf(creator)}";
        string end = key.Expires is { } time ? $", until {time:u}" : "";
        AccessFinding finding = findObject(key) is { } shared
            ? Remains("link", name, $"The share link {name} to {shared}{end}.")
            : Remains("key", name, $"The key {name} of {NameOf(key.Owner)}{detail}{end}.");
        return Complete(finding, key);
    }

    private AccessFinding Complete(AccessFinding finding, AccessKeyRecord key) => finding with
    {
        Owner = key.Owner,
        Text = change.Suspects.Contains(finding.Name)
            ? $"{finding.Text} It may stem from the leak: its chain of creators is too long to be traced exactly."
            : finding.Text,
    };

    /// <summary>Says how a source can get new credentials, unless a listed key is the only way.</summary>
    private AccessFinding? FindNewSignIn(string source)
    {
        string? text = source.Split('/', 2) switch
        {
            _ when source == SourceNames.All =>
                "Long-term access keys and their presigned URLs. Everyone who could sign in can sign in again.",
            _ when source == SourceNames.Root =>
                "The other keys that root created for users. 'cairn admin revoke' with --since disables recent ones.",
            ["role", var role] when role.Length == 0 || change.After.State.Roles.ContainsKey(role) =>
                $"New sessions of {NameOf(source)}, for everyone whom the trust policy admits.",
            ["role", _] => $"The own credentials and permissions of those who assumed {source}.",
            [not "" and var provider, ""] => $"New sign-ins through {provider}.",
            [not "" and var provider, _] =>
                $"New sign-ins of {source}, until you block the user at {provider}. The store has no list of these "
                + "users, so a misspelled name ends nothing. Compare it with the name in 'cairn admin audit'.",
            _ => null,
        };
        return text is null ? null : Remains("note", source, text);
    }
}
