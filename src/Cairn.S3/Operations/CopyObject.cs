using Cairn.Delivery.Replication;
using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Cairn.Primitives.Checksums;
using Cairn.S3.Encryption;
using Cairn.S3.Objects;
using Cairn.S3.Requests;
using Cairn.S3.Settings;

namespace Cairn.S3.Operations;

internal static class CopyObject
{
    /// <summary>Copies that may be lost to writers of the source before giving up.</summary>
    private const int MostAttempts = 8;

    /// <summary>Headers that make a copy of an object onto itself a change.</summary>
    private static readonly string[] Attributes =
    [
        "x-amz-storage-class",
        "x-amz-website-redirect-location",
        "x-amz-checksum-algorithm",
        S3Headers.Encryption,
        S3Headers.CustomerAlgorithm,
    ];

    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        if (call.IsReplication)
        {
            return await ReplicatedChange.HandleAsync(call);
        }

        PutRequest? destination = null;
        bool replaceMetadata = false;
        bool replaceTags = false;
        ChecksumKind? checksum = null;
        CopySource? source = null;
        CustomerKey? sourceKey = null;
        S3Error? error = CopySource.TryParse(call, out source)
            ?? await source!.AuthorizeAsync(call)
            ?? ObjectWrite.TryParse(call, out destination)
            ?? CustomerKeyHeaders.TryReadSource(call, out sourceKey)
            ?? ReadDirectives(call, out replaceMetadata, out replaceTags)
            ?? ReadChecksum(call, out checksum);
        if (error is not null)
        {
            return error;
        }

        S3Result<ObjectReader> found = await FindSourceAsync(call, source!, replaceTags);
        if (!found.IsOk)
        {
            return found.Error;
        }

        error = CheckChange(call, source!, replaceMetadata);
        if (error is not null)
        {
            return error;
        }

