using Cairn.Drives;
using Cairn.Objects.Encryption;
using Cairn.Objects.Layout;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Erasure;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// A few stripes in memory. The payload is contiguous, so it can be read and hashed as it arrives. The parity has its
/// own buffer.
/// </summary>
/// <remarks>
/// The content is the bytes of the body, and the payload is the bytes that are stored. With a cipher they have separate
/// buffers: encoding the batch encrypts the content into the payload, while the content is hashed concurrently.
/// Invariants: each 64 KiB of content gets a checksum on arrival. For whole stripes of unencrypted data, the drives
/// must compute these same checksums for the chunks of the data shards. See docs/design/integrity.md.
/// Ownership: one owner disposes the batch. Calls to drives borrow it, because an abandoned call may still be reading
/// it.
/// </remarks>
internal sealed class StripeBatch : IDisposable
{
    private const int ChunkSize = StripeGeometry.ChunkSize;

    /// <summary>Each batch has a fixed cost, and no shorter one is worth it.</summary>
    private const int MinChunks = 4;

    private readonly BufferGroup _buffers = new();
    private readonly DataId _data;
    private readonly long _firstStripe;
    private readonly ErasureCode _code;
    private readonly PieceCipher? _cipher;
    private readonly Memory<byte> _payload;
    private readonly Memory<byte> _parity;
    private readonly Crc64Nvme[] _arrived;
    private Memory<byte> _content;
    private int _filled;
    private bool _isEnded;

    /// <param name="data">The piece that the batch belongs to.</param>
    /// <param name="firstStripe">How many stripes of the piece come before this batch.</param>
    /// <param name="code">The erasure code for the payload.</param>
    /// <param name="stripes">The number of stripes for which the batch has space.</param>
    /// <param name="cipher">Encrypts the content into the payload. If null, they are the same bytes.</param>
    public StripeBatch(DataId data, long firstStripe, ErasureCode code, int stripes, PieceCipher? cipher)
    {
        int chunks = stripes * code.DataShards;
        _data = data;
        _firstStripe = firstStripe;
        _code = code;
        _cipher = cipher;
        _payload = _buffers.Rent(chunks * ChunkSize);
        _content = cipher is null ? _payload : _buffers.Rent(chunks * SealedSizes.Content);
        _parity = _buffers.Rent(stripes * code.ParityShards * ChunkSize);
        _arrived = new Crc64Nvme[chunks];
        for (int chunk = 0; chunk < chunks; chunk++)
        {
            _arrived[chunk] = ShardChecksum.BeginChunk(data, StripeOf(chunk));
        }
    }

    /// <summary>
    /// The size of the payload in bytes. It is final once the batch is full or contains the end of the body.
    /// </summary>
    public int Length => _cipher is null ? _filled
        : _isEnded ? (int)SealedSizes.OfContent(_filled)
        : _filled / SealedSizes.Content * SealedSizes.Block;

    public Memory<byte> Free => _content[_filled..];

    /// <summary>The bytes of the body.</summary>
    public ReadOnlyMemory<byte> Content => _content[.._filled];

    public bool IsFull => _filled == _content.Length;

    public int StripeCount => (Length + StripeSize - 1) / StripeSize;

    private int StripeSize => _code.DataShards * ChunkSize;

    /// <summary>Adds the bytes that were just written to <see cref="Free"/>, and updates their checksums.</summary>
    public void Advance(int count)
    {
        int end = _filled + count;
        while (_filled < end)
        {
            int length = Math.Min(end - _filled, ChunkSize - (_filled % ChunkSize));
            _arrived[_filled / ChunkSize].Append(_content.Span.Slice(_filled, length));
            _filled += length;
        }
    }

    /// <summary>Makes the batch full as soon as it consists of whole stripes.</summary>
    public void Shorten()
    {
        int chunk = _cipher is null ? ChunkSize : SealedSizes.Content;
        int stripe = _code.DataShards * chunk;
        int stripes = (Math.Max(_filled, MinChunks * chunk) + stripe - 1) / stripe;
        _content = _content[..Math.Min(_content.Length, stripes * stripe)];
    }

