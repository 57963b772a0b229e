namespace Cairn.Drives.Index;

/// <summary>
/// A fixed-size cache that evicts entries by hash and round-robin order, regardless of how often they are used.
/// </summary>
/// <remarks>
/// Purpose: lookups need neither an allocation nor a lock. Each key may be in one of four slots. With only one slot per
/// key, two active keys that shared it would keep evicting each other. With a third as many keys as slots, that would
/// affect one lookup in seven; with four slots per key, it affects one in a hundred.
/// Concurrency: any thread may call Find, even during a change, which it may or may not see. Callers must serialize
/// changes.
/// </remarks>
/// <param name="capacity">The maximum number of values.</param>
internal sealed class SetAssociativeCache<TKey, TValue>(int capacity)
    where TKey : struct, IEquatable<TKey>
    where TValue : class
{
    private const int Ways = 4;

    // A value that is read often still enters soon, and evictions become too rare to matter.
    private const int OffersPerEviction = 16;

    private readonly Entry?[] _entries = new Entry?[Math.Max(1, capacity / Ways) * Ways];

    // The entries' hashes, so that a search waits for the memory of one entry instead of four.
    private readonly uint[] _hashes = new uint[Math.Max(1, capacity / Ways) * Ways];
    private int _nextWay;
    private uint _offers;

    /// <param name="key">The key to look up.</param>
    /// <param name="hash">The key's hash, which must be the same in every call.</param>
    public TValue? Find(TKey key, uint hash)
    {
        int first = FirstOf(hash);
        for (int place = first; place < first + Ways; place++)
        {
            if (_hashes[place] == hash && Volatile.Read(ref _entries[place]) is { } entry && entry.Key.Equals(key))
            {
                return entry.Value;
            }
        }

        return null;
    }

    /// <summary>Stores a value that was just read. If that takes an eviction, it does so only now and then.</summary>
    /// <remarks>
    /// Among millions of keys, few are read again while they are cached. Storing each of them would evict those that
    /// are, and the garbage collector would copy each of them to an older generation.
    /// </remarks>
    public void Offer(TKey key, uint hash, TValue value)
    {
        if (HasFreePlace(hash) || ++_offers % OffersPerEviction == 0)
        {
            Put(key, hash, value);
        }
    }

    /// <summary>Stores a value. It replaces the key's existing value, or may evict that of another key.</summary>
    public void Put(TKey key, uint hash, TValue value)
    {
        int first = FirstOf(hash);
        int free = first + _nextWay;
        _nextWay = (_nextWay + 1) % Ways;
        for (int place = first; place < first + Ways; place++)
        {
            if (_entries[place] is not { } entry)
            {
                free = place;
            }
            else if (_hashes[place] == hash && entry.Key.Equals(key))
            {
                free = place;
                break;
            }
        }

        _hashes[free] = hash;
        Volatile.Write(ref _entries[free], new Entry(key, value));
    }

    public void Remove(TKey key, uint hash)
    {
        int first = FirstOf(hash);
        for (int place = first; place < first + Ways; place++)
        {
            if (_hashes[place] == hash && _entries[place] is { } entry && entry.Key.Equals(key))
            {
                Volatile.Write(ref _entries[place], null);
            }
        }
    }

    private bool HasFreePlace(uint hash) =>
        Array.FindIndex(_entries, FirstOf(hash), Ways, static entry => entry is null) >= 0;

    private int FirstOf(uint hash) => (int)(hash % (uint)(_entries.Length / Ways)) * Ways;

    private sealed record Entry(TKey Key, TValue Value);
}
