using Cairn.Security.Identities.Records;
using Cairn.Security.Policies.Documents;

namespace Cairn.Security.Identities.Changes;

/// <summary>Creates, replaces and removes roles.</summary>
public static class RoleChanges
{
    /// <summary>A role that is replaced keeps its ID, and so its sessions.</summary>
    public static IdentityProblem? Put(IdentityEdit edit, string name, RoleRecord role)
    {
        ArgumentNullException.ThrowIfNull(edit);
        ArgumentNullException.ThrowIfNull(role);
        IdentityProblem? problem = IdentityRules.CheckName("The role", name, least: 1)
            ?? IdentityRules.CheckDescription(role.Description)
            ?? IdentityRules.CheckAttached(edit.State, role.Policies)
            ?? Check("trust", PolicyKind.Trust, role.Trust)
            ?? Check("inline", PolicyKind.Identity, role.InlinePolicy)
            ?? CheckAccounts(edit.Account, role);
        if (problem is not null)
        {
            return problem;
        }

        RoleRecord? former = edit.State.Roles.GetValueOrDefault(name);
        if (former is null && edit.State.Users.ContainsKey(name))
        {
            return IdentityRules.SharedName(name);
        }

        edit.State.Roles[name] = role with
        {
            Id = former?.Id ?? edit.CreateId(),
            Created = former?.Created ?? edit.Now,
            Policies = [.. role.Policies.Distinct().Order(StringComparer.Ordinal)],
        };
        return null;
    }

    public static IdentityProblem? Remove(IdentityEdit edit, string name)
    {
        ArgumentNullException.ThrowIfNull(edit);
        return edit.State.Roles.Remove(name)
            ? null
            : new IdentityProblem(IdentityError.NoSuchRole, $"There is no role {name}. See: cairn admin role list.");
    }

    private static IdentityProblem? Check(string label, PolicyKind kind, string? json) =>
        json is not null && IdentityRules.CheckPolicy("", kind, json) is { } problem
            ? problem with { Message = $"The {label} policy is invalid. {problem.Message}" }
            : null;

    private static IdentityProblem? CheckAccounts(Account account, RoleRecord role)
    {
        Principal? foreign = IdentityDirectory.ReadTrust(role)!.Statements
            .SelectMany(statement => statement.Principals!.Principals)
            .FirstOrDefault(principal => Account.IsId(principal.Account) && principal.Account != account.Id);
        return foreign is null ? null : new IdentityProblem(
            IdentityError.InvalidPolicy,
            $"The trust policy names the account {foreign.Account}, but a role works only within its own account, "
            + $"{account.Id}. To share a bucket with another account, use a bucket policy.");
    }
}
