using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Primitives.SigV4;
using Cairn.Security.Identities;

namespace Cairn.Http.Authentication;

/// <summary>Verifies version 4 signatures, in the Authorization header and in the query.</summary>
/// <remarks>
/// Steps, all of them before the body is touched: (1) the parts of the signature, (2) its time, day and region,
/// (3) the key, (4) the signature over the canonical request, (5) that no x-amz-* header escaped it, (6) the session
/// token. The one path serves every payload mode, so no mode can be the one whose signature nobody looked at.
/// Clients differ in how they write a request down before they sign it: a signature is good when any of the known forms
/// gives it, and an error shows AWS's own.
/// Concurrency: any thread.
/// </remarks>
internal sealed class SigV4Verifier(ApiOptions options, CredentialDirectory directory, SignatureClock clock)
{
    /// <summary>As for the option; keys are kept by region, and a stranger must not fill the memory with names.</summary>
    private const int MaxRegionLength = 64;

    private static readonly CanonicalForm[] Forms = Enum.GetValues<CanonicalForm>();

    private readonly SigningKeyCache _keys = new();

    /// <summary>Verifies a signature in the Authorization header.</summary>
    public S3Error? VerifyHeader(ApiCall call, string authorization, out RequestSignature signature)
    {
        signature = RequestSignature.Anonymous;
        if (!SigV4Claim.TryParseHeader(authorization, call.SignedService, out SigV4Claim claim)) // (1)
        {
            return Malformed(SignatureMechanism.HeaderV4, claim.Fault!);
        }

        if (!TryReadTime(call, out string stamp, out DateTimeOffset time)) // (2)
        {
            return S3Error.AccessDenied.Because(
                "AWS authentication requires a valid Date or x-amz-date header");
        }

        S3Error? error = clock.CheckSkew(time) ?? CheckScope(call, claim, time, SignatureMechanism.HeaderV4);
        if (error is not null)
        {
            return error;
        }

        string? payload = (string?)call.Request.Headers[PayloadClaim.Header] ?? call.BodyHash;
        if (payload is null)
        {
            return S3Error.InvalidRequest.Because("Missing required header for this request: x-amz-content-sha256");
        }

        return Verify(call, claim, stamp, (payload, SignatureMechanism.HeaderV4), out signature);
    }

    /// <summary>Verifies a presigned request.</summary>
    public S3Error? VerifyQuery(ApiCall call, out RequestSignature signature)
    {
        signature = RequestSignature.Anonymous;
        string? stamp = call.Query.Find("X-Amz-Date");
        string? expires = call.Query.Find("X-Amz-Expires");
        string? credential = call.Query.Find("X-Amz-Credential");
        string? signedHeaders = call.Query.Find("X-Amz-SignedHeaders");
        string? claimed = call.Query.Find("X-Amz-Signature");
        if (stamp is null || expires is null || credential is null || signedHeaders is null || claimed is null) // (1)
        {
            return S3Error.AuthorizationQueryParametersError.Because(
                "Query-string authentication version 4 requires the X-Amz-Algorithm, X-Amz-Credential, "
                + "X-Amz-Signature, X-Amz-Date, X-Amz-SignedHeaders, and X-Amz-Expires parameters.");
        }

        var claim = new SigV4Claim { SignedHeaders = signedHeaders, Signature = claimed };
        if (!claim.TryParseCredential(credential, call.SignedService))
        {
            return Malformed(SignatureMechanism.QueryV4, claim.Fault!);
        }

        if (!SigV4Time.TryParse(stamp, out DateTimeOffset time)) // (2)
        {
            return S3Error.AuthorizationQueryParametersError.Because(
                "X-Amz-Date must be in the ISO8601 Long Format \"yyyyMMdd'T'HHmmss'Z'\"");
        }

        if (!clock.TryParseLifetime(expires, time, out long seconds))
        {
            return S3Error.AuthorizationQueryParametersError.Because(
                "X-Amz-Expires must be a number of seconds from 0 to 604800");
        }

        S3Error? error = clock.CheckLifetime(call.Query, time, TimeSpan.FromSeconds(seconds))?.With("X-Amz-Expires", expires)
            ?? CheckScope(call, claim, time, SignatureMechanism.QueryV4);
        if (error is not null)
        {
            return error;
        }

        string payload = call.Request.Headers[PayloadClaim.Header].ToString() is { Length: > 0 } header
            ? header
            : call.Query.FindHeader(PayloadClaim.Header) ?? call.BodyHash ?? PayloadClaim.Unsigned;
        return Verify(call, claim, stamp, (payload, SignatureMechanism.QueryV4), out signature);
    }

