using System.Runtime.CompilerServices;
using System.Text;
using Cairn.Client.S3;

namespace Cairn.Cli.Mirror;

/// <summary>Copies objects from one server to another, with their metadata and tags.</summary>
internal sealed class ObjectCopy(MirrorSide source, MirrorSide target, Action<string> warn)
{
    private const string MetadataPrefix = "x-amz-meta-";

    /// <summary>Metadata of a copy. Its own ETag differs from the source's when either is encrypted or was sent in parts.</summary>
    private const string SourceTag = "cairn-source-etag";

    private const int PartBytes = 16 << 20;

    /// <summary>S3's limit.</summary>
    public const int MostParts = 10_000;

    /// <summary>S3 allows 2 KiB. An object with more than this has no room for the tag, and may be copied again.</summary>
    private const int MostMetadataBytes = 1900;

    public static readonly string[] KeptHeaders =
    [
        "cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires",
        "x-amz-website-redirect-location",
    ];

    private readonly TagReader _tags = new(source.Client, source.Bucket, warn);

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
            await SendPartsAsync(target.Client, upload, ReadPartsAsync(original, limit.Token), limit);
            return size;
        }

        byte[] content = new byte[size];
        await original.Content.ReadExactlyAsync(content, limit.Token);
        if (await original.Content.ReadAsync(new byte[1], limit.Token) > 0)
        {
            throw new IOException("The source sent an object without Content-Length. Bypass any proxy that rewrites responses.");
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

        if (await _tags.ReadAsync(source.Prefix + name, version: null, all, cancellationToken) is { } tags)
        {
            kept["x-amz-tagging"] = tags;
        }

        return kept;
    }

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadPartsAsync(
        S3Object original, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[Math.Max(PartBytes, (original.Description.Length / MostParts) + 1)];
        for (long left = original.Description.Length; left > 0; left -= buffer.Length)
        {
            Memory<byte> part = buffer.AsMemory(0, (int)Math.Min(left, buffer.Length));
            await original.Content.ReadExactlyAsync(part, cancellationToken);
            yield return part;
        }
    }

    /// <summary>Completes an upload with these parts, or aborts it. Each part renews the time limit.</summary>
    public static async Task SendPartsAsync(
        S3Client client, S3Upload upload, IAsyncEnumerable<ReadOnlyMemory<byte>> contents, CancellationTokenSource limit)
    {
        try
        {
            List<string> parts = [];
            await foreach (ReadOnlyMemory<byte> part in contents)
            {
                parts.Add(await client.UploadPartAsync(upload, parts.Count + 1, part, limit.Token));
                limit.CancelAfter(MirrorSide.Patience);
            }

            await client.CompleteUploadAsync(upload, parts, limit.Token);
        }
        catch
        {
            // WhenAny drops a failure of the abort: the first failure is the one to tell.
            using CancellationTokenSource brief = new(TimeSpan.FromSeconds(10));
            await Task.WhenAny(client.AbortUploadAsync(upload, brief.Token));
            throw;
        }
    }
}
