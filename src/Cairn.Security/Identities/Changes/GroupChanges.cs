using Cairn.Security.Identities.Records;

namespace Cairn.Security.Identities.Changes;

/// <summary>What can be done to groups.</summary>
public static class GroupChanges
{
    /// <summary>Adds a group, without members.</summary>
    public static IdentityProblem? Add(IdentityEdit edit, string name, IReadOnlyList<string> policies)
    {
        ArgumentNullException.ThrowIfNull(edit);
        IdentityProblem? problem = IdentityRules.CheckName("The group", name, least: 1)
            ?? IdentityRules.CheckAttached(edit.State, policies);
        return problem
            ?? (edit.State.Groups.TryAdd(name, new GroupRecord { Policies = [.. policies.Distinct()], Created = edit.Now })
                ? null
                : new IdentityProblem(IdentityError.GroupExists, $"The group {name} already exists."));
    }

    public static IdentityProblem? Remove(IdentityEdit edit, string name)
    {
        ArgumentNullException.ThrowIfNull(edit);
        return edit.State.Groups.Remove(name) ? null : IdentityRules.NoSuchGroup(name);
    }

    /// <summary>Takes users in and lets others go.</summary>
    public static IdentityProblem? SetMembers(
        IdentityEdit edit, string name, IReadOnlyList<string> added, IReadOnlyList<string> removed)
    {
        ArgumentNullException.ThrowIfNull(edit);
        return added.Concat(removed)
                .Where(user => !edit.State.Users.ContainsKey(user ?? ""))
                .Select(IdentityRules.NoSuchUser)
                .FirstOrDefault()
            ?? Update(edit, name, group => group with { Members = [.. group.Members.Union(added).Except(removed)] });
    }

    public static IdentityProblem? Switch(IdentityEdit edit, string name, bool isDisabled) =>
        Update(edit, name, group => group with { IsDisabled = isDisabled });

    public static IdentityProblem? SetPolicies(IdentityEdit edit, string name, IReadOnlyList<string> policies)
    {
        ArgumentNullException.ThrowIfNull(edit);
        return IdentityRules.CheckAttached(edit.State, policies)
            ?? Update(edit, name, group => group with { Policies = [.. policies.Distinct()] });
    }

    private static IdentityProblem? Update(IdentityEdit edit, string name, Func<GroupRecord, GroupRecord> change)
    {
        ArgumentNullException.ThrowIfNull(edit);
        if (!edit.State.Groups.TryGetValue(name, out GroupRecord? group))
        {
            return IdentityRules.NoSuchGroup(name);
        }

        edit.State.Groups[name] = change(group);
        return null;
    }
}
