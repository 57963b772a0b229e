using System.Globalization;
using System.Text;
using Cairn.Http;
using Cairn.Http.Bodies;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Layout;
using Cairn.Objects.Versions;
using Cairn.Primitives.Checksums;
using Cairn.S3.Encryption;
using Cairn.S3.Replication;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Objects;

/// <summary>The headers that answers about an object carry.</summary>
internal static class ObjectHeaders
{
    private static readonly (string Parameter, string Header)[] Overrides =
    [
        ("response-content-type", "content-type"),
        ("response-content-language", "content-language"),
        ("response-expires", "expires"),
        ("response-cache-control", "cache-control"),
        ("response-content-disposition", "content-disposition"),
        ("response-content-encoding", "content-encoding"),
    ];

    /// <summary>Everything that GET and HEAD say about a version, except the length.</summary>
    public static void Write(HttpResponse response, ObjectDescription description, bool showsMigrationMark = false)
    {
        IHeaderDictionary headers = response.Headers;
        WriteValidators(response, description);
        headers.AcceptRanges = "bytes";
        if (description.StorageClass != StorageClasses.Standard)
        {
            headers["x-amz-storage-class"] = description.StorageClass;
        }

        if (description.Origin is not null)
        {
            headers[ReplicationHeaders.Status] = "REPLICA";
        }

        if (showsMigrationMark)
        {
            headers[ReplicationHeaders.Modified] =
                VersionOrigin.ReadDate(description).UtcDateTime.ToString("O", CultureInfo.InvariantCulture);
        }

        headers.ContentType = "binary/octet-stream";
        int missing = 0;
        foreach ((string name, string value) in description.Metadata)
        {
            if (!HeaderText.IsName(name))
            {
                missing++;
                continue;
            }

            if (name == VersionOrigin.MigrationMark && !showsMigrationMark)
            {
                continue;
            }

            headers[name] = name.StartsWith(HeaderText.UserPrefix, StringComparison.Ordinal)
                ? EncodeUserValue(value)
                : value;
        }

        if (missing > 0)
        {
            headers["x-amz-missing-meta"] = missing.ToString(CultureInfo.InvariantCulture);
        }
    }

    /// <summary>Adds what a client needs to make an equal copy, and what S3 does not return to readers.</summary>
    public static void WriteForCopy(S3Call call, ObjectDescription description)
    {
        if (call.Header("x-cairn-for-copy") is null || call.Signature.Signer is null
            || call.Signature.Mechanism is SignatureMechanism.QueryV4 or SignatureMechanism.QueryV2)
        {
            return;
        }

        // CopyObject reveals as much about the tags by failing.
        bool hasHiddenTags = description.Tags.Count > 0 && !MaySeeTags(call, description);
        call.Response.Headers["x-cairn-has-hidden-tags"] = hasHiddenTags ? "true" : "false";
        if (description.Origin is not null)
        {
            call.Response.Headers["x-cairn-has-foreign-etag"] = "true";
        }

        if (description.Encryption?.Context is { Length: > 0 } context)
        {
            call.Response.Headers[EncryptionHeaders.Context] = context;
        }
    }

    /// <summary>Tells a caller who may read the tags how many there are. MinIO's clients can ask for the tags themselves.</summary>
    public static void WriteTags(S3Call call, ObjectDescription description)
    {
        if (description.Tags.Count == 0 || !MaySeeTags(call, description))
        {
            return;
        }

        call.Response.Headers["x-amz-tagging-count"] = description.Tags.Count.ToString(CultureInfo.InvariantCulture);
        if (call.Header("x-amz-tagging-directive") == "ACCESS")
        {
            call.Response.Headers["x-amz-tagging"] = TagSet.Format(description.Tags);
        }
    }

    /// <summary>What an answer without the object still says: 304, and the head of every other one.</summary>
    public static void WriteValidators(HttpResponse response, ObjectDescription description)
    {
        IHeaderDictionary headers = response.Headers;
        headers.ETag = Quote(description.ETag);
        headers.LastModified = HttpDate.Format(description.LastModified);
        headers.Date = HttpDate.ForAnswer(description.LastModified);
        WriteVersion(response, description.VersionName, description.IsVersioned);
    }

    /// <summary>The version id, where versioning is or was on.</summary>
    public static void WriteVersion(HttpResponse response, string? version, bool isVersioned)
    {
        if (isVersioned)
        {
            response.Headers["x-amz-version-id"] = version;
        }
    }

    /// <summary>The id of a new version. S3 names the null version only when it is read or removed.</summary>
    public static void WriteVersion(HttpResponse response, PutReceipt receipt) =>
        WriteVersion(response, receipt.VersionName, receipt.IsVersioned && !receipt.Version.IsNull);

    /// <summary>A stored checksum, and what it covers.</summary>
    public static void WriteChecksum(HttpResponse response, ObjectChecksum? checksum, int partCount)
    {
        if (checksum is null)
        {
            return;
        }

        response.Headers[ChecksumKind.Of(checksum.Algorithm).Header] = ChecksumText.Format(checksum, partCount);
        WriteChecksumType(response, checksum);
    }

    /// <summary>What a checksum covers.</summary>
    public static void WriteChecksumType(HttpResponse response, ObjectChecksum? checksum)
    {
        if (checksum is not null)
        {
            response.Headers["x-amz-checksum-type"] = ChecksumText.FormatType(checksum.Type);
        }
    }

    /// <summary>
    /// Applies the response-* parameters. A link's signature covers them, and nobody else may set them.
    /// </summary>
    public static S3Error? ApplyOverrides(S3Call call)
    {
        if (call.Query.Parameters.IsEmpty)
        {
            return null;
        }

        foreach ((string parameter, string header) in Overrides)
        {
            if (call.Query.FindText(parameter) is not { } value)
            {
                continue;
            }

            if (call.Signature.Mechanism == SignatureMechanism.None)
            {
                return S3Error.InvalidRequest.Because(
                    "Request specific response headers cannot be used for anonymous GET requests.");
            }

            if (HeaderText.ContainsControl(value))
            {
                return S3Error.InvalidArgument.Because("A response header cannot contain control characters.")
                    .With("ArgumentName", parameter);
            }

            call.Response.Headers[header] = value;
        }

        return null;
    }

    public static string Quote(string etag) => string.Concat("\"", etag, "\"");

    // AWS gives back in RFC 2047's words what does not fit into ASCII, because many clients read nothing else.
    private static string EncodeUserValue(string value) => Ascii.IsValid(value)
        ? value
        : $"=?UTF-8?B?{Convert.ToBase64String(Encoding.UTF8.GetBytes(value))}?=";

    private static bool MaySeeTags(S3Call call, ObjectDescription description) =>
        call.MaySee(call.Query.Has("versionId") ? "s3:GetObjectVersionTagging" : "s3:GetObjectTagging", description);
}