    private S3Error? Verify(
        ApiCall call,
        scoped in SigV4Claim claim,
        string stamp,
        (string Literal, SignatureMechanism Mechanism) payload,
        out RequestSignature signature)
    {
        signature = RequestSignature.Anonymous;
        if (PayloadClaim.TryParse(payload.Literal, out PayloadClaim payloadClaim) is { } payloadError)
        {
            return payloadError;
        }

        if (SignerLookup.Find(call, directory, claim.AccessKey, payload.Mechanism, out Signer? signer) is { } unknown) // (3)
        {
            return unknown;
        }

        bool isKnown = signer is not null;
        string scopeRegion = claim.Region.SequenceEqual(options.Region) ? options.Region : claim.Region.ToString();
        var scope = new SigV4Scope(claim.Day, scopeRegion, call.SignedService);
        ReadOnlyMemory<byte> key = isKnown
            ? _keys.Get(signer!.Credential.SecretKey, scope)
            : SigningKeyCache.Derive(CredentialDirectory.Nobody.SecretKey, scope);

        HeaderList headers = call.Headers;
        S3Error? error = CheckSignature(call, claim, new Signing(key, isKnown, stamp, scope), headers, payload); // (4)
        if (error is null)
        {
            error = SignedHeaderNames.CheckCoverage(claim.SignedHeaders, headers); // (5)
        }

        if (!isKnown)
        {
            return S3Error.InvalidAccessKeyId.With("AWSAccessKeyId", claim.AccessKey.ToString());
        }

        error ??= SessionToken.Check(call, signer!.Credential, payload.Mechanism); // (6)
        if (error is not null)
        {
            return error;
        }

        SigV4ChunkChain? chunks = payloadClaim.Mode is PayloadMode.SignedChunks or PayloadMode.SignedChunksWithTrailer
            ? new SigV4ChunkChain(key, stamp, scope, Encoding.ASCII.GetBytes(claim.Signature.ToString()))
            : null;
        signature = new RequestSignature(signer!.Identity, payload.Mechanism, payloadClaim, chunks)
        {
            Signer = signer,
            HasNoRegion = claim.Region.IsEmpty,
        };
        return null;
    }

    private static S3Error? CheckSignature(
        ApiCall call,
        scoped in SigV4Claim claim,
        Signing signing,
        HeaderList headers,
        (string Literal, SignatureMechanism Mechanism) payload)
    {
        S3Error? first = null;
        foreach (CanonicalForm form in Forms)
        {
            headers.Reset();
            S3Error? error = CheckSignature(call, claim, signing, headers, payload, form);
            if (error?.Code != S3Error.SignatureDoesNotMatch.Code)
            {
                return error;
            }

            first ??= error;
        }

        return first;
    }

