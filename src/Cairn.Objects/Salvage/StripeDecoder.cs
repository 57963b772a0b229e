using Cairn.Drives.Os;
using Cairn.Drives.Salvage;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Layout;
using Cairn.Primitives.Erasure;
using Cairn.Primitives.Memory;

namespace Cairn.Objects.Salvage;

/// <summary>Restores the stripes of one piece, each from the first k sources whose chunks are intact.</summary>
/// <remarks>
/// The sources are chosen again for every stripe, so a piece is readable even if all of its shards are damaged in
/// different places. Concurrency: one caller.
/// </remarks>
internal sealed class StripeDecoder : IAsyncDisposable
{
    private readonly DataPiece _piece;
    private readonly ShardSource[] _sources;
    private readonly ErasureCode _code;
    private readonly StripeGeometry _geometry;
    private readonly PooledBuffer<byte> _chunks;
    private readonly Dictionary<ShardSource, SalvageShard?> _shards = [];
    private readonly Dictionary<ShardSource, int> _labeled = [];
    private readonly PooledBuffer<byte> _spare;
    private string _lastFailure = "";

    public StripeDecoder(DataPiece piece, ShardSource[] sources)
    {
        _piece = piece;
        _sources = sources;
        _code = sources.Aggregate(piece.Code, (code, source) => code.ExtendTo(source.Index + 1));
        _geometry = new StripeGeometry(piece.Size, piece.Code.DataShards);
        _chunks = BufferPool.Rent(_code.Total * _geometry.ChunkLengthOf(0));
        _spare = BufferPool.Rent(_geometry.ChunkLengthOf(0));
    }

    public long StripeCount => _geometry.StripeCount;

    /// <summary>Whether a shard was used whose index is only guessed.</summary>
    public bool HasGuessed { get; private set; }

    /// <summary>Whether each stripe is compared with one more shard, because the record may not confirm the content.</summary>
    public bool Compares { get; init; }

    /// <summary>Whether that shard has agreed in every stripe; null if none has differed, but some stripe had none.</summary>
    public bool? Agrees { get; private set; } = true;

    /// <summary>Returns the stored bytes of a stripe. They are valid until the next call.</summary>
    /// <exception cref="UnreadableVersionException">The stripe has too few intact chunks.</exception>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(long stripe, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        int length = _geometry.ChunkLengthOf(stripe);
        ShardMask present = default;
        int? spare = null;
        foreach (ShardSource source in _sources)
        {
            bool isSpare = present.Count == _code.DataShards;
            if (isSpare && (!Compares || spare is not null))
            {
                break;
            }

            int index = await FindIndexAsync(source, cancellationToken);
            Memory<byte> chunk = isSpare ? _spare.Memory[..length] : _chunks.Memory.Slice(index * length, length);
            if (!present.Contains(index) && await TryReadAsync(source, stripe, chunk, cancellationToken))
            {
                spare = isSpare ? index : null;
                present = isSpare ? present : present.With(index);
                HasGuessed |= !isSpare && source.IsGuess && !_labeled.ContainsKey(source);
            }
        }

        if (present.Count < _code.DataShards)
        {
            throw new UnreadableVersionException(
                $"Its code {_piece.Code} needs {_code.DataShards} intact shards, and these drives have {present.Count}."
                + _lastFailure);
        }

        ReedSolomon.Get(_code.DataShards, _code.ParityShards).Reconstruct(
            _chunks.Span[..(_code.Total * length)], length, present, ShardMask.All(_code.DataShards).With(spare ?? 0));
        Agrees &= spare is { } compared ? _spare.Span[..length].SequenceEqual(_chunks.Span.Slice(compared * length, length)) : null;
        return _chunks.Memory[.._geometry.PayloadOf(stripe)];
    }

    public async ValueTask DisposeAsync()
    {
        _chunks.Dispose();
        _spare.Dispose();
        foreach (SalvageShard shard in _shards.Values.OfType<SalvageShard>())
        {
            await shard.DisposeAsync();
        }
    }

    // The header of a file knows better than the drive's entry, because it travels with the bytes.
    private async ValueTask<int> FindIndexAsync(ShardSource source, CancellationToken cancellationToken)
    {
        try
        {
            if (_shards.TryAdd(source, null) && await source.Drive.FindShardAsync(_piece.Id, cancellationToken) is { } shard)
            {
                _shards[source] = shard;
                if (await shard.FindLabelAsync(cancellationToken) is { } label && label.Position < _code.Total)
                {
                    _labeled[source] = label.Position;
                }
            }
        }
        catch (DriveIoException failure)
        {
            NoteFailure(source, failure);
        }

        return _labeled.GetValueOrDefault(source, source.Index);
    }

    private void NoteFailure(ShardSource source, DriveIoException failure) =>
        _lastFailure = $" Reading {source.Drive.Folder} failed: {failure.Message}";

    private async ValueTask<bool> TryReadAsync(
        ShardSource source, long stripe, Memory<byte> chunk, CancellationToken cancellationToken)
    {
        try
        {
            return _shards[source] is { } shard && await shard.TryReadChunkAsync(stripe, chunk, cancellationToken);
        }
        catch (DriveIoException failure)
        {
            NoteFailure(source, failure);
            return false;
        }
    }
}
