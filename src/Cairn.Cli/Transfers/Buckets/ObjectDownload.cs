using Cairn.Cli.Remote;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>Reads the parts of an object, in order or in parallel, and checks the size and the checksum at the end.</summary>
internal sealed class ObjectDownload : ContentReader
{
    private readonly BucketTree _tree;
    private readonly ObjectParts _parts;
    private PartDownload? _current;
    private int _index;
    private long _receivedBytes;

    public ObjectDownload(BucketTree tree, ObjectParts parts, TreeEntry listed)
    {
        (_tree, _parts, _current, Size) = (tree, parts, parts.First, parts.First.ObjectSize);
        ETag = parts.First.ETag;

        // The time in the listing is more precise, but the object may have been replaced since.
        ModifiedAt = _current.ETag == listed.ETag ? listed.ModifiedAt : _current.Response.Description.ModifiedAt;
    }

    public override async ValueTask<Dictionary<string, string>> ReadHeadersAsync(string targetKey, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = RemoteCall.StartTimeout(cancellationToken);

        // A response for a part or a range may lack metadata, and the response to a HEAD may lack the number of tags.
        using PartDownload? whole = _parts.First.Response.FindHeader("content-range") is null
            ? null
            : await PartDownload.OpenAsync(_tree.Location, _parts.First.Key, partNumber: null, _parts.First.ETag, cancellationToken);
        return await ContentHeaders.ReadForCopyAsync((whole ?? _parts.First).Response, _parts.First.Key, _tree.Tags, limit.Token);
    }

    public override async ValueTask<int> FillAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int filled = 0;
        while (_index < _parts.Count)
        {
            filled += await FillAsync(_index, _current, buffer[filled..], cancellationToken);
            if (filled == buffer.Length)
            {
                return filled;
            }

            _current?.Dispose();
            _current = ++_index < _parts.Count ? await _parts.OpenAsync(_index, cancellationToken) : null;
        }

        Verify();
        return filled;
    }

    public override Task CopyInAnyOrderAsync(ContentSink sink, CancellationToken cancellationToken) =>
        _parts.Count == 1 ? CopyInOrderAsync(sink, cancellationToken) : CopyPartsAsync(sink, cancellationToken);

    public override void Dispose()
    {
        _current?.Dispose();
        _parts.Dispose();
    }

    private async ValueTask<int> FillAsync(int index, PartDownload? part, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (part is not null && part.ETag != _parts.First.ETag)
        {
            throw new InvalidDataException("the object was replaced during the download; run the command again");
        }

        int length = part is null ? 0 : await part.FillAsync(buffer, cancellationToken);
        await _parts.AddAsync(index, buffer[..length], isLast: length < buffer.Length);
        Interlocked.Add(ref _receivedBytes, length);
        return length;
    }

    private async Task CopyPartsAsync(ContentSink sink, CancellationToken cancellationToken)
    {
        // MD5 needs many parts at once to fill its vector lanes. Long ranges cost less processor time on fewer connections.
        int connections = _parts is CrcRanges ? Math.Max(1, _tree.MaxPartDownloads / 4) : _tree.MaxPartDownloads;
        ParallelOptions options = new() { MaxDegreeOfParallelism = connections, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, _parts.Count, options, async (index, token) =>
        {
            await _tree.PartDownloads.WaitAsync(token);
            try
            {
                using PartDownload? part = index == 0 ? _parts.First : await _parts.OpenAsync(index, token);
                await CopyAsync((buffer, stop) => FillAsync(index, part, buffer, stop), sink, part?.Offset ?? 0, token);
            }
            finally
            {
                _tree.PartDownloads.Release();
            }
        });
        Verify();
    }

    private void Verify()
    {
        if (_receivedBytes != Size)
        {
            throw new InvalidDataException($"the server sent {_receivedBytes} bytes of an object that has {Size}");
        }

        _parts.Verify();
    }
}
