using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Security.Eras;
using Cairn.Security.Identities;

namespace Cairn.Http.Authentication;

/// <summary>Finds whose an access key is, whichever signature names it.</summary>
internal static class SignerLookup
{
    /// <param name="call">The request, with its session token if it has one.</param>
    /// <param name="directory">Knows the keys.</param>
    /// <param name="accessKey">As the signature names it.</param>
    /// <param name="mechanism">Where the signature was.</param>
    /// <param name="signer">Null for a key that nobody has: the signature is to be computed all the same.</param>
    /// <returns>Why nobody can tell, or that a temporary key has expired.</returns>
    public static S3Error? Find(
        ApiCall call,
        CredentialDirectory directory,
        ReadOnlySpan<char> accessKey,
        SignatureMechanism mechanism,
        out Signer? signer)
    {
        KeyLookup lookup = directory.Find(accessKey, call.Identities, out signer);
        if (lookup == KeyLookup.Unknown && SessionToken.Find(call, mechanism) is { Length: > 0 } token)
        {
            lookup = directory.FindSession(accessKey.ToString(), token, call.Identities, out signer);
            if (signer is { Identity.Session.IsOfConsole: true })
            {
                (lookup, signer) = (KeyLookup.Unknown, null);
            }
        }

        return lookup switch
        {
            KeyLookup.NotLoaded => Authenticator.Demand(call, accessKey),
            KeyLookup.Expired => S3Error.ExpiredToken,
            KeyLookup.Unavailable => S3Error.ServiceUnavailable.Because(CredentialEras.Unread),
            _ => null,
        };
    }
}
