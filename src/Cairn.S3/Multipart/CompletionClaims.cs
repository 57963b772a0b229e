using System.Globalization;
using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Multipart;
using Cairn.Objects.Store;
using Cairn.Primitives.Checksums;
using Cairn.S3.Objects;
using Cairn.S3.Requests;

namespace Cairn.S3.Multipart;

/// <summary>What a completion claims about the object and its parts, and the errors for claims that do not hold.</summary>
/// <remarks>
/// Checksums of parts are compared, or refused if the upload keeps none of their algorithm. A finished upload is gone from
/// the store: its completion may be repeated, and the claims were checked the first time.
/// </remarks>
internal static class CompletionClaims
{
    private const int MaxParts = 10_000;

    /// <summary>Reads x-amz-mp-object-size.</summary>
    public static S3Error? ReadSize(S3Call call, out long? size)
    {
        size = null;
        if (call.Header("x-amz-mp-object-size") is not { Length: > 0 } text)
        {
            return null;
        }

        if (!long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number))
        {
            return S3Error.InvalidRequest.Because("Value for x-amz-mp-object-size header is invalid.");
        }

        size = number;
        return null;
    }

    /// <summary>Reads x-amz-checksum-type and the object's checksum.</summary>
    /// <param name="call">The request.</param>
    /// <param name="upload">Null: finished.</param>
    /// <param name="partCount">How many parts the request names.</param>
    /// <param name="checksum">Null: nothing to compare.</param>
    public static S3Error? ReadChecksum(
        S3Call call, UploadDescription? upload, int partCount, out ObjectChecksum? checksum)
    {
        checksum = null;
        if (CheckType(call, upload) is { } typeError)
        {
            return typeError;
        }

        foreach (ChecksumKind kind in ChecksumKind.All)
        {
            // An upload that announced no algorithm keeps CRC64NVME, and S3 ignores any other here.
            if (call.Header(kind.Header) is not { } text
                || (upload?.Checksum is null && kind.Algorithm != ChecksumAlgorithm.Crc64Nvme))
            {
                continue;
            }

            // A checksum of checksums comes with the number of parts behind it.
            int hyphen = text.IndexOf('-', StringComparison.Ordinal);
            if (!kind.TryParse(hyphen < 0 ? text : text.AsSpan(0, hyphen), out byte[] value))
            {
                return S3Error.InvalidRequest.Because($"Value for {kind.Header} header is invalid.");
            }

            if (hyphen >= 0 && ETagParts.Count(text) != partCount)
            {
                return WrongChecksum(kind.Algorithm);
            }

            checksum = new ObjectChecksum(kind.Algorithm, upload?.ChecksumType ?? ChecksumType.FullObject, value);
        }

        return null;
    }

    /// <summary>Reads the list of parts.</summary>
    /// <exception cref="S3Exception">The document is malformed, or a part's checksum is not one that the upload keeps.</exception>
    public static List<CompletedPart> ReadParts(S3Call call, ReadOnlyMemory<byte> document, UploadDescription? upload)
    {
        XmlElement root = XmlInput.Parse(document, "CompleteMultipartUpload");
        var parts = new List<CompletedPart>(root.Children.Count);
        foreach (XmlElement element in root.ChildrenNamed("Part"))
        {
            if (element.Child("PartNumber") is not { } numberElement
                || !numberElement.TryReadNumber(out long number)
                || element.ChildText("ETag") is not { } etag)
            {
                throw new S3Exception(S3Error.MalformedXml);
            }

            if (number is < 1 or > MaxParts)
            {
                throw new S3Exception(S3Error.InvalidArgument.Because(
                    "Part number must be an integer between 1 and 10000, inclusive"));
            }

            ObjectChecksum? checksum = upload is null || IsUnannounced(call, upload) ? null : ChecksumText.Parse(element);
            CompletedPart part = new((int)number, etag.Trim().Trim('"'), checksum);
            if (checksum is not null && checksum.Algorithm != UploadChecksum.KeptBy(upload!))
            {
                string name = NameOf(checksum.Algorithm);
                throw new S3Exception(upload!.Checksum is null
                    ? WrongPart(call, part).Because(
                        $"Part {part.Number} has a {name} checksum, but the upload was created without a checksum algorithm. "
                        + "Omit the checksum, or create the upload with x-amz-checksum-algorithm.")
                    : S3Error.BadDigest
                        .Because($"The {name} you specified for part {part.Number} did not match what we received.")
                        .With("PartNumber", Text(part.Number)));
            }

            parts.Add(part);
        }

        return parts.Count is 0 or > MaxParts ? throw new S3Exception(S3Error.MalformedXml) : parts;
    }

    /// <summary>What the store's refusal means, and which part or which claim is to blame.</summary>
    /// <param name="call">The request.</param>
    /// <param name="request">What the store was asked.</param>
    /// <param name="error">Its answer.</param>
    /// <param name="fault">What it said about it; null: nothing.</param>
    public static S3Error ToError(S3Call call, CompleteRequest request, ObjectError error, CompletionFault? fault)
    {
        CompletedPart? part = request.Parts.FirstOrDefault(part => part.Number == fault?.PartNumber);
        return (error, part) switch
        {
            (ObjectError.InvalidPart, not null) => WrongPart(call, part),
            (ObjectError.PartTooSmall, not null) => S3Error.EntityTooSmall
                .With("ProposedSize", Text(fault!.Size))
                .With("MinSizeAllowed", Text(ObjectStoreParts.DefaultSmallestPart))
                .With("PartNumber", Text(part.Number))
                .With("ETag", part.ETag),
            (ObjectError.InvalidPartOrder, _) => S3Error.InvalidPartOrder.With("UploadId", request.UploadId),
            (ObjectError.CompletionMismatch, _) when request.ExpectedSize is { } size && size != fault?.Size =>
                S3Error.InvalidRequest.Because(
                    $"The provided 'x-amz-mp-object-size' header value {Text(size)} does not match what was computed: "
                    + Text(fault?.Size ?? 0)),
            (ObjectError.CompletionMismatch, _) when request.ExpectedChecksum is { } checksum =>
                WrongChecksum(checksum.Algorithm),
            _ => UploadAddress.ToError(call, error),
        };
    }

    // MinIO names no algorithm when it begins a replica, and then lists checksums. Each part was verified when it arrived.
    private static bool IsUnannounced(S3Call call, UploadDescription upload) =>
        upload.Checksum is null && call.IsSet(S3Headers.ReplicationRequest);

    private static S3Error? CheckType(S3Call call, UploadDescription? upload)
    {
        if (call.Header("x-amz-checksum-type") is not { Length: > 0 } name)
        {
            return null;
        }

        if (!ChecksumText.TryParseType(name, out ChecksumType claimed))
        {
            return S3Error.InvalidRequest.Because("Value for x-amz-checksum-type header is invalid.");
        }

        return upload is null || IsUnannounced(call, upload) || claimed == upload.ChecksumType
            ? null
            : S3Error.InvalidRequest.Because(
                $"The upload was created using the {(upload.ChecksumType is { } type ? ChecksumText.FormatType(type) : "null")} "
                + "checksum mode. The complete request must use the same checksum mode.");
    }

    private static S3Error WrongPart(S3Call call, CompletedPart part) => S3Error.InvalidPart
        .With("UploadId", UploadAddress.IdOf(call))
        .With("PartNumber", Text(part.Number))
        .With("ETag", part.ETag);

    private static S3Error WrongChecksum(ChecksumAlgorithm algorithm) =>
        S3Error.BadDigest.Because($"The {NameOf(algorithm)} you specified did not match the calculated checksum.");

    private static string NameOf(ChecksumAlgorithm algorithm) => ChecksumKind.Of(algorithm).Name.ToLowerInvariant();

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