    private static S3Error? CheckSignature(
        ApiCall call,
        scoped in SigV4Claim claim,
        Signing signing,
        HeaderList headers,
        (string Literal, SignatureMechanism Mechanism) payload,
        CanonicalForm form)
    {
        var canonical = new CanonicalRequest(stackalloc byte[1024], form);
        try
        {
            if (!canonical.TryAppendTarget(
                    call.Request.Method,
                    call.Target.Path,
                    call.Target.Query,
                    payload.Mechanism == SignatureMechanism.QueryV4 ? "X-Amz-Signature" : ""))
            {
                return S3Error.InvalidUri;
            }

            if (!SignedHeaderNames.TryAppendTo(ref canonical, claim.SignedHeaders, headers, call.Http))
            {
                return (payload.Mechanism == SignatureMechanism.QueryV4
                    ? S3Error.AuthorizationQueryParametersError
                    : S3Error.AuthorizationHeaderMalformed).Because("A header occurs twice in the list of signed headers.");
            }

            canonical.AppendEnd(claim.SignedHeaders, payload.Literal);
            Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
            canonical.WriteHash(hash);
            Span<byte> expected = stackalloc byte[SigV4Signature.HexLength];
            SigV4Signature.Write(signing.Key.Span, signing.Stamp, signing.Scope, hash, expected);
            if (Matches(expected, claim.Signature))
            {
                return null;
            }

            if (!signing.IsKeyKnown)
            {
                // Strangers are told that their key is unknown, and nothing about their signature.
                return S3Error.SignatureDoesNotMatch;
            }

            string text = SigV4Signature.StringToSign(signing.Stamp, signing.Scope, hash);
            S3Error error = S3Error.SignatureDoesNotMatch
                .With("AWSAccessKeyId", claim.AccessKey.ToString())
                .With("StringToSign", text)
                .With("SignatureProvided", claim.Signature.ToString())
                .With("StringToSignBytes", ToText(Encoding.UTF8.GetBytes(text)));

            // Clients write errors into their logs, where an encryption key must not get.
            return canonical.Bytes.IndexOf("-customer-key:"u8) >= 0 || canonical.Bytes.IndexOf("-customer-key="u8) >= 0
                ? error
                : error
                    .With("CanonicalRequest", Encoding.UTF8.GetString(canonical.Bytes))
                    .With("CanonicalRequestBytes", ToText(canonical.Bytes));
        }
        finally
        {
            canonical.Dispose();
        }
    }

    // Two digits a byte with spaces between, as AWS shows what the text itself may hide.
    private static string ToText(ReadOnlySpan<byte> bytes) => string.Create(
        Math.Max(0, (bytes.Length * 3) - 1),
        bytes,
        static (text, bytes) =>
        {
            text.Fill(' ');
            for (int index = 0; index < bytes.Length; index++)
            {
                bytes[index].TryFormat(text[(index * 3)..], out _, "x2", CultureInfo.InvariantCulture);
            }
        });

    private static bool Matches(ReadOnlySpan<byte> expected, ReadOnlySpan<char> claimed)
    {
        Span<byte> bytes = stackalloc byte[SigV4Signature.HexLength];
        return claimed.Length == bytes.Length
            && Ascii.FromUtf16(claimed, bytes, out _) == System.Buffers.OperationStatus.Done
            && CryptographicOperations.FixedTimeEquals(expected, bytes);
    }

    private static bool TryReadTime(ApiCall call, out string stamp, out DateTimeOffset time)
    {
        stamp = call.Request.Headers["x-amz-date"].ToString();
        if (stamp.Length > 0)
        {
            return SigV4Time.TryParse(stamp, out time);
        }

        if (!HttpDate.TryParse(call.Request.Headers.Date, out time))
        {
            return false;
        }

        stamp = SigV4Time.Format(time);
        return true;
    }

    private S3Error? CheckScope(ApiCall call, scoped in SigV4Claim claim, DateTimeOffset time, SignatureMechanism mechanism)
    {
        int day = SigV4Time.DayOf(time);
        if (claim.Day != day)
        {
            return Malformed(
                mechanism,
                $"Invalid credential date \"{claim.Day:D8}\". This date is not the same as X-Amz-Date: \"{day:D8}\".");
        }

        // Clients that look for a bucket's region do not know it yet, and sign for the one that they assume.
        bool isAnyGood = options.AcceptsAnyRegion
            || call.IsRegionDiscovery
            || (claim.Region.IsEmpty && (call.SignedService != ApiCall.OwnService || MinioAdministration.HasPath(call)));
        return claim.Region.SequenceEqual(options.Region) || (isAnyGood && claim.Region.Length <= MaxRegionLength)
            ? null
            : Malformed(mechanism, $"the region '{claim.Region}' is wrong; expecting '{options.Region}'")
                .With("Region", options.Region);
    }

    private static S3Error Malformed(SignatureMechanism mechanism, string fault) => mechanism == SignatureMechanism.QueryV4
        ? S3Error.AuthorizationQueryParametersError.Because("Error parsing the X-Amz-Credential parameter; " + fault)
        : S3Error.AuthorizationHeaderMalformed.Because("The authorization header is malformed; " + fault);

    private readonly record struct Signing(ReadOnlyMemory<byte> Key, bool IsKeyKnown, string Stamp, SigV4Scope Scope);
}