    /// <summary>Marks this batch as the last one of the body.</summary>
    public void End() => _isEnded = true;

    /// <summary>
    /// Checks that the content has not changed since it arrived. Call this after the last step that reads it.
    /// </summary>
    /// <exception cref="BufferCorruptedException">The content has changed.</exception>
    public void Verify()
    {
        for (int start = 0; start < _filled; start += ChunkSize)
        {
            ReadOnlySpan<byte> bytes = _content.Span.Slice(start, Math.Min(ChunkSize, _filled - start));
            if (ShardChecksum.ComputeChunk(_data, StripeOf(start / ChunkSize), bytes) != _arrived[start / ChunkSize].Value)
            {
                throw new BufferCorruptedException("after it was received");
            }
        }
    }

    /// <summary>Encrypts the content and computes the parity of all stripes. The content may be read at the same time.</summary>
    /// <param name="checksums">One for each shard. The chunks of this batch are added to them.</param>
    public void Encode(ShardChecksum[] checksums)
    {
        _cipher?.Seal(Content.Span, _payload.Span, _isEnded);
        ReedSolomon code = ReedSolomon.Get(_code.DataShards, _code.ParityShards);
        ReadOnlyMemory<byte>[] data = new ReadOnlyMemory<byte>[_code.DataShards];
        Memory<byte>[] parity = new Memory<byte>[_code.ParityShards];
        for (int stripe = 0; stripe < StripeCount; stripe++)
        {
            int padded = (stripe * StripeSize) + (ChunkLengthOf(stripe) * data.Length);
            if (padded > Length)
            {
                _payload.Span[Length..padded].Clear();
            }

            bool isAsArrived = _cipher is null && (stripe + 1) * StripeSize <= Length;
            for (int shard = 0; shard < data.Length; shard++)
            {
                data[shard] = ChunkOf(stripe, shard);
                checksums[shard].Add(isAsArrived ? _arrived[(stripe * data.Length) + shard].Value : ComputeChecksum(stripe, shard));
            }

            for (int shard = 0; shard < parity.Length; shard++)
            {
                parity[shard] = ChunkOf(stripe, data.Length + shard);
            }

            code.Encode(data, parity);
            for (int shard = data.Length; shard < _code.Total; shard++)
            {
                checksums[shard].Add(ComputeChecksum(stripe, shard));
            }
        }
    }

    /// <summary>Returns the chunks of a shard, one for each stripe. Call this after Encode.</summary>
    public ReadOnlyMemory<byte>[] ChunksOf(int shard)
    {
        ReadOnlyMemory<byte>[] chunks = new ReadOnlyMemory<byte>[StripeCount];
        for (int stripe = 0; stripe < chunks.Length; stripe++)
        {
            chunks[stripe] = ChunkOf(stripe, shard);
        }

        return chunks;
    }

    /// <summary>Keeps the memory until the loan is disposed, even if the batch is disposed first.</summary>
    public IDisposable Lend() => _buffers.TryLend() ?? throw new ObjectDisposedException(nameof(StripeBatch));

    public void Dispose() => _buffers.Dispose();

    private long StripeOf(int contentChunk) => _firstStripe + (contentChunk / _code.DataShards);

    private ulong ComputeChecksum(int stripe, int shard) =>
        ShardChecksum.ComputeChunk(_data, _firstStripe + stripe, ChunkOf(stripe, shard).Span);

    private Memory<byte> ChunkOf(int stripe, int shard)
    {
        int chunk = ChunkLengthOf(stripe);
        return shard < _code.DataShards
            ? _payload.Slice((stripe * StripeSize) + (shard * chunk), chunk)
            : _parity.Slice((stripe * _code.ParityShards * ChunkSize) + ((shard - _code.DataShards) * chunk), chunk);
    }

    private int ChunkLengthOf(int stripe)
    {
        int payload = Math.Min(StripeSize, Length - (stripe * StripeSize));
        return (payload + _code.DataShards - 1) / _code.DataShards;
    }
}
