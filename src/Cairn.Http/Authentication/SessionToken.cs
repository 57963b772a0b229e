using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Security.Identities;

namespace Cairn.Http.Authentication;

/// <summary>The token that temporary credentials carry besides their signature.</summary>
internal static class SessionToken
{
    private const string Header = "x-amz-security-token";

    /// <summary>A long-lived key must come without a token; a temporary one was found by its own.</summary>
    public static S3Error? Check(ApiCall call, Credential credential, SignatureMechanism mechanism) =>
        credential.SessionToken is null && Find(call, mechanism).Length > 0 ? S3Error.InvalidToken : null;

    /// <summary>The token that a request carries; empty when it has none.</summary>
    public static string Find(ApiCall call, SignatureMechanism mechanism)
    {
        string token = call.Request.Headers[Header].ToString();
        return token.Length == 0 && mechanism is SignatureMechanism.QueryV4 or SignatureMechanism.QueryV2
            ? call.Query.FindHeader(Header) ?? ""
            : token;
    }
}
