using System.Globalization;
using System.Net;
using Cairn.Cli.Remote;
using Cairn.Client.S3;
using Cairn.Primitives.Checksums;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>Reads an object in the parts in which it was uploaded, because only they can be checked against its ETag.</summary>
internal sealed class UploadedParts(PartDownload first, int count, bool verifies) : ObjectParts(first, count)
{
    /// <summary>Smaller objects are hashed sooner than they could be combined with others.</summary>
    private const int MinCombinedBytes = 64 << 10;

    private static readonly Md5Combiner Combiner = new();

    private readonly Md5Stream?[] _hashes = new Md5Stream?[count];
    private readonly byte[] _digests = new byte[count * Md5.DigestSize];

    public override bool HasChecksum { get; } = verifies && ETagDigest.CountParts(first.ETag) == count
        && first.Response.FindHeader("x-amz-server-side-encryption") is null or "AES256";

    public static async Task<ObjectParts> OpenAsync(
        S3Location location, string key, string listedETag, bool verifies, CancellationToken cancellationToken)
    {
        if (ETagDigest.CountParts(listedETag) > 1 && await TryOpenAsync(location, key, 1, eTag: null, cancellationToken) is { } part)
        {
            if (ETagDigest.CountParts(part.ETag) is { } parts && part.Length < part.ObjectSize
                && part.Response.FindHeader("x-amz-mp-parts-count") == parts.ToString(CultureInfo.InvariantCulture))
            {
                return new UploadedParts(part, parts, verifies);
            }

            // The server cannot serve the parts that the ETag was computed from.
            part.Dispose();
        }

        return new UploadedParts(await PartDownload.OpenAsync(location, key, partNumber: null, eTag: null, cancellationToken), 1, verifies);
    }

    /// <remarks>Some servers refuse to serve an empty last part. The total size later shows whether the part really was empty.</remarks>
    public override async Task<PartDownload?> OpenAsync(int index, CancellationToken cancellationToken) => index == Count - 1
        ? await TryOpenAsync(First.Location, First.Key, index + 1, First.ETag, cancellationToken)
        : await PartDownload.OpenAsync(First.Location, First.Key, index + 1, First.ETag, cancellationToken);

    public override async ValueTask AddAsync(int index, ReadOnlyMemory<byte> bytes, bool isLast)
    {
        if (!HasChecksum)
        {
            return;
        }

        Md5Stream hash = _hashes[index] ??= (First.ObjectSize < MinCombinedBytes ? new Md5Combiner() : Combiner).OpenStream();
        await hash.AppendAsync(bytes);
        if (isLast)
        {
            hash.WriteDigest(_digests.AsSpan(index * Md5.DigestSize, Md5.DigestSize));
            hash.Dispose();
        }
    }

    public override void Verify()
    {
        if (HasChecksum && !ETagDigest.Matches(First.ETag, _digests))
        {
            throw new InvalidDataException(
                $"the content does not match its ETag {First.ETag}; if the ETags of this server are not MD5 digests, use --no-verify");
        }
    }

    public override void Dispose()
    {
        Array.ForEach(_hashes, hash => hash?.Dispose());
        base.Dispose();
    }

    private static async Task<PartDownload?> TryOpenAsync(
        S3Location location, string key, int partNumber, string? eTag, CancellationToken cancellationToken)
    {
        try
        {
            return await PartDownload.OpenAsync(location, key, partNumber, eTag, cancellationToken);
        }
        catch (S3Exception refused) when (refused.Status
            is HttpStatusCode.BadRequest or HttpStatusCode.RequestedRangeNotSatisfiable or HttpStatusCode.NotImplemented)
        {
            return null;
        }
    }
}
