using System.Text;
using Cairn.Client.S3;

namespace Cairn.Cli.Mirror;

/// <summary>Copies objects from one server to another, with their metadata and tags.</summary>
internal sealed class ObjectCopy(MirrorSide source, MirrorSide target)
{
    private const string MetadataPrefix = "x-amz-meta-";

    /// <summary>Metadata of a copy. Its own ETag differs from the source's when either is encrypted or was sent in parts.</summary>
    private const string SourceTag = "cairn-source-etag";

    private const int PartBytes = 16 << 20;

    /// <summary>S3's limit.</summary>
    private const int MostParts = 10_000;

    /// <summary>S3 allows 2 KiB. An object with more than this has no room for the tag, and may be copied again.</summary>
    private const int MostMetadataBytes = 1900;

    private static readonly string[] KeptHeaders =
    [
        "cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires",
        "x-amz-website-redirect-location",
    ];

    /// <summary>Whether the target's object was copied from content with this ETag.</summary>
    public async Task<bool> IsCopyOfAsync(string name, string eTag, CancellationToken cancellationToken)
    {
        S3ObjectDescription? copy = await target.Client.DescribeObjectAsync(target.Bucket, target.Prefix + name, cancellationToken)
            .WaitAsync(MirrorSide.Patience, cancellationToken);
        return copy?.Metadata.GetValueOrDefault(SourceTag) == eTag.Trim('"');
    }

    /// <returns>The size in bytes; null if the source says that it has no such key.</returns>
    public async Task<long?> TryCopyAsync(string name, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(MirrorSide.Patience);
        using S3Object? original = await TryOpenAsync(name, limit.Token);
        if (original is null)
        {
            return null;
        }

        Dictionary<string, string> headers = await ReadHeadersAsync(name, original, limit.Token);
        long size = original.Description.Length;
        if (size > PartBytes)
        {
            S3Upload upload = await target.Client.CreateUploadAsync(target.Bucket, target.Prefix + name, headers, limit.Token);
            await SendPartsAsync(original, upload, limit);
            return size;
        }

        byte[] content = new byte[size];
        await original.Content.ReadExactlyAsync(content, limit.Token);
        if (await original.Content.ReadAsync(new byte[1], limit.Token) > 0)
        {
            throw new IOException("The source sent an object without Content-Length. Reach it without a proxy that rewrites answers.");
        }

        await target.Client.PutObjectAsync(target.Bucket, target.Prefix + name, content, headers, limit.Token);
        return size;
    }

    private async Task<S3Object?> TryOpenAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return await source.Client.GetObjectAsync(source.Bucket, source.Prefix + name, range: null, cancellationToken);
        }
        catch (S3Exception missing) when (missing.Code == "NoSuchKey")
        {
            // No other 404 will do: a missing bucket or a confused proxy must not empty the target.
            return null;
        }
    }

    private async Task<Dictionary<string, string>> ReadHeadersAsync(string name, S3Object original, CancellationToken cancellationToken)
    {
        Dictionary<string, string> all = original.GetHeaders();
        Dictionary<string, string> kept = all
            .Where(header => KeptHeaders.Contains(header.Key) || header.Key.StartsWith(MetadataPrefix, StringComparison.Ordinal))
            .ToDictionary();
        if (original.Description.Metadata.Sum(entry => Encoding.UTF8.GetByteCount(entry.Key + entry.Value)) <= MostMetadataBytes)
        {
            kept[MetadataPrefix + SourceTag] = original.Description.ETag.Trim('"');
        }

        if (all.ContainsKey("x-amz-tagging-count"))
        {
            Dictionary<string, string> tags = await source.Client.ReadTagsAsync(source.Bucket, source.Prefix + name, cancellationToken);
            kept["x-amz-tagging"] =
                string.Join('&', tags.Select(tag => $"{Uri.EscapeDataString(tag.Key)}={Uri.EscapeDataString(tag.Value)}"));
        }

        return kept;
    }

    private async Task SendPartsAsync(S3Object original, S3Upload upload, CancellationTokenSource limit)
    {
        try
        {
            byte[] buffer = new byte[Math.Max(PartBytes, (original.Description.Length / MostParts) + 1)];
            List<string> parts = [];
            for (long left = original.Description.Length; left > 0; left -= buffer.Length)
            {
                Memory<byte> part = buffer.AsMemory(0, (int)Math.Min(left, buffer.Length));
                await original.Content.ReadExactlyAsync(part, limit.Token);
                parts.Add(await target.Client.UploadPartAsync(upload, parts.Count + 1, part, limit.Token));
                limit.CancelAfter(MirrorSide.Patience);
            }

            await target.Client.CompleteUploadAsync(upload, parts, limit.Token);
        }
        catch
        {
            // WhenAny drops a failure of the abort: the first failure is the one to tell.
            using CancellationTokenSource brief = new(TimeSpan.FromSeconds(10));
            await Task.WhenAny(target.Client.AbortUploadAsync(upload, brief.Token));
            throw;
        }
    }
}
