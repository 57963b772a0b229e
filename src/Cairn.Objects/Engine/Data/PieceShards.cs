using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Erasure;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// The shards of one piece. They are opened on demand, and missing ones are reconstructed from the others.
/// </summary>
/// <remarks>
/// Invariants: all returned bytes were verified by a drive, or were computed from verified bytes.
/// Failure: a drive that has failed once is not asked again. To retry it, create a new instance.
/// Concurrency: one ReadAsync at a time. Abandoned calls to drives may still be in flight, and the readers are closed
/// only after those calls have ended.
/// </remarks>
internal sealed class PieceShards : IAsyncDisposable
{
    // A long read stays with its drives for this many bytes of a shard, because a change wastes what they read ahead.
    private const long ChoiceSpan = 64 << 20;

    private readonly StoreEngine _engine;
    private readonly Partition _partition;
    private readonly IReadOnlyList<ReadOnlyMemory<byte>?> _inline;
    private readonly Task<DriveResult<IShardReader>>?[] _readers;
    private readonly Lock _gate = new();
    private readonly long _shardLength;
    private PositionSet _failed;
    private PositionSet _previous;
    private long _previousOffset;
    private readonly HolderCount _holders = new();

    /// <param name="engine">The store.</param>
    /// <param name="partition">The partition that holds the shards.</param>
    /// <param name="piece">The piece to which the shards belong.</param>
    /// <param name="inline">The shards that are already in memory, by index. It may be empty.</param>
    public PieceShards(
        StoreEngine engine, Partition partition, DataPiece piece, IReadOnlyList<ReadOnlyMemory<byte>?> inline)
    {
        _engine = engine;
        _partition = partition;
        _inline = inline;
        Piece = piece;
        Geometry = new StripeGeometry(piece.Size, piece.Code.DataShards);
        _shardLength = Geometry.ShardLength;
        _readers = new Task<DriveResult<IShardReader>>?[partition.Width];
    }

    public DataPiece Piece { get; }

    /// <summary>The piece's code, with a parity shard for each position that the partition has gained since.</summary>
    public ErasureCode Code => Piece.Code.ExtendTo(_partition.Width);

    public StripeGeometry Geometry { get; }

    /// <summary>The shards that responding drives reported as missing or damaged.</summary>
    public PositionSet Damaged { get; private set; }

    /// <summary>More shards are damaged than the parity can replace, so waiting does not help.</summary>
    public bool IsLost => Damaged.Count > Code.ParityShards;

    /// <summary>The positions that are never read, because their shards are to be reconstructed.</summary>
    public PositionSet Excluded { get; init; }

    /// <summary>
    /// The data will be stored again, so each run gets checksums. See <see cref="StripeRun.Verify"/>.
    /// </summary>
    public bool IsChecked { get; init; }

    /// <summary>The offset in each shard up to which the drives may read ahead.</summary>
    public long ReadAheadLimit { get; set; } = long.MaxValue;

    /// <summary>
    /// Reads or reconstructs the same byte range of each wanted shard. The caller must dispose the run.
    /// </summary>
    /// <returns>Null if too few shards are available.</returns>
    public async ValueTask<StripeRun?> ReadAsync(
        long offset, int length, PositionSet wanted, CancellationToken cancellationToken)
    {
        // Added positions rarely have shards of an older piece, so they are asked last.
        StripeRun? run = await ReadAsync(offset, length, wanted, Piece.Code.Total, cancellationToken);
        if (run is null && Code.Total > Piece.Code.Total)
        {
            return await ReadAsync(offset, length, wanted, Code.Total, cancellationToken);
        }

        return run;
    }

    private async ValueTask<StripeRun?> ReadAsync(
        long offset, int length, PositionSet wanted, int sources, CancellationToken cancellationToken)
    {
        StripeRun run = new(offset, length, Code.Total) { IsChecked = IsChecked };
        bool isServed = false;
        try
        {
            ShardReadRound round = new(
                _partition, _engine, this, run, wanted, PositionSet.First(sources) - _failed - Excluded);
            round.Start(offset / ChoiceSpan == _previousOffset / ChoiceSpan ? _previous : default);
            if (!round.IsDecided)
            {
                await round.WaitHedgedAsync(IsOpening(round.Outstanding), cancellationToken);
            }

            _failed |= round.Failed;
            _previous = round.Present;
            _previousOffset = offset;
            if (round.IsServed && length > 0 && !(wanted - round.Present).IsEmpty)
            {
                Compute(run, round.Present, wanted);
            }

            isServed = round.IsServed;
            return isServed ? run : null;
        }
        finally
        {
            if (!isServed)
            {
                run.Dispose();
            }
        }
    }

