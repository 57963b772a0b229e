using System.Buffers.Text;
using Cairn.Http.Errors;
using Cairn.Objects.Store;
using Cairn.S3.Requests;

namespace Cairn.S3.Listings;

/// <summary>Encrypts a continuation token whose name the page does not show, because that can be the name of a deleted object.</summary>
/// <remarks>Format: a prefix, and the <see cref="ContinuationToken"/> sealed with the store key for its bucket, in Base64url.</remarks>
internal static class SealedToken
{
    /// <summary>Plain tokens begin with "A".</summary>
    private const string Prefix = "S1";

    private const string Kind = "continuation-token";

    private static readonly S3Error NoKey = S3Error.ServiceUnavailable.Because(
        "The listing cannot continue, because this node cannot read the store's key. Try again, or run cairn admin status.");

    public static bool IsSealed(string token) => token.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Leaves the token as it is while an older node runs, which could receive it, or if the store has no users.</summary>
    public static async ValueTask<(string? Token, S3Error? Error)> CreateAsync(S3Call call, string plain)
    {
        if (call.Authenticator.Identities is not { } identities
            || await call.Store.HasOlderNodeAsync(StoreFeature.SealedTokens, call.Cancellation))
        {
            return (plain, null);
        }

        return await identities.SealAsync(Kind, call.Bucket, plain, call.Cancellation) is { } box
            ? (Prefix + Base64Url.EncodeToString(Convert.FromBase64String(box)), null)
            : (null, NoKey);
    }

    /// <summary>Returns the plain token.</summary>
    public static async ValueTask<(string? Token, S3Error? Error)> OpenAsync(S3Call call, string token)
    {
        string text = token[Prefix.Length..];
        if (call.Authenticator.Identities is not { } identities || !Base64Url.IsValid(text))
        {
            return (null, ContinuationToken.Incorrect);
        }

        string box = Convert.ToBase64String(Base64Url.DecodeFromChars(text));
        if (await identities.UnsealAsync(Kind, call.Bucket, box, call.Cancellation) is { } plain)
        {
            return (plain, null);
        }

        bool hasKey = await identities.LoadAsync(call.Cancellation) is ({ HasWrongPassword: false }, null);
        return (null, hasKey ? ContinuationToken.Incorrect : NoKey);
    }
}
