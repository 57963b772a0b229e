using System.Runtime.ExceptionServices;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Os;
using Cairn.Primitives.Memory;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>Buffers rows between the log and RocksDB, and drains them into RocksDB.</summary>
/// <remarks>
/// Purpose: RocksDB takes microseconds for each row, mostly to find its position. Thousands of sorted rows take a
/// fraction of that each. Also, a register that is accepted and committed between two drains costs one row instead of
/// two.
/// Invariants: a row is visible only once its record is durable. From then on it is always in one of three places,
/// which readers check in this order: <see cref="_filling"/>, <see cref="_draining"/>, RocksDB.
/// Concurrency: one writer and any number of readers. One drain runs at a time.
/// Failure: rows whose drain failed stay here and in the log. Nothing more is written to RocksDB or the packs after
/// that, because it is unknown how much of the failed drain they hold, and because cursors may be showing rows from
/// this buffer.
/// </remarks>
internal sealed class RocksDbBuffer(RocksDbHandle handle, PackWriter packs)
{
    private readonly Lock _drainGate = new();
    private readonly WriteBatchEncoder _encoder = new(handle.FamilyIds());
    private readonly PackCollector _collector = new(packs);
    private readonly ShardCeiling _ceiling = new(handle);
    private volatile BufferedRows _filling = new();
    private volatile BufferedRows? _draining;
    private ExceptionDispatchInfo? _failure;

    /// <summary>True while an existing log is being replayed, when rows may already be in RocksDB.</summary>
    public bool IsReplay { get; set; }

    /// <summary>The drained heads that are pending. Once the index is open, only this buffer may use it.</summary>
    public PendingHeads? Pending { get; init; }

    /// <summary>The number of bytes that are waiting for a drain.</summary>
    public long SizeBytes => _filling.SizeBytes;

    /// <param name="record">A durable log record. The buffer takes ownership of it.</param>
    /// <param name="size">The record's size in bytes.</param>
    public void Add(PooledBuffer<byte> record, int size)
    {
        while (!_filling.TryAdd(record, size))
        {
            // A drain has just swapped the buffers, so retry with the new one.
        }
    }

    /// <summary>
    /// Whether a row is known without a search in RocksDB. If so, the value is the row's, or null if there is no such row.
    /// </summary>
    public bool TryGet(IndexFamily family, ReadOnlyMemory<byte> key, out byte[]? value)
    {
        value = null;
        return _filling.TryGet(family, key, out value)
            || (_draining?.TryGet(family, key, out value) ?? false)
            || (family == IndexFamily.Shards && _ceiling.IsAbove(key.Span));
    }

    /// <summary>Puts everything added before the call into RocksDB's memory.</summary>
    /// <exception cref="DriveIoException">RocksDB or the device has failed, now or before.</exception>
    public void Drain() => RunUnlessFailed(() =>
    {
        if (_filling.HasRows)
        {
            BufferedRows full = _filling;
            _draining = full;
            _filling = new BufferedRows();
            full.Close();
            DrainOne(full);
        }
    });

    /// <summary>Drains all families but Shards, whose values would have to be synced in a pack first.</summary>
    /// <exception cref="DriveIoException">RocksDB or the device has failed, now or before.</exception>
    public void DrainExceptShards() => RunUnlessFailed(() =>
    {
        List<IndexChange> changes = _filling.Sort(withShards: false);
        if (changes.Count != 0)
        {
            WriteRows(changes);
            _filling.Remove(changes);
        }
    });

    /// <summary>Stores a checkpoint durably. The rows that it declares durable must have been flushed.</summary>
    /// <exception cref="DriveIoException">RocksDB or the device has failed, now or before.</exception>
    public void Store(LogCheckpoint checkpoint, params IndexChange[] systemChanges)
    {
        IndexChange row = new(IndexFamily.System, LogCheckpoint.Key, checkpoint.Encode(), false);
        RunUnlessFailed(() =>
        {
            List<IndexChange> changes = [row, .. systemChanges];
            if (Pending is not null)
            {
                changes.Add(Pending.Encode(checkpoint, handle.GetSequence() + (ulong)changes.Count + 1));
            }

            WriteRows(changes);
        });
        handle.Flush(only: IndexFamily.System);
    }

    /// <summary>Does one step of reclaiming space in packs.</summary>
    /// <exception cref="DriveIoException">RocksDB or the device has failed, now or before.</exception>
    public void Collect() => RunUnlessFailed(CollectPiece);

    /// <summary>Collects a piece of a pack that the plan allows.</summary>
    /// <returns>False if there is no such pack, or if it cannot be opened for now.</returns>
    /// <exception cref="DriveIoException">RocksDB or the device has failed, now or before.</exception>
    public bool TryCollect(ReclaimPlan plan)
    {
        bool hasPack = false;
        RunUnlessFailed(() =>
        {
            hasPack = _collector.TryPick(plan);
            if (hasPack)
            {
                CollectPiece();
                hasPack = !_collector.IsStalled;
            }
        });
        return hasPack;
    }

    /// <summary>
    /// Returns the buffered rows, for when they can no longer be written to RocksDB. Each list has one change per row,
    /// sorted by family and key. Later lists override earlier ones.
    /// </summary>
    public List<IndexChange>[] Sort() => _draining is { } rows ? [rows.Sort(), _filling.Sort()] : [_filling.Sort()];

    private void RunUnlessFailed(Action work)
    {
        lock (_drainGate)
        {
            _failure?.Throw();
            try
            {
                work();
            }
            catch (Exception e)
            {
                _failure = ExceptionDispatchInfo.Capture(e);
                throw;
            }
        }
    }

    private void CollectPiece()
    {
        List<IndexChange> changes = _collector.Step();
        if (changes.Count != 0)
        {
            handle.Write(_encoder.Encode(changes).Span);
            packs.Settle(changes);
        }
    }

    private void DrainOne(BufferedRows rows)
    {
        List<IndexChange> changes = rows.Sort();
        _ceiling.Raise(changes);
        packs.Stow(changes, IsReplay);
        WriteRows(changes);
        packs.Settle(changes);
        _draining = null;
        rows.Release();
    }

    private void WriteRows(List<IndexChange> changes)
    {
        handle.Write(_encoder.Encode(changes).Span);
        Pending?.Apply(changes);
    }
}
