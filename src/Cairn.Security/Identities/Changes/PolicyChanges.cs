using Cairn.Security.Identities.Records;
using Cairn.Security.Ldap;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Documents;

namespace Cairn.Security.Identities.Changes;

/// <summary>What can be done to named policies.</summary>
public static class PolicyChanges
{
    /// <summary>Longer than what the deepest directories have; a session token has no room for many of them.</summary>
    private const int MostEntryNameLength = 512;

    /// <summary>Creates or replaces a policy; it counts for everybody it is attached to.</summary>
    public static IdentityProblem? Put(IdentityEdit edit, string name, string json)
    {
        ArgumentNullException.ThrowIfNull(edit);
        IdentityProblem? problem = IdentityRules.CheckName("The policy", name, least: 1)
            ?? CheckOwn(name)
            ?? edit.CheckPolicy(name, PolicyKind.Identity, json);
        if (problem is null)
        {
            edit.State.Policies[name] = new PolicyRecord(json, edit.Now);
        }

        return problem;
    }

    public static IdentityProblem? Remove(IdentityEdit edit, string name)
    {
        ArgumentNullException.ThrowIfNull(edit);
        if (CheckOwn(name) is { } problem)
        {
            return problem;
        }

        string[] holders =
        [
            .. edit.State.Users.Where(user => user.Value.Policies.Contains(name)).Select(user => $"the user {user.Key}"),
            .. edit.State.Groups.Where(group => group.Value.Policies.Contains(name)).Select(group => $"the group {group.Key}"),
            .. from role in edit.State.Roles where role.Value.Policies.Contains(name) select $"the role {role.Key}",
        ];
        if (holders.Length > 0)
        {
            return new IdentityProblem(
                IdentityError.PolicyInUse,
                $"The policy {name} is attached to {holders[0]}{(holders.Length > 1 ? $" and {holders.Length - 1} more" : "")}. "
                + "Detach it first: cairn admin policy detach, or cairn admin role put.");
        }

        return edit.State.Policies.Remove(name) ? null : IdentityRules.NoSuchPolicy(name);
    }

    /// <summary>Changes which policies are attached to somebody.</summary>
    /// <param name="edit">The identities.</param>
    /// <param name="user">Or the name of a person's entry in a directory; null: a group.</param>
    /// <param name="group">Or the name of a group's entry in a directory; null: a user.</param>
    /// <param name="change">Makes the new list of the present one.</param>
    public static IdentityProblem? SetAttached(
        IdentityEdit edit, string? user, string? group, Func<IReadOnlyList<string>, IReadOnlyList<string>> change)
    {
        ArgumentNullException.ThrowIfNull(edit);
        ArgumentNullException.ThrowIfNull(change);
        string name = user ?? group ?? "";
        return EntryName.IsLikely(name) ? SetAttachedToEntry(edit, name, change)
            : user is not null ? UserChanges.SetPolicies(edit, user, change(edit.State.Users.GetValueOrDefault(user)?.Policies ?? []))
            : GroupChanges.SetPolicies(edit, name, change(edit.State.Groups.GetValueOrDefault(name)?.Policies ?? []));
    }

    /// <summary>
    /// Whoever is in a directory comes to the store as a member of groups that are named like his entry and those of his groups. Such a
    /// group is there as long as it has policies: nobody can look up here whether the entry exists.
    /// </summary>
    private static IdentityProblem? SetAttachedToEntry(
        IdentityEdit edit, string text, Func<IReadOnlyList<string>, IReadOnlyList<string>> change)
    {
        if (!EntryName.TryNormalize(text, out string? name) || name.Length > MostEntryNameLength)
        {
            return new IdentityProblem(
                IdentityError.InvalidName,
                $"'{text}' is not a valid LDAP name; accepted: a distinguished name of at most {MostEntryNameLength} characters, such "
                + "as cn=editors,ou=groups,dc=example,dc=org.");
        }

        GroupRecord present = edit.State.Groups.GetValueOrDefault(name) ?? new GroupRecord { Created = edit.Now };
        string[] policies = [.. change(present.Policies).Distinct()];
        if (IdentityRules.CheckAttached(edit.State, policies) is { } problem)
        {
            return problem;
        }

        edit.State.Groups[name] = present with { Policies = policies };
        if (policies.Length == 0)
        {
            edit.State.Groups.Remove(name);
        }

        return null;
    }

    private static IdentityProblem? CheckOwn(string name) => BuiltInPolicies.Find(name) is null
        ? null
        : new IdentityProblem(
            IdentityError.BuiltInPolicy, $"The policy {name} is built in and cannot be changed. Save yours under another name.");
}
