using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Cairn.Http.Authentication;
using Cairn.Http.Errors;
using Cairn.S3.Requests;
using Cairn.Security.Identities;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Cairn.Admin.Metrics;

/// <summary>Verifies the tokens that <c>mc admin prometheus generate</c> makes for monitors.</summary>
/// <remarks>
/// A token is signed with the secret key of the access key that it names, by HMAC with SHA-512, and issued by "prometheus". It counts as
/// long as the key has this secret, and gives the rights of the key. Invariants: no other algorithm counts, whatever the token says,
/// and an unknown key costs as much time as a wrong signature.
/// </remarks>
internal static class MetricsToken
{
    private const string Issuer = "prometheus";
    private const string Algorithm = "HS512";

    /// <summary>Characters. An access key has at most 128.</summary>
    private const int MostLength = 2_048;

    private static readonly S3Error Refused = S3Error.AccessDenied.Because(
        "The bearer token is not valid: it is malformed or expired, or its access key was deleted or has a different secret. "
        + "'mc admin prometheus generate' creates a new one.");

    /// <param name="call">The request.</param>
    /// <param name="token">From its header.</param>
    /// <param name="directory">Knows the access keys.</param>
    /// <param name="signer">Whose token it is; null when it does not count.</param>
    public static S3Error? Verify(S3Call call, string token, CredentialDirectory directory, out Signer? signer)
    {
        signer = null;
        if (Read(token) is not { } claims || claims.Alg != Algorithm || claims.Issuer != Issuer || string.IsNullOrEmpty(claims.Subject))
        {
            return Refused;
        }

        KeyLookup lookup = directory.Find(claims.Subject, call.Identities, out Signer? found);
        if (lookup == KeyLookup.NotLoaded)
        {
            return Authenticator.Demand(call, claims.Subject);
        }

        // The library refuses keys of less than 64 bytes, which secret keys are.
        byte[] expected = HMACSHA512.HashData(
            Encoding.UTF8.GetBytes((found?.Credential ?? CredentialDirectory.Nobody).SecretKey),
            Encoding.ASCII.GetBytes(token[..token.LastIndexOf('.')]));
        bool isSigned = CryptographicOperations.FixedTimeEquals(expected, Base64Url.DecodeFromChars(claims.EncodedSignature));
        signer = isSigned && IsOfNow(claims, call.Time.GetUtcNow().UtcDateTime) ? found : null;
        return signer is null ? Refused : null;
    }

    /// <summary>A token that names no time has none.</summary>
    private static bool IsOfNow(JsonWebToken claims, DateTime now) =>
        now >= claims.ValidFrom && (claims.ValidTo == DateTime.MinValue || now < claims.ValidTo);

    private static JsonWebToken? Read(string token)
    {
        try
        {
            return token.Length <= MostLength && token.All(char.IsAscii) && token.Count(character => character == '.') == 2
                && Base64Url.IsValid(token.AsSpan(token.LastIndexOf('.') + 1))
                    ? new JsonWebToken(token)
                    : null;
        }
        catch (Exception failure) when (failure is ArgumentException or FormatException or SecurityTokenException)
        {
            // Its parts are no JSON.
            return null;
        }
    }
}
