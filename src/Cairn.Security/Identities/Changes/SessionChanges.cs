using Cairn.Security.Identities.Records;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Ldap;

namespace Cairn.Security.Identities.Changes;

/// <summary>What can be done to sessions.</summary>
public static class SessionChanges
{
    /// <summary>For clocks that differ; a revocation that is forgotten too early would bring sessions back.</summary>
    private static readonly TimeSpan Reserve = TimeSpan.FromDays(1);

    /// <summary>Ends all sessions that have begun.</summary>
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
            // No token opens any more, not even one that somebody made himself who has got hold of the key.
            state.SessionKey = null;
            state.Revocations.Clear();
            edit.EndLinks(link => link.IsMadeInSession);
            return null;
        }

        if (!name.Contains('/', StringComparison.Ordinal) && name != edit.RootAccessKey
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

        DateTimeOffset oldest = edit.ExpiryTime - SessionIssuer.LongestDuration - Reserve;
        foreach (string old in state.Revocations.Where(pair => pair.Value.Time < oldest).Select(pair => pair.Key).ToArray())
        {
            state.Revocations.Remove(old);
        }

        string owner = name == edit.RootAccessKey ? "" : name;
        edit.EndLinks(link => link.IsMadeInSession && (link.Owner == owner || link.MadeWith == name));
        state.Revocations[name] = new RevocationRecord(++state.LastRevocation, edit.Now);
        return null;
    }
}
