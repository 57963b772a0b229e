using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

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
    private bool _isKept;

    /// <summary>The drives that have received all bytes so far.</summary>
    public PositionSet Live { get; private set; }

    public bool IsEnough => partition.Quorums.CanWrite(Live, leastHolders);

    public bool IsFull { get; private set; }

    /// <summary>Creates the shards. Call this again with other drives if too few succeeded.</summary>
    public async ValueTask OpenAsync(PositionSet positions, long sizeHint)
    {
        ShardCallRound round = new(partition, engine, leastHolders, position => CreateAsync(position, sizeHint), DisposeLate);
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
        ShardCallRound round = new(partition, engine, leastHolders, position => WriteAsync(position, batch), DisposeLate);
        round.Start(Live);
        await round.WaitAsync(CancellationToken.None);
        Drop(round);
    }

    /// <summary>Makes the shards durable.</summary>
    /// <param name="checksums">The checksum of the bytes that each drive must have received.</param>
    /// <exception cref="BufferCorruptedException">A drive has received different bytes.</exception>
    public async ValueTask SealAsync(ShardChecksum[] checksums)
    {
        ShardCallRound round = new(partition, engine, leastHolders, position => SealAsync(position, checksums[position]), DropLate);
        round.Start(Live);
        await round.WaitAsync(CancellationToken.None);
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

        Live = default;
        return ValueTask.CompletedTask;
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

    private async ValueTask<DriveFault> CreateAsync(int position, long sizeHint)
    {
        ShardId shard = new(data, new ShardLabel((byte)position, dataShards));
        DriveResult<IShardWriter> created = await partition.Drives[position].CreateShardAsync(shard, sizeHint);
        _writers[position] = created.IsOk ? created.Value : null;
        return created.Fault;
    }

    private async ValueTask<DriveFault> WriteAsync(int position, StripeBatch batch)
    {
        using IDisposable loan = batch.Lend();
        return await partition.Drives[position].WriteShardAsync(_writers[position]!, batch.ChunksOf(position));
    }

    private ValueTask<DriveFault> SealAsync(int position, ShardChecksum checksum) =>
        partition.Drives[position].SealShardAsync(_writers[position]!, checksum.Value);

    private void Drop(ShardCallRound round)
    {
        foreach (int position in round.Answered - round.Succeeded - round.GivenUp)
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
        if (fault == DriveFault.Corrupt)
        {
            engine.Background.NoteFailure(new BufferCorruptedException("on its way to a slow drive"));
        }

        if (fault == DriveFault.None)
        {
            engine.Background.Start(async _ => await partition.Drives[position].DropShardAsync(data));
        }
    }
}
