using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Checksums;

namespace Cairn.Drives.Reading;

/// <summary>Caches register heads in memory: those that were read recently, and those with a pending value.</summary>
/// <remarks>
/// Purpose: a read of the index costs microseconds, mostly spent waiting for memory. A value's commit follows its
/// accept at once, and a head that was read is often read again.
/// Invariants: a cached head equals the row that the index shows to all other readers. Listings bypass the cache, and
/// if one has seen part of a batch that is being written, a later read must see that too. So a register is not cached
/// while a batch that changes it is being written. A reader also may not add a head that it began to load before the
/// batch ended, because it cannot know whether it saw the old row or the new one.
/// Limits: the cache holds a fixed number of heads, and only small ones.
/// Concurrency: any thread may read. Only the committer changes heads.
/// </remarks>
internal sealed class HeadCache(int capacity)
{
    private const int LargestHead = 512;

    private readonly Lock _gate = new();
    private readonly SetAssociativeCache<RegisterKey, RegisterHead> _heads = new(capacity);

    // For each hash bucket, the number of changes so far and the number that are being written.
    private readonly int[] _changes = new int[capacity];
    private readonly int[] _underWay = new int[capacity];

    public RegisterHead? Find(RegisterKey key) => _heads.Find(key, HashOf(key));

    /// <summary>
    /// Returns a stamp. Take it before reading a row, and pass it to <see cref="Offer"/> with the result.
    /// </summary>
    public int StampOf(RegisterKey key) => Volatile.Read(ref _changes[PlaceOf(HashOf(key))]);

    /// <summary>May cache a head that was read, unless the register may have changed since the stamp.</summary>
    public void Offer(RegisterKey key, RegisterHead head, int stamp)
    {
        if (head.EncodedSize > LargestHead)
        {
            return;
        }

        uint hash = HashOf(key);
        int place = PlaceOf(hash);
        lock (_gate)
        {
            if (_changes[place] == stamp && _underWay[place] == 0)
            {
                _heads.Offer(key, hash, head);
            }
        }
    }

    /// <summary>Called before a batch that changes these registers is written.</summary>
    public void BeginChange(Dictionary<RegisterKey, RegisterHead?> heads)
    {
        lock (_gate)
        {
            foreach (RegisterKey key in heads.Keys)
            {
                _underWay[PlaceOf(Change(key))]++;
            }
        }
    }

    /// <summary>
    /// Called after the batch is written. Heads with a pending value are cached, because the commit needs them next.
    /// </summary>
    public void EndChange(Dictionary<RegisterKey, RegisterHead?> heads)
    {
        lock (_gate)
        {
            foreach ((RegisterKey key, RegisterHead? head) in heads)
            {
                uint hash = Change(key);
                _underWay[PlaceOf(hash)]--;
                if (head is not null && head.HasPending && head.EncodedSize <= LargestHead)
                {
                    _heads.Put(key, hash, head);
                }
            }
        }
    }

    /// <summary>Evicts a head, so that the next read sees the row on the device.</summary>
    public void Remove(RegisterKey key)
    {
        lock (_gate)
        {
            Change(key);
        }
    }

    private uint Change(RegisterKey key)
    {
        uint hash = HashOf(key);
        int place = PlaceOf(hash);
        Volatile.Write(ref _changes[place], _changes[place] + 1);
        _heads.Remove(key, hash);
        return hash;
    }

    // The key's own hash is seeded per process, so it would make simulated runs irreproducible.
    private static uint HashOf(RegisterKey key) => Crc32C.Compute(key.Encoded.Span);

    private int PlaceOf(uint hash) => (int)(hash % (uint)_changes.Length);
}
