using Cairn.Http.Errors;
using Cairn.Security.Identities;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Calls;

/// <summary>How the admin API answers what could not be done to users, groups, keys and policies.</summary>
internal static class IdentityErrors
{
    public static S3Error ToError(this IdentityProblem problem) =>
        new(problem.Error.ToString(), StatusOf(problem.Error), problem.Message);

    private static int StatusOf(IdentityError error) => error switch
    {
        IdentityError.NoSuchUser or IdentityError.NoSuchGroup or IdentityError.NoSuchAccessKey or IdentityError.NoSuchPolicy
            or IdentityError.NoSuchAccount or IdentityError.NoSuchRole =>
            StatusCodes.Status404NotFound,
        IdentityError.UserExists or IdentityError.GroupExists or IdentityError.AccessKeyExists or IdentityError.PolicyInUse
            or IdentityError.AccountInUse or IdentityError.Conflict => StatusCodes.Status409Conflict,
        IdentityError.ExceedsOwnRights or IdentityError.InvalidAccessKeyId => StatusCodes.Status403Forbidden,
        IdentityError.SecretsLocked or IdentityError.Unavailable => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status400BadRequest,
    };
}
