using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Hosting;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Multipart;
using Cairn.Objects.Versions;
using Cairn.Primitives.Codecs;
using Cairn.S3.Conditions;
using Cairn.S3.Encryption;
using Cairn.S3.Multipart;
using Cairn.S3.Objects;
using Cairn.S3.Replication;
using Cairn.S3.Requests;
using Cairn.S3.Settings;

namespace Cairn.S3.Operations;

internal static class CompleteMultipartUpload
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        long? expectedSize = null;
        VersionOrigin? origin = null;
        S3Error? error = WriteConditions.TryParse(call, out WriteCondition? condition)
            ?? CompletionClaims.ReadSize(call, out expectedSize)
            ?? ReplicationHeaders.TryReadCompletion(call, out origin)
            ?? (origin is null ? null : call.Authorize("s3:ReplicateObject", call.Bucket, call.Key));
        if (error is not null)
        {
            return error;
        }

        // The checksum headers are the object's here, not the document's: the body must not be verified by them.
        ReadOnlyMemory<byte> document = await BufferedBody.ReadUncheckedAsync(call, BufferedBody.MaxSize);
        string uploadId = UploadAddress.IdOf(call);

        // A finished upload is gone, and yet its completion may be repeated: the store knows which it is.
        ObjectResult<FoundUpload> upload = await call.Store.GetUploadForCompletionAsync(
            call.BucketRef, call.Key, uploadId, call.Cancellation);
        if (!upload.IsOk && upload.Error != ObjectError.NoSuchUpload)
        {
            return UploadAddress.ToError(call, upload.Error);
        }

        UploadDescription? description = upload.Value?.Description;
        List<CompletedPart> parts = CompletionClaims.ReadParts(call, document, description);
        if (CompletionClaims.ReadChecksum(call, description, parts.Count, out ObjectChecksum? expected) is { } checksumError)
        {
            return checksumError;
        }

        var request = new CompleteRequest
        {
            Bucket = call.BucketRef,
            Quota = call.Quota,
            Key = call.Key,
            UploadId = uploadId,
            Found = upload.Value,
            Parts = parts,
            Origin = origin,
            Condition = condition,
            ExpectedSize = expectedSize,
            ExpectedChecksum = expected,
        };
        return await KeepAliveAnswer.RunAsync(
            call,
            CompleteAsync(call, request),
            receipt =>
            {
                ObjectHeaders.WriteVersion(call.Response, receipt);
                EncryptionHeaders.Write(call, receipt.Encryption);
                ExpiryHeader.Write(call, receipt);
            },
            (xml, receipt) => Render(xml, call, receipt));
    }

    private static async Task<S3Result<PutReceipt>> CompleteAsync(S3Call call, CompleteRequest request)
    {
        CompletionFault? fault = null;
        ObjectResult<PutReceipt> done = await call.Store.CompleteUploadAsync(
            request with { Refused = found => fault = found }, call.Cancellation);
        return done.IsOk ? done.Value : CompletionClaims.ToError(call, request, done.Error, fault);
    }

    private static void Render(XmlOutput xml, S3Call call, PutReceipt receipt)
    {
        xml.OpenResult("CompleteMultipartUploadResult"u8);
        xml.Element(
            "Location"u8,
            $"{TrustedProxies.GetLinkScheme(call.Request)}://{call.Request.Headers.Host}/"
                + (call.Address.IsVirtualHost ? "" : call.Bucket + "/")
                + PercentEncoding.Encode(call.Key, keepSlash: true));
        xml.Element("Bucket"u8, call.Bucket);
        xml.Element("Key"u8, call.Key);
        xml.ETag(receipt.ETag);
        if (receipt.Checksum is { } checksum)
        {
            ChecksumText.Render(xml, checksum, ETagParts.Count(receipt.ETag));
            xml.Element("ChecksumType"u8, ChecksumText.FormatType(checksum.Type));
        }

        xml.Close("CompleteMultipartUploadResult"u8);
    }
}
