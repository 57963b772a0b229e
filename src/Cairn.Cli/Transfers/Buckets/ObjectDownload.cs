using System.Globalization;
using System.Net;
using Cairn.Cli.Remote;
using Cairn.Client.S3;
using Cairn.Primitives.Checksums;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>Reads an object and checks it against its ETag.</summary>
/// <remarks>
/// Purpose: the ETag of a multipart upload can only be computed from the original parts, so such an object is requested part by part.
/// The parts are also the unit of parallel downloads.
/// </remarks>
internal sealed class ObjectDownload(BucketTree tree, string key) : ContentReader
{
    /// <summary>Smaller objects are hashed sooner than they could be combined with others.</summary>
    private const int MinCombinedBytes = 64 << 10;

    private PartDownload? _part;
    private Md5Stream? _hash;
    private string _eTag = "";
    private byte[]? _digests;
    private int _partCount = 1;
    private int _partIndex;
    private long _receivedBytes;

    public bool IsVerified => _digests is not null;

    /// <summary>Sends the first request. If the object was replaced after it was listed, the new one is read.</summary>
    public async Task OpenAsync(TreeEntry listed, bool verifies, CancellationToken cancellationToken)
    {
        _part = ETagDigest.CountParts(listed.ETag) > 1 ? await TryOpenFirstPartAsync(cancellationToken) : null;
        _part ??= await PartDownload.OpenAsync(tree.Location, key, partNumber: null, eTag: null, cancellationToken);
        (_eTag, Size) = (_part.ETag, _part.ObjectSize);
        ModifiedAt = _eTag == listed.ETag ? listed.ModifiedAt : _part.Response.Description.ModifiedAt;
        bool isDigest = _part.Response.FindHeader("x-amz-server-side-encryption") is null or "AES256";
        _digests = verifies && isDigest && ETagDigest.CountParts(_eTag) == _partCount ? new byte[_partCount * Md5.DigestSize] : null;
    }

    public override async ValueTask<Dictionary<string, string>> ReadHeadersAsync(string targetKey, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = RemoteCall.StartTimeout(cancellationToken);
        return await ContentHeaders.ReadForCopyAsync(_part!.Response, key, tree.Tags, limit.Token);
    }

    public override async ValueTask<int> FillAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int filled = 0;
        while (_partIndex < _partCount)
        {
            _hash ??= OpenHash();
            filled += await FillAsync(_part, _hash, buffer[filled..], cancellationToken);
            if (filled == buffer.Length)
            {
                return filled;
            }

            FinishPart(_partIndex++, _part, _hash);
            Dispose();
            _part = _partIndex < _partCount ? await OpenPartAsync(_partIndex, cancellationToken) : null;
        }

        Verify();
        return filled;
    }

    public override Task CopyInAnyOrderAsync(ContentSink sink, CancellationToken cancellationToken) =>
        _partCount == 1 ? CopyInOrderAsync(sink, cancellationToken) : CopyPartsAsync(sink, cancellationToken);

    public override void Dispose()
    {
        _part?.Dispose();
        _hash?.Dispose();
        (_part, _hash) = (null, null);
    }

    private static async ValueTask<int> FillAsync(PartDownload? part, Md5Stream? hash, Memory<byte> buffer, CancellationToken token)
    {
        int length = part is null ? 0 : await part.FillAsync(buffer, token);
        await (hash?.AppendAsync(buffer[..length]) ?? ValueTask.CompletedTask);
        return length;
    }

    private async Task CopyPartsAsync(ContentSink sink, CancellationToken cancellationToken)
    {
        ParallelOptions options = new() { MaxDegreeOfParallelism = tree.MaxPartDownloads, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, _partCount, options, async (index, token) =>
        {
            await tree.PartDownloads.WaitAsync(token);
            try
            {
                using PartDownload? part = index == 0 ? _part : await OpenPartAsync(index, token);
                using Md5Stream? hash = OpenHash();
                await CopyAsync((buffer, stop) => FillAsync(part, hash, buffer, stop), sink, part?.Offset ?? 0, token);
                FinishPart(index, part, hash);
            }
            finally
            {
                tree.PartDownloads.Release();
            }
        });
        Verify();
    }

    /// <returns>Null if the server cannot serve the parts that the ETag was computed from.</returns>
    private async Task<PartDownload?> TryOpenFirstPartAsync(CancellationToken cancellationToken)
    {
        try
        {
            PartDownload first = await PartDownload.OpenAsync(tree.Location, key, partNumber: 1, eTag: null, cancellationToken);
            if (ETagDigest.CountParts(first.ETag) is { } count && first.Length < first.ObjectSize
                && first.Response.FindHeader("x-amz-mp-parts-count") == count.ToString(CultureInfo.InvariantCulture))
            {
                _partCount = count;
                return first;
            }

            first.Dispose();
            return null;
        }
        catch (S3Exception refused) when (IsMissingPart(refused))
        {
            return null;
        }
    }

    private static bool IsMissingPart(S3Exception failure) =>
        failure.Status is HttpStatusCode.BadRequest or HttpStatusCode.RequestedRangeNotSatisfiable or HttpStatusCode.NotImplemented;

    /// <returns>Null for an empty last part, which some servers refuse to serve. The total size shows whether it was empty.</returns>
    private async Task<PartDownload?> OpenPartAsync(int index, CancellationToken cancellationToken)
    {
        try
        {
            return await PartDownload.OpenAsync(tree.Location, key, index + 1, _eTag, cancellationToken);
        }
        catch (S3Exception refused) when (index == _partCount - 1 && IsMissingPart(refused))
        {
            return null;
        }
    }

    private Md5Stream? OpenHash() => IsVerified ? (Size < MinCombinedBytes ? new Md5Combiner() : tree.Hashes).OpenStream() : null;

    private void FinishPart(int index, PartDownload? part, Md5Stream? hash)
    {
        if (part is not null && part.ETag != _eTag)
        {
            throw new InvalidDataException("the object was replaced during the download; run the command again");
        }

        hash?.WriteDigest(_digests.AsSpan(index * Md5.DigestSize, Md5.DigestSize));
        Interlocked.Add(ref _receivedBytes, part?.Length ?? 0);
    }

    private void Verify()
    {
        if (_receivedBytes != Size)
        {
            throw new InvalidDataException($"the server sent {_receivedBytes} bytes of an object that has {Size}");
        }

        if (_digests is not null && !ETagDigest.Matches(_eTag, _digests))
        {
            throw new InvalidDataException(
                $"the content does not match its ETag {_eTag}; if the ETags of this server are not MD5 digests, use --no-verify");
        }
    }
}
