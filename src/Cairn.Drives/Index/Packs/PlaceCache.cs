using Cairn.Primitives.Ids;

namespace Cairn.Drives.Index.Packs;

/// <summary>Caches the pack locations of recently read values, to avoid a search in the index.</summary>
/// <remarks>
/// Purpose: a search for these 21 bytes takes two or three microseconds, which is a sixth of what a small read costs
/// the node.
/// Invariants: a cached location matches its row as of the last stored change. So the writer calls <see cref="Forget"/>
/// before changed rows leave the buffer, where readers look first. A location that a reader found before that call may
/// not be added afterward, and the stamp detects this.
/// Limits: the cache holds a fixed number of locations.
/// Concurrency: any thread.
/// </remarks>
internal sealed class PlaceCache
{
    private const int Capacity = 16 << 10;

    private readonly Lock _gate = new();
    private readonly SetAssociativeCache<DataId, Held> _places = new(Capacity);

    // Change counters, indexed by the low bits of the data ID.
    private readonly int[] _changes = new int[Capacity];

    public bool TryFind(ReadOnlySpan<byte> key, out PackPlace place)
    {
        if (key.Length == DataId.Size && DataId.Read(key) is var id && _places.Find(id, HashOf(id)) is { } held)
        {
            place = held.Place;
            return true;
        }

        place = default;
        return false;
    }

    /// <summary>
    /// Returns a stamp. Take it before reading a row, and pass it to <see cref="Offer"/> with the result.
    /// </summary>
    public int StampOf(ReadOnlySpan<byte> key) =>
        key.Length == DataId.Size ? Volatile.Read(ref _changes[SlotOf(DataId.Read(key))]) : 0;

    /// <summary>Caches a location, unless its row may have changed since the stamp.</summary>
    public void Offer(ReadOnlySpan<byte> key, PackPlace place, int stamp)
    {
        if (key.Length != DataId.Size)
        {
            return;
        }

        DataId id = DataId.Read(key);
        lock (_gate)
        {
            if (_changes[SlotOf(id)] == stamp)
            {
                // Every location must enter: PackWriter.Stow recognizes a rewritten row by its entry here.
                _places.Put(id, HashOf(id), new Held(place));
            }
        }
    }

    /// <summary>Invalidates the locations of rows whose changes have been stored.</summary>
    public void Forget(IReadOnlyList<IndexChange> changes)
    {
        lock (_gate)
        {
            foreach (IndexChange change in changes)
            {
                if (change.Family == IndexFamily.Shards && change.Key.Length == DataId.Size)
                {
                    DataId id = DataId.Read(change.Key.Span);
                    int slot = SlotOf(id);
                    Volatile.Write(ref _changes[slot], _changes[slot] + 1);
                    _places.Remove(id, HashOf(id));
                }
            }
        }
    }

    // The low bits of an ID are random.
    private static uint HashOf(DataId id) => (uint)(id.Random & uint.MaxValue);

    private static int SlotOf(DataId id) => (int)(HashOf(id) % Capacity);

    private sealed record Held(PackPlace Place);
}