        var request = new CopyRequest
        {
            SourceBucket = call.Locate(source!.Bucket),
            SourceKey = source.Key,
            SourceCustomerKey = sourceKey,
            Destination = destination! with { Method = WriteMethod.Copy },
            ReplaceMetadata = replaceMetadata,
            ReplaceTags = replaceTags,
            Checksum = checksum?.Algorithm,
        };
        return await KeepAliveAnswer.RunAsync(
            call,
            CopyAsync(call, source, found.Value, request),
            copied => WriteHeaders(call, copied.Source, copied.Receipt),
            (xml, copied) => Render(xml, copied.Receipt));
    }

    /// <summary>The source as it is now, if the client's conditions on it hold and he may copy its tags.</summary>
    /// <returns>A reader that holds nothing, and so needs no disposal.</returns>
    private static async Task<S3Result<ObjectReader>> FindSourceAsync(S3Call call, CopySource source, bool replaceTags)
    {
        ObjectResult<ObjectReader> found = await call.Store.OpenAsync(
            call.Locate(source.Bucket), source.Key, source.Version, ReadRange.Nothing, call.Cancellation);
        if (!found.IsOk)
        {
            return source.ToError(found.Error);
        }

        ObjectDescription description = found.Value.Description;
        S3Error? failed = source.Check(call, description)
            ?? EncryptionHeaders.OpenSource(call, description)
            ?? (description.Tags.Count > 0 && !replaceTags ? source.AuthorizeTags(call, description) : null);
        return failed is null ? found.Value : failed;
    }

    // Others may replace or remove the source between the look at it and the copy. That is no conflict of the client's:
    // he did not say which source he wants, or said it in conditions that can be asked again.
    private static async Task<S3Result<(ObjectDescription Source, PutReceipt Receipt)>> CopyAsync(
        S3Call call, CopySource source, ObjectReader opened, CopyRequest request)
    {
        await call.PaceAsync(opened.Description.Size);
        for (int attempt = 1; ; attempt++)
        {
            ObjectDescription current = opened.Description;
            bool hasMark = ReplicaMark.FindText(request.ReplaceMetadata ? request.Destination.Metadata : current.Metadata) is not null;
            CopyRequest exact = request with
            {
                Destination = request.Destination with { HasCopiedMark = hasMark },

                // The answer names the version, so no other may be copied.
                SourceVersion = current.IsVersioned ? current.Version : source.Version,
                ExpectedSourceETag = current.ETag,

                // A bandwidth limit may have made the copy wait for minutes, during which the source's tags may have changed.
                FoundSource = call.Throttle?.Bandwidth is null ? opened : null,
            };
            ObjectResult<PutReceipt> copied = await call.Store.CopyAsync(exact, call.Cancellation);
            if (copied.IsOk)
            {
                return (current, copied.Value);
            }

            bool mayBeTheSource = copied.Error is ObjectError.Conflict or ObjectError.NoSuchVersion
                or ObjectError.VersionIsDeleteMarker or ObjectError.NoSuchKey or ObjectError.NoSuchBucket;
            if (!mayBeTheSource || attempt == MostAttempts)
            {
                return await ObjectWrite.ToErrorAsync(call, request.Destination, copied.Error);
            }

            S3Result<ObjectReader> found = await source.AuthorizeAsync(call) is { } denied
                ? denied
                : await FindSourceAsync(call, source, request.ReplaceTags);
            if (!found.IsOk)
            {
                return found.Error;
            }

            if (copied.Error == ObjectError.NoSuchKey && request.Destination.Condition is not null)
            {
                // The source is there: missing is the destination that the condition asks for.
                return copied.Error.ToS3();
            }

            opened = found.Value;
        }
    }

    private static S3Error? ReadDirectives(S3Call call, out bool replaceMetadata, out bool replaceTags)
    {
        replaceTags = false;
        if (!TryReadDirective(call.Header("x-amz-metadata-directive"), out replaceMetadata))
        {
            return S3Error.InvalidArgument.Because("Unknown metadata directive.")
                .With("ArgumentName", "x-amz-metadata-directive");
        }

        if (!TryReadDirective(call.Header("x-amz-tagging-directive"), out replaceTags))
        {
            return S3Error.InvalidArgument.Because("Unknown tagging directive.")
                .With("ArgumentName", "x-amz-tagging-directive");
        }

        string? range = call.Request.Headers.Range.Count > 0 ? "Range"
            : call.Header(CopySource.RangeHeader) is { Length: > 0 } ? CopySource.RangeHeader
            : null;
        return range is null
            ? null
            : S3Error.InvalidArgument
                .Because("CopyObject copies the entire object. To copy a range, use UploadPartCopy.")
                .With("ArgumentName", range);
    }

    private static bool TryReadDirective(string? text, out bool isReplace)
    {
        isReplace = text == "REPLACE";
        return text is null or "" or "COPY" or "REPLACE";
    }

    private static S3Error? ReadChecksum(S3Call call, out ChecksumKind? checksum)
    {
        checksum = null;
        if (call.Header("x-amz-checksum-algorithm") is not { Length: > 0 } name)
        {
            return null;
        }

        checksum = ChecksumKind.FindByName(name);
        return checksum is null
            ? S3Error.InvalidRequest.Because(
                "Checksum algorithm provided is unsupported. Please try again with a known algorithm.")
            : null;
    }

    // To name an attribute is enough; whether it differs from what the object has does not matter to S3 either.
    private static S3Error? CheckChange(S3Call call, CopySource source, bool replaceMetadata)
    {
        bool isSelf = source.Bucket == call.Bucket && source.Key == call.Key && source.Version is null;
        bool isChange = replaceMetadata || Array.Exists(Attributes, name => call.Header(name) is { Length: > 0 });
        return isSelf && !isChange
            ? S3Error.InvalidRequest.Because(
                "This copy request is illegal because it is trying to copy an object to itself without changing the "
                + "object's metadata, storage class, website redirect location or encryption attributes.")
            : null;
    }

    private static void WriteHeaders(S3Call call, ObjectDescription source, PutReceipt receipt)
    {
        ObjectHeaders.WriteVersion(call.Response, receipt);
        EncryptionHeaders.Write(call, receipt.Encryption);
        ExpiryHeader.Write(call, receipt);
        if (source.IsVersioned)
        {
            call.Response.Headers["x-amz-copy-source-version-id"] = source.VersionName;
        }
    }

    private static void Render(XmlOutput xml, PutReceipt receipt)
    {
        xml.OpenResult("CopyObjectResult"u8);
        xml.Element("LastModified"u8, receipt.LastModified);
        xml.ETag(receipt.ETag);
        if (receipt.Checksum is { } checksum)
        {
            xml.Element("ChecksumType"u8, ChecksumText.FormatType(checksum.Type));
            ChecksumText.Render(xml, checksum, ETagParts.Count(receipt.ETag));
        }

        xml.Close("CopyObjectResult"u8);
    }
}
