using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Primitives.Checksums;

namespace Cairn.Http.Bodies;

/// <summary>The checksum that a client announces for a body.</summary>
/// <remarks>
/// Values come from headers only, never from a link's parameters: presigners put the checksum of an empty body there,
/// whatever is sent later.
/// </remarks>
/// <param name="Kind">The algorithm; null: none announced.</param>
/// <param name="Value">From a header; null: it comes in the trailer.</param>
public readonly record struct ChecksumClaim(ChecksumKind? Kind, byte[]? Value)
{
    private const string SdkAlgorithmHeader = "x-amz-sdk-checksum-algorithm";
    private const string TrailerHeader = "x-amz-trailer";

    /// <summary>The value is still to come, behind the body.</summary>
    public bool IsInTrailer => Kind is not null && Value is null;

    /// <summary>The error when a body has another checksum than was announced.</summary>
    /// <param name="announced">In the header or in the trailer.</param>
    /// <param name="calculated">Of the bytes that came.</param>
    public S3Error? FindMismatch(byte[]? announced, byte[]? calculated) =>
        Kind is null || announced.AsSpan().SequenceEqual(calculated)
            ? null
            : S3Error.BadDigest.Because($"The {Kind.Name} you specified did not match the calculated checksum.")
                .With("ExpectedDigest", Convert.ToBase64String(announced!))
                .With("CalculatedDigest", Convert.ToBase64String(calculated!));

    /// <summary>Reads x-amz-checksum-*, x-amz-trailer and x-amz-sdk-checksum-algorithm.</summary>
    public static S3Error? TryParse(ApiCall call, out ChecksumClaim claim)
    {
        claim = default;
        S3Error? error = ReadHeaders(call, ref claim) ?? ReadTrailer(call, ref claim);
        if (error is not null)
        {
            return error;
        }

        if ((string?)call.Request.Headers[SdkAlgorithmHeader] is { Length: > 0 } name)
        {
            if (claim.Kind is null)
            {
                return S3Error.InvalidRequest.Because(
                    "x-amz-sdk-checksum-algorithm specified, but no corresponding x-amz-checksum-* or x-amz-trailer "
                    + "headers were found.");
            }

            if (ChecksumKind.FindByName(name) != claim.Kind)
            {
                return S3Error.InvalidRequest.Because("Value for x-amz-sdk-checksum-algorithm header is invalid.");
            }
        }

        return null;
    }

    private static S3Error? ReadHeaders(ApiCall call, ref ChecksumClaim claim)
    {
        foreach (ChecksumKind kind in ChecksumKind.All)
        {
            if ((string?)call.Request.Headers[kind.Header] is not { } text)
            {
                continue;
            }

            if (claim.Kind is not null)
            {
                return S3Error.InvalidRequest.Because(
                    "Expecting a single x-amz-checksum- header. Multiple checksum Types are not allowed.");
            }

            if (!kind.TryParse(text, out byte[] value))
            {
                return S3Error.InvalidRequest.Because($"Value for {kind.Header} header is invalid.");
            }

            claim = new ChecksumClaim(kind, value);
        }

        return null;
    }

    private static S3Error? ReadTrailer(ApiCall call, ref ChecksumClaim claim)
    {
        if (call.Signature.Payload.Mode is not (PayloadMode.SignedChunksWithTrailer
                or PayloadMode.UnsignedChunksWithTrailer)
            || call.Header(TrailerHeader) is not { Length: > 0 } names)
        {
            return null;
        }

        foreach (string name in names.Split(
            ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (ChecksumKind.FindByHeader(name) is not { } kind)
            {
                return S3Error.InvalidRequest.Because(
                    "The value specified in the x-amz-trailer header is not supported");
            }

            if (claim.Kind is not null)
            {
                return S3Error.InvalidRequest.Because(
                    "Expecting a single x-amz-checksum- header. Multiple checksum Types are not allowed.");
            }

            claim = new ChecksumClaim(kind, null);
        }

        return null;
    }
}
