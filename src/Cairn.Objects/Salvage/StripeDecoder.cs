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
    private string _lastFailure = "";

    public StripeDecoder(DataPiece piece, ShardSource[] sources)
    {
        _piece = piece;
        _sources = sources;
        _code = sources.Aggregate(piece.Code, (code, source) => code.ExtendTo(source.Index + 1));
        _geometry = new StripeGeometry(piece.Size, piece.Code.DataShards);
        _chunks = BufferPool.Rent(_code.Total * _geometry.ChunkLengthOf(0));
    }

    public long StripeCount => _geometry.StripeCount;

    /// <summary>Whether a shard was used whose index is only guessed.</summary>
    public bool HasGuessed { get; private set; }

    /// <summary>Returns the stored bytes of a stripe. They are valid until the next call.</summary>
    /// <exception cref="UnreadableVersionException">The stripe has too few intact chunks.</exception>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(long stripe, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        int length = _geometry.ChunkLengthOf(stripe);
        ShardMask present = default;
        foreach (ShardSource source in _sources)
        {
            Memory<byte> chunk = _chunks.Memory.Slice(source.Index * length, length);
            if (present.Count < _code.DataShards
                && !present.Contains(source.Index)
                && await TryReadAsync(source, stripe, chunk, cancellationToken))
            {
                present = present.With(source.Index);
                HasGuessed |= source.IsGuess;
            }
        }

        if (present.Count < _code.DataShards)
        {
            throw new UnreadableVersionException(
                $"Its code {_piece.Code} needs {_code.DataShards} intact shards, and these drives have {present.Count}."
                + _lastFailure);
        }

        ReedSolomon.Get(_code.DataShards, _code.ParityShards).Reconstruct(
            _chunks.Span[..(_code.Total * length)], length, present, ShardMask.All(_code.DataShards));
        return _chunks.Memory[.._geometry.PayloadOf(stripe)];
    }

    public async ValueTask DisposeAsync()
    {
        _chunks.Dispose();
        foreach (SalvageShard shard in _shards.Values.OfType<SalvageShard>())
        {
            await shard.DisposeAsync();
        }
    }

    private async ValueTask<bool> TryReadAsync(
        ShardSource source, long stripe, Memory<byte> chunk, CancellationToken cancellationToken)
    {
        try
        {
            if (_shards.TryAdd(source, null))
            {
                _shards[source] = await source.Drive.FindShardAsync(_piece.Id, cancellationToken);
            }

            return _shards[source] is { } shard && await shard.TryReadChunkAsync(stripe, chunk, cancellationToken);
        }
        catch (DriveIoException failure)
        {
            _lastFailure = $" Reading {source.Drive.Folder} failed: {failure.Message}";
            return false;
        }
    }
}
