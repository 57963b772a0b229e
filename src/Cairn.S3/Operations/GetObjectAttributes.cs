using System.Globalization;
using Cairn.Http;
using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Encryption;
using Cairn.S3.Listings;
using Cairn.S3.Objects;
using Cairn.S3.Requests;

namespace Cairn.S3.Operations;

internal static class GetObjectAttributes
{
    private const string AttributesHeader = "x-amz-object-attributes";

    private static readonly string[] Known = ["ETag", "Checksum", "ObjectParts", "StorageClass", "ObjectSize"];

    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        string[] attributes = [];
        int maxParts = 0;
        int marker = 0;
        S3Error? error = call.ReadVersion(out VersionId? version)
            ?? ReadAttributes(call, out attributes)
            ?? PageLimit.TryParse(call.Header("x-amz-max-parts"), "x-amz-max-parts", out maxParts)
            ?? ReadMarker(call, out marker);
        if (error is not null)
        {
            return error;
        }

        ObjectResult<ObjectReader> result = await call.Store.OpenAsync(
            call.BucketRef, call.Key, version, ReadRange.Nothing, call.Cancellation);
        await using ObjectReader? reader = result.Value;
        if (!result.IsOk)
        {
            return result.Error.ToS3(reader?.Description);
        }

        ObjectDescription description = reader!.Description;
        if ((AccessInputs.Confirm(call, description) ?? EncryptionHeaders.CheckDescription(call, description)) is { } denied)
        {
            return denied;
        }

        call.Response.Headers.LastModified = HttpDate.Format(description.LastModified);
        call.Response.Headers.Date = HttpDate.ForAnswer(description.LastModified);
        ObjectHeaders.WriteVersion(call.Response, description.VersionName, description.IsVersioned);
        using var xml = new XmlOutput();
        xml.OpenResult("GetObjectAttributesResponse"u8);
        Render(xml, description, attributes);
        if (attributes.Contains("ObjectParts") && reader.Parts.Count > 0)
        {
            RenderParts(xml, reader.Parts, marker, maxParts);
        }

        xml.Close("GetObjectAttributesResponse"u8);
        await xml.RespondAsync(call);
        return null;
    }

    private static S3Error? ReadAttributes(S3Call call, out string[] attributes)
    {
        attributes = (call.Header(AttributesHeader) ?? "")
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (attributes.Length == 0)
        {
            return S3Error.InvalidRequest.Because(
                $"The {AttributesHeader} header specifying the attributes to be retrieved is either missing or empty");
        }

        return Array.Find(attributes, attribute => !Known.Contains(attribute)) is { } unknown
            ? S3Error.InvalidArgument.Because("Invalid attribute name specified.")
                .With("ArgumentName", AttributesHeader)
                .With("ArgumentValue", unknown)
            : null;
    }

    private static S3Error? ReadMarker(S3Call call, out int marker)
    {
        marker = 0;
        string? text = call.Header("x-amz-part-number-marker");
        return string.IsNullOrEmpty(text)
            || int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out marker)
                ? null
                : S3Error.InvalidArgument.With("ArgumentName", "x-amz-part-number-marker");
    }

    private static void Render(XmlOutput xml, ObjectDescription description, string[] attributes)
    {
        if (attributes.Contains("ETag"))
        {
            // The one place where an ETag has no quotes.
            xml.Element("ETag"u8, description.ETag);
        }

        if (attributes.Contains("Checksum") && description.Checksum is { } checksum)
        {
            xml.Open("Checksum"u8);
            // The one place where a checksum of checksums does not say of how many.
            ChecksumText.Render(xml, checksum, partCount: 0);
            xml.Element("ChecksumType"u8, ChecksumText.FormatType(checksum.Type));
            xml.Close("Checksum"u8);
        }

        if (attributes.Contains("StorageClass"))
        {
            xml.Element("StorageClass"u8, description.StorageClass);
        }

        if (attributes.Contains("ObjectSize"))
        {
            xml.Element("ObjectSize"u8, description.Size);
        }
    }

    // Numbered by place, as GET and HEAD take them: gaps in the upload's numbers are closed.
    private static void RenderParts(XmlOutput xml, IReadOnlyList<ObjectPart> parts, int marker, int maxParts)
    {
        ObjectPart[] page = [.. parts.Skip(marker).Take(maxParts)];
        int next = marker + page.Length;
        xml.Open("ObjectParts"u8);
        xml.Element("IsTruncated"u8, page.Length > 0 && next < parts.Count);
        xml.Element("MaxParts"u8, maxParts);
        xml.Element("NextPartNumberMarker"u8, next);
        xml.Element("PartNumberMarker"u8, marker);
        for (int index = 0; index < page.Length; index++)
        {
            xml.Open("Part"u8);
            ChecksumText.Render(xml, page[index].Checksum, partCount: 0);
            xml.Element("PartNumber"u8, marker + index + 1);
            xml.Element("Size"u8, page[index].Size);
            xml.Close("Part"u8);
        }

        xml.Element("PartsCount"u8, parts.Count);
        xml.Close("ObjectParts"u8);
    }
}
