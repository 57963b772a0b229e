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
/// Invariants: all returned bytes were verified by a drive, or were computed from verified bytes. A shard is never
/// used under another index than the one that its drive has recorded.
/// Failure: a drive that has failed once is not asked again. To retry it, create a new instance.
/// Concurrency: several reads may run at once. Abandoned calls to drives may still be in flight, and the readers are closed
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
    private readonly IShardReader?[] _earlyReaders;
    private readonly Lock _gate = new();
    private readonly long _shardLength;
    private PositionSet _failed;
    private PositionSet _misplaced;
    private PositionSet _unproven;
    private PositionSet _duplicates;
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
        _earlyReaders = new IShardReader?[partition.Width];
    }

    public DataPiece Piece { get; }

    /// <summary>The piece's code, with a parity shard for each position that the partition has gained since.</summary>
    public ErasureCode Code => Piece.Code.ExtendTo(_partition.Width);

    public StripeGeometry Geometry { get; }

    /// <summary>The shards that responding drives reported as missing or damaged, and the misplaced ones.</summary>
    public PositionSet Damaged { get; private set; }

    /// <summary>More shards are damaged than the parity can replace, so waiting does not help.</summary>
    public bool IsLost => ((Damaged - _misplaced) | _duplicates).Count > Code.ParityShards;

    /// <summary>Shards without a proof disagree, so one of them is wrong. An ordinary read compares no shards.</summary>
    public bool HasContradiction { get; private set; }

    /// <summary>Whether shards at wrong positions may serve under their recorded index if the others are too few.</summary>
    public bool UsesMisplaced { get; init; } = true;

    /// <summary>The positions that are never read, because their shards are to be reconstructed.</summary>
    public PositionSet Excluded { get; init; }

    /// <summary>
    /// The data will be stored again, so each run gets checksums. See <see cref="StripeRun.Verify"/>. Shards without a
    /// proof are also compared with one more shard, so that a wrong one does not spread.
    /// </summary>
    public bool IsChecked { get; init; }

    /// <summary>The offset in each shard up to which the drives may read ahead.</summary>
    public long ReadAheadLimit { get; set; } = long.MaxValue;

    /// <summary>
    /// Reads or reconstructs the same byte range of each wanted shard. The caller must dispose the run.
    /// </summary>
    /// <returns>Null if too few shards are available, or if they contradict each other.</returns>
    public async ValueTask<StripeRun?> ReadAsync(
        long offset, int length, PositionSet wanted, CancellationToken cancellationToken)
    {
        // Added positions rarely have shards of an older piece, so they are asked last.
        StripeRun? run = await ReadAsync(offset, length, wanted, Piece.Code.Total, cancellationToken);
        if (run is null && !HasContradiction && Code.Total > Piece.Code.Total)
        {
            run = await ReadAsync(offset, length, wanted, Code.Total, cancellationToken);
        }

        if (run is null && !HasContradiction && UsesMisplaced && !_misplaced.IsEmpty)
        {
            run = await ReadMisplacedAsync(offset, length, wanted, cancellationToken);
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

            lock (_gate)
            {
                _failed |= round.Failed;
                _previous = round.Present;
                _previousOffset = offset;
            }

            if (round.IsServed && IsChecked && Code.DataShards > 1 && length > 0 && !(round.Present & _unproven).IsEmpty
                && !await AgreeAsync(run, round.Present))
            {
                HasContradiction = true;
                return null;
            }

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

    // The further shards go into a run of their own, because a late drive may still deliver into the given one.
    private async ValueTask<bool> AgreeAsync(StripeRun run, PositionSet present)
    {
        using StripeRun further = new(run.Offset, run.Length, Code.Total);
        PositionSet read = present;
        foreach (int position in _partition.Reachable() - present - _failed - Excluded)
        {
            if (read.Count <= Code.DataShards)
            {
                bool isRead = (await ReadAsync(position, further)).IsOk;
                read = isRead ? read.With(position) : read;
                lock (_gate)
                {
                    _failed = isRead ? _failed : _failed.With(position);
                }
            }
        }

        return read.Count <= Code.DataShards || Agree(run, present, further, read);
    }

    // Whether the last of the shards that were read is what the others imply. Those that are not present are in the further run.
    private bool Agree(StripeRun run, PositionSet present, StripeRun further, PositionSet read)
    {
        Memory<byte>[] shards = new Memory<byte>[Code.Total];
        int last = 0;
        foreach (int position in read)
        {
            shards[position] = (present.Contains(position) ? run : further).PlaceOf(position);
            last = position;
        }

        Memory<byte> stored = shards[last];
        shards[last] = further.ComputedPlaceOf(last);
        ReedSolomon.Get(Code.DataShards, Code.ParityShards).Reconstruct(
            shards, new ShardMask(read.Without(last).Bits), new ShardMask(PositionSet.Of(last).Bits));
        return stored.Span.SequenceEqual(shards[last].Span);
    }

    // Drives that were restored from snapshots may hold enough shards, but at each other's positions. A shard whose
    // position is unknown comes last, and is assumed to be in place.
    private async ValueTask<StripeRun?> ReadMisplacedAsync(
        long offset, int length, PositionSet wanted, CancellationToken cancellationToken)
    {
        List<Source> sources = await ListSourcesAsync(cancellationToken);
        StripeRun run = new(offset, length, Code.Total) { IsChecked = IsChecked };
        using StripeRun further = new(offset, length, Code.Total);
        PositionSet present = default;
        PositionSet read = default;
        Evidence weakest = Evidence.Proof;
        bool isServed = false;
        try
        {
            foreach ((int position, int index, Evidence evidence) in sources.OrderBy(source => source.Evidence))
            {
                // Shards without a proof are compared with one more. A guess must not overrule recorded positions.
                bool isWitness = read.Count == Code.DataShards && Code.DataShards > 1 && length > 0
                    && weakest != Evidence.Proof && evidence <= weakest;
                if (read.Contains(index))
                {
                    lock (_gate)
                    {
                        _duplicates = _duplicates.With(position);
                    }
                }
                else if (present.Count < Code.DataShards && (await ReadAsync(position, index, run)).IsOk)
                {
                    present = present.With(index);
                    read = present;
                    weakest = evidence;
                }
                else if (isWitness && (await ReadAsync(position, index, further)).IsOk)
                {
                    read = read.With(index);
                }
            }

            if (read != present && !Agree(run, present, further, read))
            {
                HasContradiction = true;
                return null;
            }

            if (present.Count < Code.DataShards)
            {
                return null;
            }

            if (length > 0 && !(wanted - present).IsEmpty)
            {
                Compute(run, present, wanted);
            }

            isServed = true;
            return run;
        }
        finally
        {
            if (!isServed)
            {
                run.Dispose();
            }
        }
    }

    private async ValueTask<List<Source>> ListSourcesAsync(CancellationToken cancellationToken)
    {
        List<Source> sources = [];
        foreach (int position in _partition.All - (_failed - _misplaced) - Excluded)
        {
            cancellationToken.ThrowIfCancellationRequested();
            IShardReader? shard = (await OpenAsync(position)).Value;
            sources.Add(shard?.Label is { } label && label.Position < Code.Total
                ? new Source(position, label.Position, shard.IsProven ? Evidence.Proof : Evidence.Record)
                : new Source(position, position, Evidence.Guess));
        }

        return sources;
    }

    /// <summary>
    /// Adds one shard's range to the run. The read succeeds only if it returns all bytes.
    /// </summary>
    public ValueTask<DriveResult<bool>> ReadAsync(int position, StripeRun run) => ReadAsync(position, index: null, run);

    // Without an index, the shard must be that of its position.
    private async ValueTask<DriveResult<bool>> ReadAsync(int position, int? index, StripeRun run)
    {
        if (index is null && position < _inline.Count && _inline[position] is { } shard && shard.Length == _shardLength)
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
            // The read follows the request to open the shard at once, and its bytes are used only if that shard is the right one.
            Task<DriveResult<IShardReader>> opening = OpenAsync(position);
            Task<DriveResult<ShardBytes>>? early =
                !opening.IsCompleted && _earlyReaders[position] is { } reader ? FetchAsync(position, reader, run).AsTask() : null;
            DriveResult<IShardReader> opened = await opening;
            DriveFault fault = Check(position, opened, isAnyIndex: index is not null);
            if (fault != DriveFault.None)
            {
                if (early is not null && await early is { IsOk: true } unusable)
                {
                    unusable.Value.Owner.Dispose();
                }

                return fault;
            }

            DriveResult<ShardBytes> read = early is null ? await FetchAsync(position, opened.Value, run) : await early;
            if (!read.IsOk)
            {
                return Failed(position, read.Fault);
            }

            if (read.Value.Memory.Length != run.Length)
            {
                read.Value.Owner.Dispose();
                return Failed(position, DriveFault.Corrupt);
            }

            run.Adopt(index ?? position, read.Value);
            run.NoteArrived(index ?? position);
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
            if (!hasEnded
                || await opening is not { IsOk: true } opened
                || !Fits(opened.Value)
                || _partition.Drives[position].IsMisplaced(opened.Value))
            {
                return null;
            }

            opened.Value.LimitReadAhead(ReadAheadLimit);
            readers[position] = opened.Value;
        }

        return readers;
    }

    public ValueTask DisposeAsync() => ReleaseAsync();

    private DriveFault Check(int position, DriveResult<IShardReader> opened, bool isAnyIndex)
    {
        if (!opened.IsOk || !Fits(opened.Value))
        {
            return Failed(position, opened.IsOk ? DriveFault.Corrupt : opened.Fault);
        }

        if (!isAnyIndex && _partition.Drives[position].IsMisplaced(opened.Value))
        {
            return Failed(position, DriveFault.Corrupt, isMisplaced: true);
        }

        if (!opened.Value.IsProven)
        {
            lock (_gate)
            {
                _unproven = _unproven.With(position);
            }
        }

        return DriveFault.None;
    }

    private ValueTask<DriveResult<ShardBytes>> FetchAsync(int position, IShardReader reader, StripeRun run)
    {
        reader.LimitReadAhead(ReadAheadLimit);
        return _partition.Drives[position].FetchShardAsync(reader, run.Offset, run.Length);
    }

    private bool Fits(IShardReader shard) =>
        shard.Length == _shardLength && (shard.Label is not { DataShards: > 0 } label || label.DataShards == Piece.Code.DataShards);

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
            return _readers[position] ??= _partition.Drives[position].OpenShardAsync(Piece.Id, out _earlyReaders[position]).AsTask();
        }
    }

    private DriveFault Failed(int position, DriveFault fault, bool isMisplaced = false)
    {
        if (fault is DriveFault.Corrupt or DriveFault.NotFound or DriveFault.Io)
        {
            lock (_gate)
            {
                Damaged = Damaged.With(position);
                _misplaced = isMisplaced ? _misplaced.With(position) : _misplaced.Without(position);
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

    /// <summary>What shows the index of a shard. The strongest evidence comes first.</summary>
    private enum Evidence
    {
        Proof,
        Record,
        Guess,
    }

    /// <summary>The shard at a position, and the index under which it serves.</summary>
    private readonly record struct Source(int Position, int Index, Evidence Evidence);
}
