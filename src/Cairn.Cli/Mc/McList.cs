using System.Runtime.CompilerServices;
using Cairn.Client.S3;

namespace Cairn.Cli.Mc;

/// <summary><c>mc ls</c>.</summary>
internal static class McList
{
    public static Task RunAsync(McSession session) => session.ForEachAsync(
        async path =>
        {
            path = await path.SeemsFolderAsync(session.Token) ? path.AsFolder : path;
            await PrintAllAsync(session, ListAsync(path, session.Arguments.Has("recursive"), session.Token));
        },
        path => PrintAllAsync(session, ListLocal(session, path).ToAsyncEnumerable()));

    /// <summary>Lists names that are relative to the path's last slash. Buckets and prefixes have no ETag.</summary>
    public static IAsyncEnumerable<S3ListedObject> ListAsync(McPath path, bool isRecursive, CancellationToken token) =>
        path.Bucket.Length == 0 ? ListBucketsAsync(path, isRecursive, token) : ListKeysAsync(path, isRecursive, token);

    private static async IAsyncEnumerable<S3ListedObject> ListBucketsAsync(
        McPath path, bool isRecursive, [EnumeratorCancellation] CancellationToken token)
    {
        foreach (S3Bucket bucket in await path.Client.ListBucketsAsync(token))
        {
            if (!isRecursive)
            {
                yield return new(bucket.Name + "/", 0, "", bucket.CreatedAt);
                continue;
            }

            McPath root = path with { Bucket = bucket.Name };
            await foreach (S3ListedObject entry in ListKeysAsync(root, isRecursive, token))
            {
                yield return entry with { Key = $"{bucket.Name}/{entry.Key}" };
            }
        }
    }

    private static async IAsyncEnumerable<S3ListedObject> ListKeysAsync(
        McPath path, bool isRecursive, [EnumeratorCancellation] CancellationToken token)
    {
        S3ListQuery query = new() { Prefix = path.Key, Delimiter = isRecursive ? null : "/" };
        int start = path.Parent.Key.Length;
        do
        {
            S3ObjectPage page = await path.Client.ListObjectsAsync(path.Bucket, query, token);
            var prefixes = page.CommonPrefixes.Select(key => new S3ListedObject(key, 0, "", DateTimeOffset.UtcNow));
            foreach (S3ListedObject entry in page.Objects.Concat(prefixes))
            {
                yield return entry with { Key = entry.Key.Length == start ? "/" : entry.Key[start..] };
            }

            query = query with { ContinuationToken = page.ContinuationToken };
        }
        while (query.ContinuationToken is not null);
    }

    /// <summary>Some health checks pass only because MinIO's client accepts a name that matches nothing.</summary>
    private static IEnumerable<S3ListedObject> ListLocal(McSession session, string path)
    {
        if (session.Arguments.Has("recursive"))
        {
            throw new UsageException($"{path} does not start with an alias. To list a local tree, use find.");
        }

        if (!Path.Exists(path))
        {
            session.Report.Warn($"{path} is neither an alias nor a file; define the alias with 'mc alias set'");
        }

        string full = Path.GetFullPath(Directory.Exists(path) ? path + "/" : path);
        return new DirectoryInfo(Path.GetDirectoryName(full) ?? full).EnumerateFileSystemInfos()
            .Where(entry => File.Exists(full)
                ? entry.FullName == full
                : entry.FullName.StartsWith(full, StringComparison.Ordinal))
            .OrderBy(entry => entry.Name, StringComparer.Ordinal)
            .Select(entry => entry is FileInfo file
                ? new S3ListedObject(file.Name, file.Length, "", file.LastWriteTimeUtc)
                : new S3ListedObject(entry.Name + "/", 0, "", entry.LastWriteTimeUtc));
    }

    private static async Task PrintAllAsync(McSession session, IAsyncEnumerable<S3ListedObject> entries)
    {
        long count = 0;
        long bytes = 0;
        await foreach (S3ListedObject entry in entries)
        {
            count++;
            bytes += entry.Size;
            Print(session.Report, entry);
        }

        if (session.Arguments.Has("summarize"))
        {
            session.Report.Print(
                ["", $"Total Size: {McReport.FormatSize(bytes)}", $"Total Objects: {count}"],
                new() { ["totalObjects"] = count, ["totalSize"] = bytes });
        }
    }

    private static void Print(McReport report, S3ListedObject entry)
    {
        string size = McReport.FormatSize(entry.Size).Replace(" ", "", StringComparison.Ordinal);
        string storageClass = entry.StorageClass is null ? "" : " " + entry.StorageClass;
        report.Print($"[{McReport.FormatTime(entry.ModifiedAt)}]{size,7}{storageClass} {entry.Key}", new()
        {
            ["type"] = entry.Key.EndsWith('/') ? "folder" : "file",
            ["lastModified"] = entry.ModifiedAt.UtcDateTime,
            ["size"] = entry.Size,
            ["key"] = entry.Key,
            ["etag"] = entry.ETag.Trim('"'),
        });
    }
}
