using System.Runtime.CompilerServices;
using System.Text;
using Cairn.Cli.Remote;
using Cairn.Client.S3;

namespace Cairn.Cli.Mirror;

/// <summary>Copies objects from one server to another, with their metadata and tags.</summary>
internal sealed class ObjectCopy(S3Location source, S3Location target, Action<string> warn)
{
    private const string MetadataPrefix = "x-amz-meta-";

    /// <summary>The metadata entry that records the source's ETag. Encryption or parts can give the copy a different ETag.</summary>
    private const string SourceTag = "cairn-source-etag";

    private const int PartBytes = 16 << 20;

    /// <summary>S3 allows 2 KiB of metadata. Above this size the source's ETag is left out, so the object may be copied again.</summary>
    private const int MaxMetadataBytes = 1900;

    private readonly Transfer _transfer = new(target.Client, target.Bucket, _ => RemoteCall.Timeout) { AcceptsOtherETags = true };
    private readonly TagReader _tags = new(source.Client, source.Bucket, warn);

    /// <summary>Whether the target's object was copied from content with this ETag.</summary>
    public async Task<bool> IsCopyOfAsync(string name, string eTag, CancellationToken cancellationToken)
    {
        S3ObjectDescription? copy = await target.Client.DescribeObjectAsync(target.Bucket, target.Prefix + name, cancellationToken)
            .WaitAsync(RemoteCall.Timeout, cancellationToken);
        return copy?.Metadata.GetValueOrDefault(SourceTag) == eTag.Trim('"');
    }

    /// <returns>The size in bytes, or null if the source reports that the key does not exist.</returns>
    public async Task<long?> TryCopyAsync(string name, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = RemoteCall.StartTimeout(cancellationToken);
        using S3Object? original = await TryOpenAsync(name, limit.Token);
        if (original is null)
        {
            return null;
        }

        Dictionary<string, string> headers = await ReadHeadersAsync(name, original, limit.Token);
        long size = original.Description.Length;
        await _transfer.SendAsync(target.Prefix + name, headers, size, ReadPartsAsync(original, cancellationToken), cancellationToken);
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
            // Only this code means that the object is gone. A 404 from a missing bucket or a proxy must not empty the target.
            return null;
        }
    }

    private async Task<Dictionary<string, string>> ReadHeadersAsync(string name, S3Object original, CancellationToken cancellationToken)
    {
        Dictionary<string, string> kept = await ContentHeaders.ReadForCopyAsync(original, source.Prefix + name, _tags, cancellationToken);
        if (original.Description.Metadata.Sum(entry => Encoding.UTF8.GetByteCount(entry.Key + entry.Value)) <= MaxMetadataBytes)
        {
            kept[MetadataPrefix + SourceTag] = original.Description.ETag.Trim('"');
        }

        return kept;
    }

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadPartsAsync(
        S3Object original, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[Transfer.ComputePartBytes(original.Description.Length, PartBytes)];
        for (long left = original.Description.Length; left > 0; left -= buffer.Length)
        {
            Memory<byte> part = buffer.AsMemory(0, (int)Math.Min(left, buffer.Length));
            using (CancellationTokenSource partLimit = RemoteCall.StartTimeout(cancellationToken))
            {
                await original.Content.ReadExactlyAsync(part, partLimit.Token);
            }

            yield return part;
        }

        // A response without Content-Length is described as empty, and would otherwise be copied as an empty object.
        using CancellationTokenSource endLimit = RemoteCall.StartTimeout(cancellationToken);
        if (await original.Content.ReadAsync(new byte[1], endLimit.Token) > 0)
        {
            throw new IOException("The source sent an object without Content-Length. Bypass any proxy that rewrites responses.");
        }
    }
}
