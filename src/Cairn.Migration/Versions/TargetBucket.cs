using System.Globalization;
using System.Net;
using System.Xml.Linq;
using Cairn.Client.S3;
using Cairn.Migration.Servers;
using Cairn.Migration.Sources;
using Cairn.Primitives.Codecs;

namespace Cairn.Migration.Versions;

/// <summary>The requests that a migration sends to one bucket of Cairn. Writes use the headers of MinIO's replication.</summary>
internal sealed class TargetBucket(SourceBucket original, S3Client client, ServerReader reader)
{
    private const string DateHeader = "x-minio-source-mtime";

    public static KeyValuePair<string, string> Replication { get; } = new("x-minio-source-replication-request", "true");

    public string Name => original.Name;

    public S3Client Client => client;

    public Transfer Transfer { get; } = new(client, original.Name);

    public ServerBucket Listing { get; } = new(reader, original.Name, hasVersions: true);

    /// <summary>The first guess for a multipart CRC of unknown type. The objects of a bucket usually come from the same client.</summary>
    public bool ExpectsCompositeChecksums { get; set; }

    /// <summary>The headers that give a version its date and its ETag.</summary>
    public static KeyValuePair<string, string>[] OriginOf(VersionPlan plan) =>
    [
        Replication,
        new(DateHeader, plan.Modified.UtcDateTime.ToString("O", CultureInfo.InvariantCulture)),
        new("x-minio-source-etag", Uri.EscapeDataString(plan.Source.ETag)),
    ];

    public KeyValuePair<string, string> MarkOf(VersionPlan plan, VersionProperties properties)
    {
        string owner = CopyMark.ComputeOwner(original, plan.Key, plan.Id, plan.Modified);
        return new(CopyMark.Header, new CopyMark(owner, CopyMark.ComputeContent(plan.Source), properties.Digest).ToString());
    }

    /// <summary>Returns null if the version does not exist or is a delete marker.</summary>
    public async Task<TargetVersion?> FindAsync(string key, string id, CancellationToken cancellationToken)
    {
        S3Request request = Listing.CreateRequest(HttpMethod.Head, key, id)
            .WithHeaders([S3Checksum.Mode, new("x-amz-tagging-directive", "ACCESS"), new(CopyMark.Header, "true")]);
        Dictionary<string, string> headers;
        try
        {
            headers = await SendAsync(request, cancellationToken);
        }
        catch (S3Exception missing) when (missing.Status is HttpStatusCode.NotFound or HttpStatusCode.MethodNotAllowed)
        {
            return null;
        }
        catch (S3Exception refusal) when (refusal is { Status: HttpStatusCode.BadRequest, IsTransient: false })
        {
            // A client has encrypted this version with SSE-C, so it is no copy. The response to a HEAD has no body that would say so.
            Dictionary<string, string> none = [];
            return new TargetVersion(key, id, default, "", new(new VersionDetails(none, none)), Mark: null);
        }

        Dictionary<string, string> tags = headers.GetValueOrDefault(VersionProperties.Tagging, "")
            .Split('&', StringSplitOptions.RemoveEmptyEntries).Select(tag => tag.Split('='))
            .ToDictionary(tag => Uri.UnescapeDataString(tag[0]), tag => Uri.UnescapeDataString(tag.ElementAtOrDefault(1) ?? ""));
        var modified = DateTimeOffset.Parse(headers["last-modified"], CultureInfo.InvariantCulture);
        CopyMark? mark = CopyMark.Parse(headers.GetValueOrDefault(CopyMark.Header));
        bool isOwn = mark?.Owner == CopyMark.ComputeOwner(original, key, id, modified);
        return new TargetVersion(key, id, modified, headers["etag"].Trim('"'), new(new VersionDetails(headers, tags)), isOwn ? mark : null)
        {
            IsShared = headers.ContainsKey(ReplicaHeaders.Shared),
            Planned = isOwn && headers.TryGetValue(DateHeader, out string? date)
                ? DateTimeOffset.Parse(date, CultureInfo.InvariantCulture)
                : null,
        };
    }

