using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Erasure;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine.Data;

/// <summary>The shards of one piece, opened as they are needed, and computed from others where they are missing.</summary>
/// <remarks>
/// Invariants: bytes are handed out only as the drive verified them, or computed from such. Failure: a drive that failed
/// once is not asked any more; whoever hopes that it is back opens the shards anew. Concurrency: one ReadAsync at
/// a time; calls to drives that were given up may still be under way and are waited for before their readers are closed.
/// </remarks>
internal sealed class PieceShards : IAsyncDisposable
{
    private readonly StoreEngine _engine;
    private readonly Partition _partition;
    private readonly IReadOnlyList<ReadOnlyMemory<byte>?> _inline;
    private readonly Task<DriveResult<IShardReader>>?[] _readers;
    private readonly Lock _gate = new();
    private readonly long _shardLength;
    private PositionSet _failed;
    private readonly HolderCount _holders = new();

    /// <param name="engine">The store.</param>
    /// <param name="partition">Where the shards lie.</param>
    /// <param name="piece">What they are of.</param>
    /// <param name="inline">Shards that are in memory already, by index; may be empty.</param>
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

    public ErasureCode Code => Piece.Code;

    public StripeGeometry Geometry { get; }

    /// <summary>Shards that turned out to be missing or damaged on drives that answer.</summary>
    public PositionSet Damaged { get; private set; }

    /// <summary>More of them than parity covers: waiting does not help.</summary>
    public bool IsLost => Damaged.Count > Code.ParityShards;

    /// <summary>Never asked: the position whose shard is to be computed.</summary>
    public PositionSet Excluded { get; init; }

    /// <summary>What is read will be stored again, so its runs get checksums. See <see cref="StripeRun.Verify"/>.</summary>
    public bool IsChecked { get; init; }

    /// <summary>The columns of the wanted shards, read or computed. Dispose the run.</summary>
    /// <returns>Null when too few shards answer.</returns>
    public async ValueTask<StripeRun?> ReadAsync(
        long offset, int length, PositionSet wanted, CancellationToken cancellationToken)
    {
        StripeRun run = new(offset, length, Code.Total) { IsChecked = IsChecked };
        bool isServed = false;
        try
        {
            ShardReadRound round = new(
                _partition, _engine, this, run, wanted, PositionSet.First(Code.Total) - _failed - Excluded);
            round.Start();
            if (!round.IsDecided)
            {
                await WaitHedgedAsync(round, cancellationToken);
            }

            _failed |= round.Failed;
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

    /// <summary>Fills one shard's place in the run. OK only with all of its bytes.</summary>
    public async ValueTask<DriveResult<bool>> ReadAsync(int position, StripeRun run)
    {
        if (position < _inline.Count && _inline[position] is { } shard && shard.Length == _shardLength)
        {
            shard.Slice((int)run.Offset, run.Length).CopyTo(run.PlaceOf(position));
            run.NoteArrived(position);
            return true;
        }

        // The last holder has let go: the readers are being closed.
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

            DriveResult<int> read = await _partition.Drives[position].ReadShardAsync(
                opened.Value, run.Offset, run.PlaceOf(position));
            if (!read.IsOk || read.Value != run.Length)
            {
                return Failed(position, read.IsOk ? DriveFault.Corrupt : read.Fault);
            }

            run.NoteArrived(position);
            return true;
        }
        finally
        {
            await ReleaseAsync();
        }
    }

    /// <summary>Opens the data shards, if all of them are on responsive drives of this node. The caller must not dispose them.</summary>
    /// <returns>Null otherwise. Nothing is concluded from a failure here, because a read meets it again.</returns>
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

        foreach (int position in positions)
        {
            _ = OpenAsync(position);
        }

        IShardReader[] readers = new IShardReader[Code.DataShards];
        foreach (int position in positions)
        {
            Task<DriveResult<IShardReader>> opening = OpenAsync(position);
            TimeSpan limit = _partition.Drives[position].Timing.HedgeDelayOf(DriveCall.ReadShard);
            bool hasEnded = opening.IsCompleted || await opening.EndsWithinAsync(limit, _engine.Environment.Time);
            if (!hasEnded || await opening is not { IsOk: true } opened || opened.Value.Length != _shardLength)
            {
                return null;
            }

            readers[position] = opened.Value;
        }

        return readers;
    }

    public ValueTask DisposeAsync() => ReleaseAsync();

    private async ValueTask WaitHedgedAsync(ShardReadRound round, CancellationToken cancellationToken)
    {
        TimeSpan delay = TimeSpan.Zero;
        foreach (int position in round.Outstanding)
        {
            TimeSpan late = _partition.Drives[position].Timing.HedgeDelayOf(DriveCall.ReadShard);
            delay = late > delay ? late : delay;
        }

        // Again and again: the substitute may be late too.
        using ITimer timer = _engine.Environment.Time.CreateTimer(
            static state => ((ShardReadRound)state!).Hedge(), round, delay, delay);
        await round.WaitAsync(cancellationToken);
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
        // A drive may take long to open what nobody wants any more. A store that is closing takes no more work in the
        // background and waits for its callers instead, and its drives are not closed before their files.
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
