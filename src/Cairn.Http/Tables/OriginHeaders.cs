using System.Text.Json;
using Cairn.Http.Errors;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Records;
using Microsoft.AspNetCore.Http;

namespace Cairn.Http.Tables;

/// <summary>Lets a separate table node ask with HeadBucket whether an origin of its store key still holds.</summary>
/// <remarks>
/// Invariant: only the caller's own sources and fingerprints of settings are judged, so the response reveals nothing
/// about other identities. See: docs/formats/tables.md.
/// </remarks>
public static class OriginHeaders
{
    public const string Origin = "x-cairn-origin";
    public const string Holds = "x-cairn-origin-holds";

    /// <inheritdoc cref="Client.S3.CopyHeaders.BucketId"/>
    public const string BucketId = Client.S3.CopyHeaders.BucketId;

    /// <summary>The value of a request that only asks for the present origin.</summary>
    public const string Present = "present";

    /// <summary>The same for an origin that will be put into a token.</summary>
    public const string Lasting = "lasting";

    /// <exception cref="S3Exception">The header is malformed, or the identities cannot be read.</exception>
    public static async Task AnswerAsync(HttpContext http, IdentityStore identities, Signer signer)
    {
        string asked = Uri.UnescapeDataString(http.Request.Headers[Origin].ToString());
        StoreOrigin present = await StoreOrigin.RecordAsync(
            identities, chain => chain.OriginOf(signer), isLasting: asked == Lasting, http.RequestAborted);
        if (present.Value is not { } own)
        {
            throw new S3Exception(S3Error.ServiceUnavailable.Because("The users cannot be read. Try again."));
        }

        // A node renews temporary credentials by itself, so their expiry ends nothing.
        http.Response.Headers[Origin] = Uri.EscapeDataString((own with { Expires = null }).ToText());
        if (asked is not (Present or Lasting))
        {
            bool holds = await present.With(Parse(asked, own)).HoldsAsync(http.RequestAborted);
            http.Response.Headers[Holds] = holds ? "true" : "false";
        }
    }

    private static CredentialOrigin Parse(string text, CredentialOrigin own)
    {
        try
        {
            if (CredentialOrigin.Parse(text) is { Sources: { } sources } claimed
                && sources.All(source => source is { Name: not null }))
            {
                return new([.. sources.Where(IsJudged)]) { Revocation = claimed.Revocation, Issued = claimed.Issued };
            }
        }
        catch (JsonException)
        {
            // The error below covers every malformed value.
        }

        throw new S3Exception(S3Error.InvalidArgument.Because($"{Origin} must repeat the value of a response."));

        bool IsJudged(CredentialSource source) => own.Sources.Any(each => each.Name == source.Name)
            || source.Name.Split('/') is ["", "password" or "api-key", _, _];
    }
}
