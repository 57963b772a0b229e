using Cairn.Admin.Calls;
using Cairn.Security;

namespace Cairn.Admin.Doctor;

/// <summary>Explains what AssumeRole does without roles. That is the default, so it is not a finding.</summary>
internal static class RoleNotes
{
    private const string Meaning = "In an account without roles, AssumeRole accepts any role name, even read-only, and "
        + "grants all of the caller's permissions. To make names count, create a role with 'cairn admin role put'.";

    public static async Task<string[]> FindAsync(AdminCall call)
    {
        if (call.Services.FindIdentities(Account.Store) is not { } identities
            || await identities.ReadAsync(call.Cancellation) is not ({ } directory, _))
        {
            return [];
        }

        if (directory.State.Roles.Count == 0)
        {
            return [$"The store's own account has no roles. {Meaning}"];
        }

        return await identities.Accounts.FindWithoutRolesAsync(call.Cancellation) is { } account
            ? [$"At least one account, {account.Id}, has no roles. {Meaning}"]
            : [];
    }
}
