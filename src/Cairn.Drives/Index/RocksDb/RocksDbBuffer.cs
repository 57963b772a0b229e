using System.Runtime.ExceptionServices;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Os;
using Cairn.Primitives.Memory;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>The rows between log and RocksDB, and their way from the one to the other.</summary>
/// <remarks>
/// Purpose: RocksDB takes microseconds for each row, most of them searching for its place; in order and by the thousand
/// they take a fraction, and a register that was accepted and committed within the time is one row instead of two.
/// Invariants: a row is visible only when its record is durable, and at every moment in one of three places, which are
/// asked in this order: <see cref="_filling"/>, <see cref="_draining"/>, RocksDB.
/// Concurrency: one writer beside any number of readers; one drain at a time.
/// Failure: rows whose drain failed stay here, and in the log. After that RocksDB and packs are given nothing any more: what
/// they have of the failed drain is unknown, and cursors may show rows from here.
/// </remarks>
internal sealed class RocksDbBuffer(RocksDbHandle handle, PackWriter packs)
{
    private readonly Lock _drainGate = new();
    private readonly WriteBatchEncoder _encoder = new(handle.FamilyIds());
    private readonly PackCollector _collector = new(packs);
    private volatile BufferedRows _filling = new();
    private volatile BufferedRows? _draining;
    private ExceptionDispatchInfo? _failure;

    /// <summary>The log of an earlier opening is gone through: rows may be in RocksDB already.</summary>
    public bool IsReplay { get; set; }

    /// <summary>Bytes that wait for a drain.</summary>
    public long SizeBytes => _filling.SizeBytes;

    /// <param name="record">Durable, and handed over.</param>
    /// <param name="size">Its bytes.</param>
    public void Add(PooledBuffer<byte> record, int size)
    {
        while (!_filling.TryAdd(record, size))
        {
            // Just swapped: there is another.
        }
    }

    /// <summary>Whether the latest change of a row is here, and its value, or null when it was removed.</summary>
    public bool TryGet(IndexFamily family, ReadOnlyMemory<byte> key, out byte[]? value)
    {
        value = null;
        return _filling.TryGet(family, key, out value) || (_draining?.TryGet(family, key, out value) ?? false);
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

    /// <summary>Does a piece of the work of giving back room in packs.</summary>
    /// <exception cref="DriveIoException">RocksDB or the device has failed, now or before.</exception>
    public void Collect() => RunUnlessFailed(CollectPiece);

    /// <summary>Collects a piece of a pack that the plan allows.</summary>
    /// <returns>False if there is no such pack.</returns>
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
            }
        });
        return hasPack;
    }

    /// <summary>
    /// What is here and does not go into RocksDB any more: sorted by family and key, one change for each row, and later
    /// lists over earlier ones.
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
        packs.Stow(changes, IsReplay);
        handle.Write(_encoder.Encode(changes).Span);
        packs.Settle(changes);
        _draining = null;
        rows.Release();
    }
}
