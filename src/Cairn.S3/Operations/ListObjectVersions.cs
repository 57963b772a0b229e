using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Listing;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Listings;
using Cairn.S3.Requests;
using Cairn.Security;

namespace Cairn.S3.Operations;

internal static class ListObjectVersions
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        int limit = 0;
        string? marker = null;
        S3Error? error = KeyEncoding.TryParse(call, out KeyEncoding encoding)
            ?? PageLimit.TryParse(call.Query.Find("max-keys"), "max-keys", out limit)
            ?? ReadMarker(call, out marker);
        if (error is not null)
        {
            return error;
        }

        string afterKey = call.Query.Find("key-marker") ?? "";
        VersionId? afterVersion = VersionName.IsOrigin(marker, out Guid origin)
            ? await VersionName.FindAsync(call, call.Bucket, afterKey, origin)
            : VersionId.TryParse(marker, out VersionId version) ? version
            : null;
        var query = new VersionQuery
        {
            Bucket = call.BucketRef,
            Prefix = call.Query.Find("prefix") ?? "",
            Delimiter = call.Query.Find("delimiter") ?? "",
            AfterKey = afterKey,
            AfterVersion = afterVersion,
            Limit = limit,
            WithMetadata = ListedMetadata.IsWanted(call),
        };
        ObjectResult<VersionPage> result = await call.Store.ListVersionsAsync(query, call.Cancellation);
        if (!result.IsOk)
        {
            return result.Error.ToS3();
        }

        VersionPage page = result.Value;
        if (PageEnd.Adjust(encoding, ref page) is { } endless)
        {
            return endless;
        }

        using var xml = new XmlOutput();
        Render(xml, encoding, (query, marker), page, ListedMetadata.Of(call), call);
        await xml.RespondAsync(call);
        return null;
    }

    private static S3Error? ReadMarker(S3Call call, out string? marker)
    {
        marker = null;
        if (call.Query.FindText("version-id-marker") is not { } text)
        {
            return null;
        }

        if (call.Query.FindText("key-marker") is null)
        {
            return S3Error.InvalidArgument
                .Because("A version-id marker cannot be specified without a key marker.")
                .With("ArgumentName", "version-id-marker");
        }

        marker = VersionName.Normalize(text);
        return marker is null
            ? S3Error.InvalidArgument.Because("Invalid version id specified").With("ArgumentName", "version-id-marker")
            : null;
    }

    private static void Render(
        XmlOutput xml,
        KeyEncoding encoding,
        (VersionQuery Query, string? Marker) request,
        VersionPage page,
        ListedMetadata metadata,
        S3Call call)
    {
        VersionQuery query = request.Query;
        xml.OpenResult("ListVersionsResult"u8);
        xml.Element("Name"u8, call.Bucket);
        encoding.Element(xml, "Prefix"u8, query.Prefix);
        encoding.Element(xml, "KeyMarker"u8, query.AfterKey);
        xml.Element("VersionIdMarker"u8, request.Marker ?? "");
        encoding.ElementIfAny(xml, "NextKeyMarker"u8, page.NextKey);
        xml.ElementIfAny("NextVersionIdMarker"u8, page.NextVersion?.ToString());
        if (query.Delimiter.Length > 0)
        {
            encoding.Element(xml, "Delimiter"u8, query.Delimiter);
        }

        xml.Element("MaxKeys"u8, query.Limit);
        encoding.Announce(xml);
        xml.Element("IsTruncated"u8, page.NextKey is not null);
        foreach (ObjectDescription version in page.Versions)
        {
            RenderVersion(xml, encoding, version, metadata, call.FindOwner(version.Owner));
        }

        encoding.CommonPrefixes(xml, page.CommonPrefixes);
        xml.Close("ListVersionsResult"u8);
    }

    private static void RenderVersion(
        XmlOutput xml, KeyEncoding encoding, ObjectDescription version, ListedMetadata metadata, Account owner)
    {
        ReadOnlySpan<byte> element = version.IsDeleteMarker ? "DeleteMarker"u8 : "Version"u8;
        xml.Open(element);
        encoding.Element(xml, "Key"u8, version.Key);
        xml.Element("VersionId"u8, version.VersionName);
        xml.Element("IsLatest"u8, version.IsLatest);
        ObjectEntry.RenderDate(xml, version);
        if (!version.IsDeleteMarker)
        {
            ObjectEntry.RenderContent(xml, version, metadata);
        }

        xml.Owner("Owner"u8, owner);
        xml.Close(element);
    }
}
