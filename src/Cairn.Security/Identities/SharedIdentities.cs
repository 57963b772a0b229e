using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Objects.Documents;
using Cairn.Objects.Sites;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Policies;
using static Cairn.Security.Identities.IdentityItems;

namespace Cairn.Security.Identities;

/// <summary>Distinguishes the namesakes among the identities of several sites.</summary>
/// <remarks>
/// Invariant: a user or key is identified by its name and its time of creation, which every release keeps.
/// See: docs/design/sites.md.
/// </remarks>
public sealed class SharedIdentities(IdentityItems items, IdentityStore identities) : ISharedIdentities
{
    private static readonly IdentityStateJson Json = IdentityStateJson.Default;
    private static readonly string[] Incidental =
        ["created", "changed", "id", "generation", "createdBy", "trustChanges"];

    public bool Includes(string name) => name.StartsWith(items.Prefix, StringComparison.Ordinal);

    public string Describe(string name)
    {
        (Account account, string kind, string own) = Parse(name);
        string label = kind switch
        {
            PolicyItems => "policy", UserItems => "user", GroupItems => "group",
            KeyItems => "key", RoleItems => "role", _ => kind,
        };
        return kind.Length == 0 ? $"account/{account.Id}"
            : account.IsStore ? $"{label}/{own}"
            : $"account/{account.Id}/{label}/{own}";
    }

    public string? FindIdentity(string name, string content) => Parse(name).Kind switch
    {
        UserItems => JsonSerializer.Deserialize(content, Json.UserRecord)!.Id,
        KeyItems => ReadKey(content).Id,
        _ => null,
    };

    public bool AreAlike(string content, string other) => ListChosen(content).SetEquals(ListChosen(other));

    public IEnumerable<string> GetReferences(string name, string content)
    {
        (Account account, string kind, _) = Parse(name);
        IEnumerable<string> users = kind switch
        {
            KeyItems when ReadKey(content).Owner is { Length: > 0 } owner => [owner],
            GroupItems => JsonSerializer.Deserialize(content, Json.GroupRecord)!.Members ?? [],
            RoleItems => TrustedUsers.List(ReadRole(content)),
            _ => [],
        };
        JsonArray policies = JsonNode.Parse(content)!["policies"]?.AsArray() ?? [];
        return users.Select(user => NameOf(account, UserItems, user))
            .Concat(policies.Select(policy => NameOf(account, PolicyItems, (string)policy!)));
    }

    public string OmitUsers(string name, string content, IReadOnlySet<string> users)
    {
        (Account account, string kind, _) = Parse(name);
        if (kind == GroupItems)
        {
            GroupRecord group = JsonSerializer.Deserialize(content, Json.GroupRecord)!;
            group = group with { Members = [.. group.Members.Where(user => !IsOmitted(user))] };
            return JsonSerializer.Serialize(group, Json.GroupRecord);
        }

        if (kind == RoleItems)
        {
            RoleRecord role = ReadRole(content);
            role = TrustedUsers.List(role).Where(IsOmitted).Aggregate(role, TrustedUsers.Without);
            return JsonSerializer.Serialize(role, Json.RoleRecord);
        }

        return content;

        bool IsOmitted(string user) => users.Contains(NameOf(account, UserItems, user));
    }

    public byte GetRequiredVersion(string name, string content) => Parse(name).Kind switch
    {
        RoleItems => GetRequiredVersion(ReadRole(content)),
        KeyItems => GetRequiredVersion(Parse(name).Account, ReadKey(content)),
        _ => 0,
    };

    public ValueTask<(ItemOutcome Outcome, string? Fingerprint)> ReplaceAsync(
        string name, string content, string? seen, Func<string, string?> findRemote,
        CancellationToken cancellationToken)
    {
        (_, string kind, string user) = Parse(name);
        return kind == UserItems
            ? items.PutAsync(
                name, content, seen, edit => TryReplace(edit, user, content, findRemote), cancellationToken)
            : items.PutAsync(name, content, seen, cancellationToken);
    }

    public async ValueTask DisableLikeAsync(
        string name, string content, string namesake, CancellationToken cancellationToken)
    {
        (Account account, string kind, string own) = Parse(name);
        if (kind is UserItems or KeyItems && IsDisabled(namesake) && !IsDisabled(content))
        {
            // After a failure, the next exchange tries again.
            await identities.Of(account).AdministerAsync(Disable, isNew: false, cancellationToken);
        }

        IdentityProblem? Disable(IdentityEdit edit)
        {
            SessionChanges.End(edit, kind == UserItems ? own : SourceNames.OfKey(own));
            return kind == UserItems
                ? UserChanges.Switch(edit, own, isDisabled: true)
                : KeyChanges.Update(edit, own, secret: null, key => key with { IsDisabled = true });
        }
    }

    private static AccessKeyRecord ReadKey(string content) =>
        JsonSerializer.Deserialize(content, Json.AccessKeyRecord)!;

    private static RoleRecord ReadRole(string content) => JsonSerializer.Deserialize(content, Json.RoleRecord)!;

    private static bool IsDisabled(string content) => (bool?)JsonNode.Parse(content)!["isDisabled"] == true;

    private static HashSet<KeyValuePair<string, string>> ListChosen(string content) =>
        [.. IdentityFields.Instance.Split(content).Where(field => !Incidental.Contains(field.Key.Split('/')[0]))];

    private static byte GetRequiredVersion(RoleRecord role) =>
        role.MaxSessionSeconds is > 0 and < RoleDuration.MaxSeconds || new ProviderTrust(role.Trust).HasWorkloadClaims
            ? DocumentCatalog.AccessRulesVersion
            : DocumentCatalog.RolesVersion;

    private byte GetRequiredVersion(Account account, AccessKeyRecord key)
    {
        // An older site applies the policies of a derived key's owner, but not those of its creator.
        if (key.Origin is { } origin && key.IsActive(identities.Now)
            && identities.Of(account).LastKnown?.Chain.ListLimits(origin).Any() != false)
        {
            return DocumentCatalog.AccessRulesVersion;
        }

        return 0;
    }

    /// <summary>Removes the namesake, and restores only what the other site has given to the new user.</summary>
    private bool TryReplace(IdentityEdit edit, string user, string content, Func<string, string?> findRemote)
    {
        IdentityState before = edit.Before.State;
        _ = UserChanges.Remove(edit, user);
        TrustedUsers.Forget(edit, user);
        foreach (string group in edit.Before.GroupsOf(user).Where(group => FindOwn(GroupItems, group) is not null))
        {
            edit.State.Groups[group] = before.Groups[group];
        }

        foreach (string role in TrustedUsers.ListRoles(
            before, user).Where(role => FindOwn(RoleItems, role) is not null))
        {
            edit.State.Roles[role] = before.Roles[role];
        }

        return TryPut(edit, UserItems, user, content) && before.AccessKeys.Where(key => key.Value.Owner == user)
            .All(key => TryPut(edit, KeyItems, key.Key, FindOwn(KeyItems, key.Key)));

        string? FindOwn(string kind, string own)
        {
            string name = NameOf(edit.Account, kind, own);
            return findRemote(name)
                is { } remote && GetReferences(name, remote).Contains(NameOf(edit.Account, UserItems, user))
                ? remote
                : null;
        }
    }
}
