using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Multipart;
using Cairn.Objects.Versions;
using Cairn.Primitives.Checksums;
using Cairn.S3.Encryption;
using Cairn.S3.Multipart;
using Cairn.S3.Objects;
using Cairn.S3.Requests;
using Cairn.S3.Settings;

namespace Cairn.S3.Operations;

internal static class UploadPartCopy
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        CopySource? source = null;
        CustomerKey? customerKey = null;
        S3Error? error = UploadAddress.ReadPartNumber(call, out int number)
            ?? CopySource.TryParse(call, out source)
            ?? await source!.AuthorizeAsync(call)
            ?? CustomerKeyHeaders.TryRead(call, out customerKey);
        if (error is not null)
        {
            return error;
        }

        ObjectResult<FoundUpload> upload = await call.Store.GetUploadAsync(
            call.BucketRef, call.Key, UploadAddress.IdOf(call), call.Cancellation);
        if (!upload.IsOk)
        {
            return UploadAddress.ToError(call, upload.Error);
        }

        ByteRange range = default;
        ObjectResult<ObjectReader> opened = await call.Store.OpenAsync(
            call.Locate(source!.Bucket), source.Key, source.Version, Select, call.Cancellation);
        if (!opened.IsOk || error is not null)
        {
            await (opened.Value?.DisposeAsync() ?? ValueTask.CompletedTask);
            return opened.IsOk ? error : source.ToError(opened.Error);
        }

        ObjectReader reader = opened.Value;
        PartRequest part = new(call.BucketRef, call.Key, UploadAddress.IdOf(call), number)
        {
            CustomerKey = customerKey,
            Quota = call.Quota,
            Found = upload.Value,
        };
        return await KeepAliveAnswer.RunAsync(
            call,
            CopyAsync(call, part, reader, range, UploadChecksum.KeptBy(upload.Value.Description)),
            _ =>
            {
                WriteSourceVersion(call, reader.Description);
                EncryptionHeaders.Write(call, upload.Value.Description.Encryption);
            },
            Render);

        ValueTask<ReadRange> Select(ObjectReader found)
        {
            found.CheckReads();
            error = source.Check(call, found.Description)
                ?? EncryptionHeaders.OpenSource(call, found.Description)
                ?? ParseRange(call, found.Description.Size, out range);
            return new(error is null ? new ReadRange(range.Offset, range.Length) : default);
        }
    }

    // The reader is this task's: it outlives a client that gives up waiting for the answer.
    private static async Task<S3Result<ObjectPart>> CopyAsync(
        S3Call call, PartRequest part, ObjectReader reader, ByteRange range, ChecksumAlgorithm kept)
    {
        await using (reader)
        {
            await call.PaceAsync(range.Length);
            await using var body = new CopiedBody(call, reader, range, kept);
            ObjectResult<ObjectPart> put = await call.Store.PutPartAsync(part, body, call.Cancellation);
            return put.IsOk ? put.Value : UploadAddress.ToError(call, put.Error);
        }
    }

    private static S3Error? ParseRange(S3Call call, long size, out ByteRange range)
    {
        range = new ByteRange(0, size);
        if (call.Header(CopySource.RangeHeader) is { Length: > 0 } text
            && ByteRange.TryParseCopy(text, size, out range) is { } error)
        {
            return error.With("ArgumentName", CopySource.RangeHeader).With("ArgumentValue", text);
        }

        return range.Length <= BodyClaims.MaxSize ? null : TooLarge();
    }

    private static S3Error TooLarge() => S3Error.InvalidRequest.Because(
        "The specified copy source is larger than the maximum allowable size for a copy source: 5368709120");

    private static void WriteSourceVersion(S3Call call, ObjectDescription source)
    {
        if (source.IsVersioned)
        {
            call.Response.Headers["x-amz-copy-source-version-id"] = source.VersionName;
        }
    }

    private static void Render(XmlOutput xml, ObjectPart part)
    {
        xml.OpenResult("CopyPartResult"u8);
        xml.Element("LastModified"u8, part.LastModified);
        xml.ETag(part.ETag);
        ChecksumText.Render(xml, part.Checksum, partCount: 0);
        xml.Close("CopyPartResult"u8);
    }
}
