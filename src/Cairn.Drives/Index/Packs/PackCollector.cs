using Cairn.Drives.Os;

namespace Cairn.Drives.Index.Packs;

/// <summary>Empties mostly dead packs, a piece at a time, by moving their live values to the current pack.</summary>
/// <remarks>
/// Concurrency: it runs under the drain lock, so no row of RocksDB changes meanwhile.
/// Invariants: a pack is removed only after every entry in it was checked. The count of live bytes only decides when to
/// check.
/// Failure: a pack with a damaged or unreadable entry cannot be scanned to its end, and is left as it is. If a value
/// was copied but its new place did not reach the index, the row still points to the old copy.
/// </remarks>
internal sealed class PackCollector(PackWriter writer)
{
    private const long ScanBytes = 16L << 20;
    private const int LargestKey = 256;

    private Pack? _victim;
    private long _offset;

    /// <summary>True if the last step ended for lack of file descriptors. The next one repeats its entry.</summary>
    public bool IsStalled { get; private set; }

    /// <summary>Makes the next steps collect a pack that the plan allows, unless one is being collected.</summary>
    /// <returns>False if there is nothing to collect.</returns>
    public bool TryPick(ReclaimPlan plan)
    {
        if (_victim is null)
        {
            _victim = writer.PickReclaimable(plan);
            _offset = 0;
        }

        return _victim is not null;
    }

    /// <returns>The changes for one piece, or none if there is nothing to do.</returns>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public List<IndexChange> Step()
    {
        List<IndexChange> changes = [];
        IsStalled = false;
        if (_victim is null)
        {
            _victim = writer.FindMostlyDead();
            _offset = 0;
        }

        if (_victim is not { } victim)
        {
            return changes;
        }

        long end = Math.Min(victim.Length, _offset + ScanBytes);
        try
        {
            while (_offset < end)
            {
                if (!MoveNext(victim, changes))
                {
                    victim.IsDamaged = true;
                    _victim = null;
                    break;
                }
            }
        }
        catch (DriveIoException e) when (e.IsOutOfResources)
        {
            IsStalled = true;
        }

        writer.Flush();
        if (_victim is not null && _offset >= victim.Length)
        {
            writer.Empty(victim);
            _victim = null;
        }

        writer.AddRows(changes);
        return changes;
    }

    private bool MoveNext(Pack victim, List<IndexChange> changes)
    {
        byte[] header = new byte[PackEntry.FixedSize + LargestKey];
        int read = Read(victim, _offset, header);
        if (!PackEntry.TryDecodeHeader(header.AsSpan(0, read), out int keyLength, out int valueLength))
        {
            return false;
        }

        ReadOnlyMemory<byte> key = header.AsMemory(PackEntry.FixedSize, keyLength);
        PackPlace place = new(victim.Number, _offset + PackEntry.FixedSize + keyLength, valueLength);
        if (writer.IsLive(key, place))
        {
            byte[] value = new byte[valueLength];
            if (Read(victim, place.Offset, value) != valueLength)
            {
                return false;
            }

            changes.Add(new IndexChange(IndexFamily.Shards, key, writer.Append(key.Span, value).Encode(), false));
        }

        _offset = place.Offset + valueLength;
        return true;
    }

    /// <returns>The number of bytes read. A bad sector or a missing file yields 0, because throwing would fail the
    /// index again each time it is opened.</returns>
    private static int Read(Pack victim, long offset, Span<byte> destination)
    {
        try
        {
            return victim.Read(offset, destination);
        }
        catch (DriveIoException e) when (e.Fault is DriveFault.Io or DriveFault.Offline)
        {
            return 0;
        }
    }
}
