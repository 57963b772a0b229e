using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// Writes one piece to the drives of a partition, one shard per drive, and drops drives that fail or lag.
/// </summary>
/// <remarks>
/// Invariants: a dropped drive is never written to again, and its shard is removed automatically once its last call has
/// ended. Calls have a deadline, but canceling the request does not cancel them. Otherwise it would be unknown when a
/// writer is no longer in use.
/// Concurrency: one caller.
/// Failure: disposing without Keep leaves nothing behind on the drives that respond.
/// </remarks>
internal sealed class ShardSetWriter(
    StoreEngine engine, Partition partition, DataId data, byte dataShards, int leastHolders) : IAsyncDisposable
{
    private readonly IShardWriter?[] _writers = new IShardWriter?[partition.Width];

    // The creations for which the write did not wait.
    private readonly Task<DriveFault>?[] _creations = new Task<DriveFault>?[partition.Width];
    private readonly Task<DriveFault>?[] _seals = new Task<DriveFault>?[partition.Width];
    private MemoryLease? _lateMemory;
    private PositionSet _late;
    private bool _isKept;

    /// <summary>The drives that have received all bytes so far.</summary>
    public PositionSet Live { get; private set; }

    public bool IsEnough => partition.Quorums.CanWrite(Live, leastHolders);

    public bool IsFull { get; private set; }

    /// <summary>The shards that were left behind, if any. They are not in <see cref="Live"/>.</summary>
    public LateShards? Late => _late.IsEmpty ? null : new LateShards(_late, _seals);

    /// <summary>Creates the shards. Call this again with other drives if too few succeeded.</summary>
    /// <param name="positions">The drives.</param>
    /// <param name="sizeHint">The expected length of a shard, or 0 if it is not known.</param>
    /// <param name="isLastChoice">
    /// No other drive could replace one that fails, so other nodes are not awaited. A later step reports their failure.
    /// </param>
    public async ValueTask OpenAsync(PositionSet positions, long sizeHint, bool isLastChoice)
    {
        ShardCallRound round = new(partition, engine, leastHolders, position => CreateAsync(position, sizeHint, isLastChoice), DisposeLate)
        {
            IsCreated = IsCreated,
        };
        round.Start(positions);
        await round.WaitAsync(CancellationToken.None);
        Live |= round.Succeeded;
        IsFull |= round.IsFull;
    }

    /// <summary>
    /// Writes a batch to all live drives. The batch's memory is kept until every call has ended, including those to
    /// dropped drives.
    /// </summary>
    public async ValueTask WriteAsync(StripeBatch batch)
    {
        engine.Pace.NoteTransfer(batch.Length);
        ShardCallRound round = new(partition, engine, leastHolders, position => WriteAsync(position, batch), DisposeLate)
        {
            IsCreated = IsCreated,
        };
        round.Start(Live);
        await round.WaitAsync(CancellationToken.None);
        Drop(round);
    }

    /// <summary>Makes the shards durable.</summary>
    /// <param name="checksums">The checksum of the bytes that each drive must have received.</param>
    /// <param name="safeHolders">Once this many shards are durable, those of slow nodes may be left behind.</param>
    /// <exception cref="BufferCorruptedException">A drive has received different bytes.</exception>
    public async ValueTask SealAsync(ShardChecksum[] checksums, int safeHolders)
    {
        ShardCallRound round = new(
            partition, engine, leastHolders, position => new(_seals[position] = SealAsync(position, checksums[position])), DropLate)
        {
            IsCreated = IsCreated,
            SafeHolders = Array.Exists(_creations, static creation => creation is not null) ? safeHolders : int.MaxValue,
            TryLeave = TryLeave,
        };
        round.Start(Live);
        await round.WaitAsync(CancellationToken.None);
        _late = round.Left;
        Drop(round);
        if (round.IsCorrupt)
        {
            throw new BufferCorruptedException("on its way to a drive");
        }
    }

    /// <summary>Lets the sealed shards outlive this writer.</summary>
    public void Keep() => _isKept = true;

    /// <summary>
    /// Releases the shards, and removes them unless they are kept. The work continues in the background.
    /// </summary>
    public ValueTask DisposeAsync()
    {
        foreach (int position in Live)
        {
            engine.Background.Start(_ => EndAsync(position));
        }

        if (!_late.IsEmpty)
        {
            _ = EndLateAsync(_late);
        }

        Live = default;
        _late = default;
        return ValueTask.CompletedTask;
    }

    private bool IsCreated(int position) => _writers[position]?.IsCreated != false;

    // The bytes of a late shard are in the window of its writer, for which the request no longer reserves memory.
    private bool TryLeave(PositionSet positions)
    {
        PositionSet admitted = default;
        foreach (int position in positions)
        {
            bool isAdmitted = _creations[position] is not null && partition.Drives[position].Timing.LateShards.TryEnter();
            admitted = isAdmitted ? admitted.With(position) : admitted;
        }

        MemoryBudget memory = engine.Environment.Memory;
        _lateMemory = admitted == positions ? memory.Windows.TryReserve((long)positions.Count * memory.ShardWindowBytes) : null;
        foreach (int position in _lateMemory is null ? admitted : default)
        {
            partition.Drives[position].Timing.LateShards.Exit();
        }

        return _lateMemory is not null;
    }

    // This is not background work, because a shutdown need not wait for a slow node.
    private async Task EndLateAsync(PositionSet late)
    {
        using MemoryLease? lease = _lateMemory;
        foreach (int position in late)
        {
            Task<DriveFault> seal = _seals[position]!;
            await seal.WithoutThrowing();
            partition.Drives[position].Timing.LateShards.Exit();
            ReportIfCorrupt(seal.IsCompletedSuccessfully ? await seal : DriveFault.Io);
            engine.Background.Start(_ => EndAsync(position));
        }
    }

    private async Task EndAsync(int position)
    {
        await _writers[position]!.DisposeAsync();
        if (!_isKept)
        {
            // Some drives may have sealed their shard before it became clear that the write fails.
            _ = await partition.Drives[position].DropShardAsync(data);
        }
    }

    private async ValueTask<DriveFault> CreateAsync(int position, long sizeHint, bool isLastChoice)
    {
        ShardId shard = new(data, new ShardLabel((byte)position, dataShards));
        ValueTask<DriveResult<IShardWriter>> creating =
            partition.Drives[position].CreateShardAsync(shard, sizeHint, out IShardWriter? early);
        if (isLastChoice && early is not null)
        {
            _writers[position] = early;
            _creations[position] = ConfirmAsync(partition.Drives[position].Timing.Ejection, creating);
            return DriveFault.None;
        }

        DriveResult<IShardWriter> created = await creating;
        _writers[position] = created.IsOk ? created.Value : null;
        return created.Fault;
    }

    // No round awaits this response, which shows that the drive is alive and has the first chunks ahead of it.
    private static async Task<DriveFault> ConfirmAsync(DriveEjection ejection, ValueTask<DriveResult<IShardWriter>> creating)
    {
        DriveResult<IShardWriter> created = await creating;
        if (created.IsOk)
        {
            ejection.NoteAnswer(isWrite: true, isLate: true);
            ejection.NoteShardData();
        }

        return created.Fault;
    }

    private async ValueTask<DriveFault> WriteAsync(int position, StripeBatch batch)
    {
        using IDisposable loan = batch.Lend();
        DriveFault fault = await partition.Drives[position].WriteShardAsync(_writers[position]!, batch.ChunksOf(position));
        return await ExplainAsync(position, fault);
    }

    private async Task<DriveFault> SealAsync(int position, ShardChecksum checksum)
    {
        Replica drive = partition.Drives[position];
        long began = engine.Environment.Time.GetTimestamp();
        DriveFault fault = await drive.SealShardAsync(_writers[position]!, checksum.Value);
        drive.Timing.LateShards.NoteSeal(engine.Environment.Time.GetElapsedTime(began));
        return await ExplainAsync(position, fault);
    }

    // A chunk finds no shard if the creation before it has failed, perhaps because the drive is full.
    private async ValueTask<DriveFault> ExplainAsync(int position, DriveFault fault) =>
        fault != DriveFault.None && _creations[position] is { } creation && await creation is not DriveFault.None and var cause
            ? cause
            : fault;

    private void Drop(ShardCallRound round)
    {
        foreach (int position in round.Answered - round.Succeeded - round.GivenUp - round.Left)
        {
            if (_writers[position] is { } writer)
            {
                engine.Background.Start(_ => writer.DisposeAsync().AsTask());
            }
        }

        Live = round.Succeeded;
        IsFull |= round.IsFull;
    }

    // An abandoned drive has returned from its last call. Only now is it safe to dispose its writer.
    private void DisposeLate(int position, DriveFault fault)
    {
        if (_writers[position] is { } writer)
        {
            engine.Background.Start(_ => writer.DisposeAsync().AsTask());
        }
    }

    private void DropLate(int position, DriveFault fault)
    {
        DisposeLate(position, fault);
        ReportIfCorrupt(fault);
        if (fault == DriveFault.None)
        {
            engine.Background.Start(async _ => await partition.Drives[position].DropShardAsync(data));
        }
    }

    private void ReportIfCorrupt(DriveFault fault)
    {
        if (fault == DriveFault.Corrupt)
        {
            engine.Background.NoteFailure(new BufferCorruptedException("on its way to a slow drive"));
        }
    }
}