    /// <summary>
    /// Adds one shard's range to the run. The read succeeds only if it returns all bytes.
    /// </summary>
    public async ValueTask<DriveResult<bool>> ReadAsync(int position, StripeRun run)
    {
        if (position < _inline.Count && _inline[position] is { } shard && shard.Length == _shardLength)
        {
            shard.Slice((int)run.Offset, run.Length).CopyTo(run.PlaceOf(position));
            run.NoteArrived(position);
            return true;
        }

        // This fails if the last holder has released the readers, which are then being closed.
        if (!_holders.TryAdd())
        {
            return DriveFault.Busy;
        }

        try
        {
            DriveResult<IShardReader> opened = await OpenAsync(position);
            if (!opened.IsOk)
            {
                return Failed(position, opened.Fault);
            }

            if (opened.Value.Length != _shardLength)
            {
                return Failed(position, DriveFault.Corrupt);
            }

            opened.Value.LimitReadAhead(ReadAheadLimit);
            DriveResult<ShardBytes> read = await _partition.Drives[position].FetchShardAsync(
                opened.Value, run.Offset, run.Length);
            if (!read.IsOk)
            {
                return Failed(position, read.Fault);
            }

            if (read.Value.Memory.Length != run.Length)
            {
                read.Value.Owner.Dispose();
                return Failed(position, DriveFault.Corrupt);
            }

            run.Adopt(position, read.Value);
            run.NoteArrived(position);
            return true;
        }
        finally
        {
            await ReleaseAsync();
        }
    }

    /// <summary>Opens the data shards, if all of them are on responsive drives of this node. The caller must not dispose them.</summary>
    /// <returns>
    /// The readers, or null otherwise. A failure is not recorded here, because the regular read will encounter it
    /// again.
    /// </returns>
    public async ValueTask<IShardReader[]?> TryOpenLocalAsync()
    {
        PositionSet positions = PositionSet.First(Code.DataShards);
        foreach (int position in positions)
        {
            if (_failed.Contains(position) || _partition.Drives[position] is not { Distance: 0, Timing: { IsLate: false, IsAside: false } })
            {
                return null;
            }
        }

        DriveCall call = DriveCall.ReadShard.InScope();
        PositionSet spare = PositionSet.First(Piece.Code.Total) - positions - _failed;
        if (new ReadBalance(_partition, call).Apply(positions, spare & _partition.All) != positions)
        {
            return null;
        }

        _previous = positions;
        foreach (int position in positions)
        {
            _ = OpenAsync(position);
        }

        IShardReader[] readers = new IShardReader[Code.DataShards];
        foreach (int position in positions)
        {
            Task<DriveResult<IShardReader>> opening = OpenAsync(position);
            TimeSpan limit = _partition.Drives[position].Timing.HedgeDelayOf(call);
            bool hasEnded = opening.IsCompleted || await opening.EndsWithinAsync(limit, _engine.Environment.Time);
            if (!hasEnded || await opening is not { IsOk: true } opened || opened.Value.Length != _shardLength)
            {
                return null;
            }

            opened.Value.LimitReadAhead(ReadAheadLimit);
            readers[position] = opened.Value;
        }

        return readers;
    }

    public ValueTask DisposeAsync() => ReleaseAsync();

    private bool IsOpening(PositionSet positions)
    {
        foreach (int position in positions)
        {
            if (_readers[position] is not { IsCompleted: true })
            {
                return true;
            }
        }

        return false;
    }

    private void Compute(StripeRun run, PositionSet present, PositionSet wanted)
    {
        Memory<byte>[] shards = new Memory<byte>[Code.Total];
        foreach (int index in present)
        {
            shards[index] = run.PlaceOf(index);
        }

        foreach (int index in wanted - present)
        {
            shards[index] = run.ComputedPlaceOf(index);
        }

        ReedSolomon.Get(Code.DataShards, Code.ParityShards).Reconstruct(
            shards, new ShardMask(present.Bits), new ShardMask(wanted.Bits));
        foreach (int index in wanted - present)
        {
            run.NoteComputed(index);
        }
    }

    private Task<DriveResult<IShardReader>> OpenAsync(int position)
    {
        lock (_gate)
        {
            return _readers[position] ??= _partition.Drives[position].OpenShardAsync(Piece.Id).AsTask();
        }
    }

    private DriveFault Failed(int position, DriveFault fault)
    {
        if (fault is DriveFault.Corrupt or DriveFault.NotFound or DriveFault.Io)
        {
            lock (_gate)
            {
                Damaged = Damaged.With(position);
            }
        }

        return fault;
    }

    private async ValueTask ReleaseAsync()
    {
        // Close in the background, because a drive may take long to open a shard that is no longer needed. A store that
        // is closing accepts no background work and waits for its callers instead. In that case close here, so that the
        // files are closed before their drives.
        if (_holders.Release() && !_engine.Background.Start(_ => CloseAsync()))
        {
            await CloseAsync();
        }
    }

    private async Task CloseAsync()
    {
        foreach (Task<DriveResult<IShardReader>>? opening in _readers)
        {
            if (opening is not null && await opening is { IsOk: true } opened)
            {
                await opened.Value.DisposeAsync();
            }
        }
    }
}
