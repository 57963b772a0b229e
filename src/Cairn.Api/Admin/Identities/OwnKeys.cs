using Cairn.Api.S3.Errors;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;

namespace Cairn.Api.Admin.Identities;

/// <summary>Limits a user without administrative permissions to their own access keys.</summary>
/// <remarks>Invariant: the user gains nothing that the calling key lacks. So a key that expires creates and changes no keys.</remarks>
internal static class OwnKeys
{
    /// <summary>All keys of an account share one document, which a single user must not fill.</summary>
    private const int MaxKeys = 100;

    private static readonly IdentityProblem NotYours =
        new(IdentityError.ExceedsOwnRights, "You may manage only your own access keys. Ask an administrator.");

    public static bool MaySee(AdminCall call, string? owner) => !call.IsLimitedToOwnKeys || owner == call.Author.Identity.Name;

    /// <exception cref="S3Exception">The caller may not see the keys of this user.</exception>
    public static void DemandToSee(AdminCall call, string? owner)
    {
        if (!MaySee(call, owner))
        {
            throw new S3Exception(NotYours.ToError());
        }
    }

    public static IdentityProblem? CheckNew(AdminCall call, IdentityEdit edit, string owner)
    {
        if (call.IsLimitedToOwnKeys && edit.State.AccessKeys.Values.Count(key => key.Owner == owner && key.MadeWith is null) >= MaxKeys)
        {
            return Check(call, edit, owner)
                ?? new IdentityProblem(IdentityError.TooMany, $"You have {MaxKeys} access keys. Remove one, or ask an administrator.");
        }

        return Check(call, edit, owner);
    }

    public static IdentityProblem? CheckChange(AdminCall call, IdentityEdit edit, string name)
    {
        // The key that has the user's name is the user's password.
        if (call.IsLimitedToOwnKeys && name == call.Author.Identity.Name && name != call.Author.Credential.AccessKey)
        {
            return new IdentityProblem(IdentityError.ExceedsOwnRights, $"Sign with the access key {name} itself to change it.");
        }

        return Check(call, edit, edit.State.AccessKeys.GetValueOrDefault(name)?.Owner);
    }

    private static IdentityProblem? Check(AdminCall call, IdentityEdit edit, string? owner)
    {
        if (!MaySee(call, owner))
        {
            return NotYours;
        }

        AccessKeyRecord? calling = edit.State.AccessKeys.GetValueOrDefault(call.Author.Credential.AccessKey);
        return call.IsLimitedToOwnKeys && calling is not { Expires: null }
            ? new IdentityProblem(IdentityError.ExceedsOwnRights, "A key that expires cannot manage keys. Sign with one that lasts.")
            : null;
    }
}
