using Cairn.Drives.Index;
using Cairn.Drives.Records;

namespace Cairn.Drives.Reading;

/// <summary>Reads the entries that refer to a shard, and remembers those of the last few objects with many parts.</summary>
/// <remarks>
/// Purpose: an entry lists all parts of its object, and is too large for HeadCache. Reading it again for each part would
/// take quadratic time.
/// Invariants: every change of a register changes its stamp in HeadCache, which voids what is remembered here.
/// Concurrency: any thread. Racing readers may displace each other's slots, which only costs another read.
/// </remarks>
internal sealed class SlotCache(IDriveIndex index, HeadCache heads)
{
    // A scrub meets the parts of concurrent uploads in turn. An entry with 10,000 parts takes less than 1 MiB.
    private const int Capacity = 8;

    // A shorter entry is read as quickly as the row of one shard.
    private const int MinParts = 16;

    private readonly CachedSlot?[] _slots = new CachedSlot?[Capacity];
    private uint _added;

    /// <summary>Returns the entries of a slot, oldest first. The caller must not change the array.</summary>
    /// <exception cref="Os.DriveIoException">The device failed.</exception>
    public async ValueTask<StoredEntry[]> ReadAsync(ShardReferrer referrer)
    {
        int stamp = heads.StampOf(referrer.Key);
        foreach (CachedSlot? slot in _slots)
        {
            if (slot is not null && slot.Stamp == stamp && slot.Referrer == referrer)
            {
                return slot.Entries;
            }
        }

        StoredEntry[] entries = await ShardOrigin.ReadSlotAsync(index, referrer, heads.Find(referrer.Key));
        if (Array.Exists(entries, static entry => entry.Value.Data.Count >= MinParts))
        {
            _slots[Interlocked.Increment(ref _added) % Capacity] = new CachedSlot(referrer, stamp, entries);
        }

        return entries;
    }

    private sealed record CachedSlot(ShardReferrer Referrer, int Stamp, StoredEntry[] Entries);
}
