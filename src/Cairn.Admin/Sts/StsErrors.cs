using Cairn.Http.Errors;
using Cairn.Security.Identities;

namespace Cairn.Admin.Sts;

/// <summary>Errors as AWS's token service has them, where S3 has another word or none.</summary>
internal static class StsErrors
{
    public static readonly S3Error ExpiredIdentityToken = new(
        "ExpiredTokenException",
        400,
        "The web identity token has expired or is not valid yet. Get a new one from the identity provider.");

    public static readonly S3Error IdpCommunicationError = new(
        "IDPCommunicationError", 400, "The identity provider cannot be reached.");

    public static readonly S3Error InvalidIdentityToken = new(
        "InvalidIdentityToken", 400, "The web identity token that was passed could not be validated.");

    public static readonly S3Error InvalidAction = new(
        "InvalidAction", 400, "The action or operation requested is invalid. Verify that the action is typed correctly.");

    public static readonly S3Error InvalidClientTokenId = new(
        "InvalidClientTokenId", 403, "The security token included in the request is invalid.");

    public static readonly S3Error MalformedPolicyDocument = new("MalformedPolicyDocument", 400, "The policy document is malformed.");

    public static readonly S3Error MissingAction = new(
        "MissingAction", 400, "The request is missing an action or a required parameter.");

    public static readonly S3Error MissingAuthenticationToken = new(
        "MissingAuthenticationToken", 403, "Request is missing Authentication Token");

    public static readonly S3Error MissingParameter = new(
        "MissingParameter", 400, "A required parameter for the specified action is not supplied.");

    public static readonly S3Error PackedPolicyTooLarge = new(
        "PackedPolicyTooLarge", 400, "The session policy and the user's claims are too large.");

    public static readonly S3Error Throttling = new("ThrottlingException", 400, "Too many requests.");

    public static readonly S3Error ValidationError = new(
        "ValidationError", 400, "The input fails to satisfy the constraints specified by an AWS service.");

    /// <summary>Why no keys were issued.</summary>
    public static S3Error ToError(this IdentityProblem problem)
    {
        S3Error error = problem.Error switch
        {
            IdentityError.InvalidName or IdentityError.InvalidExpiry => ValidationError,
            IdentityError.InvalidPolicy => MalformedPolicyDocument,
            IdentityError.TooMany => PackedPolicyTooLarge,
            IdentityError.ExceedsOwnRights or IdentityError.NoSuchPolicy => S3Error.AccessDenied,
            IdentityError.NoSuchRole => S3Error.AccessDenied,
            IdentityError.InvalidAccessKeyId => InvalidClientTokenId,
            _ => S3Error.ServiceUnavailable,
        };
        return error.Because(problem.Message);
    }

    /// <summary>Errors of S3, where the token service has another code for the same.</summary>
    public static S3Error Translate(S3Error error) =>
        error.Code == S3Error.InvalidAccessKeyId.Code ? InvalidClientTokenId
        : error.Code == S3Error.InvalidToken.Code ? InvalidClientTokenId
        : error;
}
