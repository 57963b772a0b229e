using Cairn.Http.Authentication;
using Cairn.Http.Calls;
using Cairn.Primitives.SigV4;

namespace Cairn.Http.Audit;

/// <summary>The access key that a request names, whether its signature is good or not.</summary>
/// <remarks>
/// A signature that is not well-formed has no key here: what stands in its place might be a secret that somebody put into the
/// wrong field.
/// </remarks>
internal static class ClaimedKey
{
    /// <returns>Null when the request names none.</returns>
    public static string? Find(ApiCall call)
    {
        if (call.Signature.Mechanism is SignatureMechanism.Cookie or SignatureMechanism.Secret)
        {
            return call.Signature.Signer?.Credential.AccessKey;
        }

        string authorization = call.Request.Headers.Authorization.ToString();
        if (authorization.StartsWith(SigV4Signature.Algorithm, StringComparison.Ordinal))
        {
            return SigV4Claim.TryParseHeader(authorization, call.SignedService, out SigV4Claim inHeader)
                ? inHeader.AccessKey.ToString()
                : null;
        }

        if (authorization.StartsWith("AWS ", StringComparison.Ordinal))
        {
            int colon = authorization.LastIndexOf(':');
            return colon < 0 ? null : authorization["AWS ".Length..colon].Trim();
        }

        if (call.Query.Find("X-Amz-Credential") is { } credential)
        {
            SigV4Claim inQuery = default;
            return inQuery.TryParseCredential(credential, call.SignedService) ? inQuery.AccessKey.ToString() : null;
        }

        return call.Query.Find("AWSAccessKeyId");
    }
}
