using Cairn.Drives.Os;

namespace Cairn.Drives.Index.Packs;

/// <summary>Moves large values into packs before their changes are written to RocksDB.</summary>
/// <remarks>
/// Purpose: a shard is many times larger than its key. In a pack it is written only once, and a search in the index
/// steps over small locations instead of values.
/// Invariants: every value that a change points to is durable when <see cref="Stow"/> returns.
/// Concurrency: one drain at a time.
/// Failure: if changes do not reach the index, no row points to their appended values. Those stay in the pack,
/// uncounted, until it is collected. Nothing may be written here after a device failure. If no descriptor is free for a
/// new pack, the values stay in their rows, as small ones do.
/// </remarks>
/// <param name="store">The index's packs.</param>
/// <param name="find">Reads the current row of Shards from RocksDB: a value, a location, or null if there is no
/// row.</param>
/// <param name="packBytes">The size at which a new pack is started.</param>
internal sealed class PackWriter(PackStore store, Func<ReadOnlyMemory<byte>, byte[]?> find, long packBytes)
{
    /// <summary>Values of this many bytes and more go into packs.</summary>
    public const int LeastValue = 1 << 10;

    // The key of a shard is a data ID of 16 bytes.
    private const int MaxHeaderBytes = PackEntry.FixedSize + 16;

    private readonly List<ReadOnlyMemory<byte>> _parts = [];
    private readonly HashSet<Pack> _changed = [];
    private readonly List<Pack> _emptied = [];
    private Pack? _current = store.Last is { } last && last.Length < packBytes ? last : null;
    private long _offset = store.Last?.Length ?? 0;

    public Func<Pack> CreatePack { get; init; } = store.Create;

    /// <summary>
    /// Moves large values into a pack and puts their locations into the changes. It also subtracts values that lose
    /// their row from the live bytes.
    /// </summary>
    /// <param name="changes">The changes of all families, one for each row. The packs' own rows are added to
    /// it.</param>
    /// <param name="mayReplace">
    /// True if the rows may already exist, as after a crash. Otherwise, an old value is subtracted only if its row is
    /// deleted or was read recently, as it is before any rewrite. Most data IDs are new, and searching for each would
    /// cost more than the few bytes that a repair leaves behind.
    /// </param>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public void Stow(List<IndexChange> changes, bool mayReplace)
    {
        bool canPack = true;
        for (int i = 0; i < changes.Count; i++)
        {
            IndexChange change = changes[i];
            if (change.Family != IndexFamily.Shards)
            {
                continue;
            }

            if (change.IsDelete || mayReplace || store.Places.TryFind(change.Key.Span, out _))
            {
                Uncount(change.Key);
            }

            if (change.IsDelete)
            {
                continue;
            }

            // The sweep and the scrub find the rows of files without reading any pack.
            bool isLarge = change.Value.Length >= LeastValue && !RowFormat.NamesFile(change.Value.Span);
            canPack = canPack && (!isLarge || TryEnsurePack());

            // A value that looks like a location cannot stay in its row.
            if ((isLarge && canPack) || PackPlace.TryDecode(change.Value.Span, out _))
            {
                changes[i] = change with { Value = Append(change.Key.Span, change.Value).Encode() };
            }
        }

        Flush();
        AddRows(changes);
    }

    /// <summary>Puts a value into the current pack; durable after <see cref="Flush"/>.</summary>
    public PackPlace Append(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> value)
    {
        Pack pack = EnsurePack();
        byte[] header = PackEntry.EncodeHeader(key, value.Length);
        _parts.Add(header);
        _parts.Add(value);
        PackPlace place = new(pack.Number, _offset + header.Length, value.Length);
        _offset = place.Offset + value.Length;
        pack.Live += value.Length;
        return place;
    }

    /// <summary>Makes the appended values durable.</summary>
    public void Flush()
    {
        if (_current is { } pack && _parts.Count != 0)
        {
            pack.Append(_parts);
            pack.Sync();
            _parts.Clear();
            _changed.Add(pack);
        }
    }

    /// <summary>Adds the rows of the packs that have changed.</summary>
    public void AddRows(List<IndexChange> changes)
    {
        foreach (Pack pack in _changed)
        {
            byte[] key = PackRow.Key(pack.Number);
            changes.Add(pack.IsEmptied
                ? new IndexChange(IndexFamily.Shards, key, default, true)
                : new IndexChange(IndexFamily.Shards, key, PackRow.Encode(key, pack.Length, pack.Live), false));
        }

        _changed.Clear();
    }

    /// <summary>Finds a mostly dead pack that is no longer being appended to.</summary>
    public Pack? FindMostlyDead() => store.Packs.FirstOrDefault(pack => pack.IsMostlyDead && pack != _current);

    /// <summary>Picks the pack with the smallest live share that the plan allows to be collected.</summary>
    /// <remarks>If that is the current pack, the next value begins a new one.</remarks>
    public Pack? PickReclaimable(ReclaimPlan plan)
    {
        Pack? picked = store.Packs
            .Where(pack => IsReclaimable(pack, plan))
            .MinBy(pack => (double)pack.Live / pack.Length);
        if (picked == _current)
        {
            _current = null;
        }

        return picked;
    }

    /// <summary>Whether the key's row points to this location.</summary>
    public bool IsLive(ReadOnlyMemory<byte> key, PackPlace place) =>
        find(key) is { } row && PackPlace.TryDecode(row, out PackPlace found) && found == place;

    /// <summary>Records that the current changes leave no row that points into the pack.</summary>
    public void Empty(Pack pack)
    {
        pack.IsEmptied = true;
        _changed.Add(pack);
        _emptied.Add(pack);
    }

    /// <summary>Call this once the changes are in RocksDB, while readers still find them in the buffer.</summary>
    public void Settle(IReadOnlyList<IndexChange> changes)
    {
        store.Places.Forget(changes);
        foreach (Pack pack in _emptied)
        {
            store.NoteEmptied(pack);
        }

        _emptied.Clear();
    }

    private Pack EnsurePack()
    {
        if (_current is null || (_offset >= packBytes && _parts.Count == 0))
        {
            _current = CreatePack();
            _offset = 0;
        }

        return _current;
    }

    private bool TryEnsurePack()
    {
        try
        {
            EnsurePack();
            return true;
        }
        catch (DriveIoException e) when (e.IsOutOfResources)
        {
            return false;
        }
    }

    private bool IsReclaimable(Pack pack, ReclaimPlan plan)
    {
        // Headers count as dead bytes but are copied with their values. Without this allowance, a pack of small live
        // values would be rewritten forever.
        long headerBytes = Math.Min(pack.Live / LeastValue * MaxHeaderBytes, pack.Dead);
        long deadBytes = pack.Dead - headerBytes;
        return pack is { IsEmptied: false, IsDamaged: false }
            && plan.IsWorthRewriting(deadBytes, pack == _current ? packBytes : pack.Length)
            && pack.Live + headerBytes <= plan.SpareBytes;
    }

    private void Uncount(ReadOnlyMemory<byte> key)
    {
        if (find(key) is { } row && PackPlace.TryDecode(row, out PackPlace place) && store.Find(place.Pack) is { } pack)
        {
            pack.Live -= place.Length;
            _changed.Add(pack);
        }
    }
}
