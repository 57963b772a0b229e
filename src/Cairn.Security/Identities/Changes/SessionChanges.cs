using Cairn.Security.Identities.Records;
using Cairn.Security.Ldap;

namespace Cairn.Security.Identities.Changes;

/// <summary>What can be done to sessions.</summary>
public static class SessionChanges
{
    /// <summary>Ends all derived credentials of an identity, including its cookies and share links.</summary>
    /// <param name="edit">The identities.</param>
    /// <param name="name">
    /// Whose: a user, root's access key, a user of a provider such as keycloak/alice, or all of its users, as keycloak/; null:
    /// everybody's.
    /// </param>
    public static IdentityProblem? Revoke(IdentityEdit edit, string? name)
    {
        ArgumentNullException.ThrowIfNull(edit);
        IdentityState state = edit.State;
        if (name is null)
        {
            End(edit, SourceNames.All);
            return null;
        }

        if (name.IndexOf('/', StringComparison.Ordinal) <= 0 && name != edit.RootAccessKey
            && !state.Users.ContainsKey(name) && !(state.AccessKeys.TryGetValue(name, out AccessKeyRecord? key) && key.Owner.Length == 0))
        {
            return IdentityRules.NoSuchUser(name);
        }

        const string directory = LdapSignIn.Provider + "/";
        if (name.StartsWith(directory, StringComparison.Ordinal) && name.Length > directory.Length)
        {
            if (!EntryName.TryNormalize(name[directory.Length..], out string? entry))
            {
                return new IdentityProblem(
                    IdentityError.InvalidName,
                    $"'{name}' is not a valid LDAP user; accepted: {directory} followed by a distinguished name, such as "
                    + $"{directory}uid=bob,ou=people,dc=example,dc=org, or {directory} alone for all its users.");
            }

            // Sessions have the name that sign-in gives them.
            name = directory + entry;
        }

        if (name == edit.RootAccessKey)
        {
            End(edit, SourceNames.Root);
        }

        if (state.AccessKeys.GetValueOrDefault(name) is { Owner: "" })
        {
            End(edit, SourceNames.OfKey(name));
        }

        End(edit, name);
        return null;
    }

    /// <summary>Advances the generation of a source. That ends whatever stems from it, but not the source.</summary>
    /// <param name="edit">The identities.</param>
    /// <param name="source">A name that <see cref="SourceNames"/> describes.</param>
    public static void End(IdentityEdit edit, string source)
    {
        IdentityState state = edit.State;

        // A plain counter would repeat after an older node has dropped it, or if two sites advance it concurrently.
        long next = Math.Max(edit.Before.Chain.Find(source).Source.Generation + 1, edit.Now.ToUnixTimeMilliseconds());
        (SourceKind kind, string name) = SourceName.Parse(source);
        switch (kind)
        {
            case SourceKind.User when state.Users.TryGetValue(name, out UserRecord? user):
                state.Users[name] = user with { Generation = next };
                break;
            case SourceKind.AccessKey when state.AccessKeys.TryGetValue(name, out AccessKeyRecord? key):
                state.AccessKeys[name] = key with { Generation = next };
                break;
            case SourceKind.Role when state.Roles.TryGetValue(name, out RoleRecord? role):
                state.Roles[name] = role with { Generation = next };
                break;
            case SourceKind.Account when state.Account is { } account:
                state.Account = account with { Generation = next };
                break;
            case SourceKind.Role or SourceKind.Account or SourceKind.Unrecorded:
                state.Generations[source] = next;
                break;
        }
    }
}
