using System.Globalization;
using System.Xml.Linq;

namespace Cairn.TestSupport.Replication;

/// <summary>All versions of replicated buckets: as the requests of their source tell it, and as a target has them.</summary>
/// <remarks>One line for each version: key, version id, latest, date, ETag, tags, colour, size.</remarks>
public static class ReplicatedBuckets
{
    private static readonly XNamespace S3 = "http://s3.amazonaws.com/doc/2006-03-01/";

    private static readonly KeyValuePair<string, string>[] WithTags = [new("X-Amz-Tagging-Directive", "ACCESS")];

    /// <summary>What the source has when it has sent these requests, in this order.</summary>
    public static IReadOnlyList<string> Expect(IEnumerable<ReplicatedRequest> requests)
    {
        var versions = new Dictionary<(string Key, string Version), ReplicatedRequest>();
        var sizes = new Dictionary<string, long>();
        ReplicatedRequest? upload = null;
        foreach (ReplicatedRequest request in requests.Where(request => request.Changes))
        {
            (string, string) name = (request.Key, request.Version);
            if (request.Target.Contains("partNumber=", StringComparison.Ordinal))
            {
                sizes[request.Key] = sizes.GetValueOrDefault(request.Key) + SizeOf(request);
            }
            else if (request.Target.Contains("?uploads=", StringComparison.Ordinal))
            {
                upload = request;
                sizes.Remove(request.Key);
            }
            else if (request.Method == "POST")
            {
                string size = sizes[request.Key].ToString(CultureInfo.InvariantCulture) + " bytes";
                versions.TryAdd((upload!.Key, upload.Version), request with { Target = upload.Target, Body = size });
            }
            else if (request.Method == "DELETE" && !request.Creates)
            {
                versions.Remove(name);
            }
            else if (request.Creates)
            {
                versions.TryAdd(name, request);
            }
            else
            {
                versions[name] = request with { Body = versions[name].Body };
            }
        }

        var lines = new List<string>();
        foreach (IGrouping<string, ReplicatedRequest> key in versions.Values.GroupBy(version => version.Key)
            .OrderBy(group => Uri.UnescapeDataString(group.Key), StringComparer.Ordinal))
        {
            IEnumerable<ReplicatedRequest> sorted =
                key.OrderByDescending(version => version.Find("X-Minio-Source-Mtime"), StringComparer.Ordinal);
            lines.AddRange(sorted.Select((version, index) => LineOf(version, isLatest: index == 0)));
        }

        return lines;
    }

    /// <summary>What a store has.</summary>
    public static async Task<IReadOnlyList<string>> ReadAsync(ReplicationSource source, params string[] buckets)
    {
        var lines = new List<string>();
        foreach (string bucket in buckets.Order(StringComparer.Ordinal))
        {
            using HttpResponseMessage listed = await source.SendAsync("GET", $"/{bucket}?versions=", [], []);
            foreach (XElement row in XDocument.Parse(await listed.Content.ReadAsStringAsync()).Root!.Elements()
                .Where(element => element.Name.LocalName is "Version" or "DeleteMarker"))
            {
                lines.Add(await ReadAsync(source, bucket, row));
            }
        }

        return lines;
    }

    private static async Task<string> ReadAsync(ReplicationSource source, string bucket, XElement row)
    {
        string Text(string name) => row.Element(S3 + name)?.Value ?? "";
        string line = $"/{bucket}/{Text("Key")} {Text("VersionId")} {Text("IsLatest")} {Text("LastModified")}";
        if (row.Name.LocalName == "DeleteMarker")
        {
            return line;
        }

        string path = $"/{bucket}/{Uri.EscapeDataString(Text("Key")).Replace("%2F", "/", StringComparison.Ordinal)}";
        using HttpResponseMessage read = await source.SendAsync("GET", $"{path}?versionId={Text("VersionId")}", WithTags, []);
        byte[] body = await read.Content.ReadAsByteArrayAsync();
        return $"{line} {Text("ETag").Trim('"')} {Header("x-amz-tagging")} {Header("x-amz-meta-color")} {body.Length}";

        string Header(string name) => read.Headers.TryGetValues(name, out IEnumerable<string>? values) ? values.Single() : "-";
    }

    private static string LineOf(ReplicatedRequest version, bool isLatest)
    {
        // A version from another store is listed with its milliseconds, as its source lists it.
        string date = DateTimeOffset.Parse(version.Find("X-Minio-Source-Mtime")!, CultureInfo.InvariantCulture)
            .UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);
        string latest = isLatest ? "true" : "false";
        string line = $"{Uri.UnescapeDataString(version.Key)} {version.Version} {latest} {date}";
        if (version.Method == "DELETE")
        {
            return line;
        }

        string tags = version.Find("X-Amz-Tagging") is { Length: > 0 } some ? some : "-";
        return $"{line} {version.Find("X-Minio-Source-Etag")} {tags} {version.Find("X-Amz-Meta-Color") ?? "-"} {SizeOf(version)}";
    }

    private static long SizeOf(ReplicatedRequest request) => request.Body!.EndsWith(" bytes", StringComparison.Ordinal)
        ? long.Parse(request.Body.Split(' ')[0], CultureInfo.InvariantCulture)
        : request.Body.Length + 1;
}