    /// <summary>Reads a copy, and returns why that failed. Returns null if it did not.</summary>
    /// <remarks>Each part has its own shard files, so its last byte shows whether these and the master key exist.</remarks>
    public async Task<string?> FindReadProblemAsync(string key, SourceVersion copy, bool readsAll, CancellationToken cancellationToken)
    {
        List<string?> ranges = [];
        long end = 0;
        foreach (SourcePart part in readsAll ? [] : (await copy.ListPartsAsync(cancellationToken)).SkipLast(1))
        {
            end += part.Size;
            ranges.Add(string.Create(CultureInfo.InvariantCulture, $"bytes={end - 1}-{end - 1}"));
        }

        try
        {
            foreach (string? range in ranges.Append(readsAll || copy.Size == 0 ? null : "bytes=-1"))
            {
                S3Request request = Listing.CreateRequest(HttpMethod.Get, key, copy.Id)
                    .WithHeaders(range is null ? [] : [new("range", range), new(ReplicaHeaders.Probe, "true")]);
                using S3Object found = await client.OpenObjectAsync(request, cancellationToken);
                await found.Content.CopyToAsync(Stream.Null, cancellationToken);
            }

            return null;
        }
        catch (Exception failure)
            when (failure is IOException or S3Exception { Status: not (HttpStatusCode.Forbidden or HttpStatusCode.NotFound) })
        {
            return failure.Message;
        }
    }

    public Task PutMarkerAsync(VersionPlan plan, CancellationToken cancellationToken) => SendAsync(
        Listing.CreateRequest(HttpMethod.Delete, plan.Key, plan.Id)
            .WithHeaders([.. OriginOf(plan), new("x-minio-source-deletemarker", "true")]),
        cancellationToken);

    /// <summary>Replaces the metadata, tags, locks and mark of a copy in one write.</summary>
    public Task UpdateAsync(VersionPlan plan, TargetVersion copy, VersionProperties wanted, CancellationToken cancellationToken)
    {
        Dictionary<string, string> headers = new(wanted.Headers)
        {
            ["x-amz-copy-source"] = $"/{Name}/{PercentEncoding.Encode(plan.Key, keepSlash: true)}?versionId={plan.Id}",
            [CopyMark.Header] = (copy.Mark! with { Properties = wanted.Digest }).ToString(),
        };

        // A missing header leaves a lock unchanged, so its removal must be explicit.
        if (copy.Properties.Headers.ContainsKey(VersionProperties.LockMode))
        {
            headers.TryAdd(VersionProperties.LockMode, "");
        }

        if (copy.Properties.IsHeld)
        {
            headers.TryAdd(VersionProperties.LegalHold, "OFF");
        }

        return SendAsync(
            Listing.CreateRequest(HttpMethod.Put, plan.Key, plan.Id).WithHeaders([.. headers, .. OriginOf(plan)]), cancellationToken);
    }

    /// <summary>Deletes a copy. Object lock is never bypassed.</summary>
    public Task DeleteAsync(TargetVersion copy, CancellationToken cancellationToken)
    {
        // A client can replace the null version at any moment.
        KeyValuePair<string, string>[] conditions = copy.Id != SourceVersion.NullId ? [] :
        [
            new("if-match", $"\"{copy.ETag}\""),
            new("x-amz-if-match-last-modified-time", copy.Modified.ToString("R", CultureInfo.InvariantCulture)),
        ];
        return SendAsync(Listing.CreateRequest(HttpMethod.Delete, copy.Key, copy.Id).WithHeaders(conditions), cancellationToken);
    }

    public Task DeleteMarkerAsync(string key, string id, CancellationToken cancellationToken) =>
        SendAsync(Listing.CreateRequest(HttpMethod.Delete, key, id), cancellationToken);

    /// <summary>Aborts the uploads of a key that an interrupted migration left behind. The uploads of clients have no mark.</summary>
    public async Task AbortLeftoversAsync(string key, CancellationToken cancellationToken)
    {
        XElement page = await SendForXmlAsync(
            new S3Request(HttpMethod.Get, Name).With("uploads", "").With("encoding-type", "url").With("prefix", key), cancellationToken);
        foreach (XElement entry in page.Elements(page.Name.Namespace + "Upload")
            .Where(entry => WebUtility.UrlDecode(S3Xml.Text(entry, "Key")) == key))
        {
            var upload = new S3Upload(Name, key, S3Xml.Text(entry, "UploadId"));
            S3Request parts = new S3Request(HttpMethod.Get, Name, key).With("uploadId", upload.Id).With("max-parts", "1");
            if ((await SendAsync(parts, cancellationToken)).ContainsKey(CopyMark.Header))
            {
                await client.AbortUploadAsync(upload, cancellationToken);
            }
        }
    }

    /// <summary>Sends a request and returns the headers of its response.</summary>
    public async Task<Dictionary<string, string>> SendAsync(S3Request request, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await client.SendRequestAsync(request, cancellationToken);
        return ServerReader.HeadersOf(response);
    }

    private async Task<XElement> SendForXmlAsync(S3Request request, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await client.SendRequestAsync(request, cancellationToken);
        return await S3Xml.ReadAsync(response, cancellationToken);
    }
}
