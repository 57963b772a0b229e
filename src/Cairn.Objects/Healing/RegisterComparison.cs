using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>Compares the rows that the sources and the target of a rebuild list for one register.</summary>
/// <remarks>
/// A slot needs a visit unless the target has committed the highest ballot that a source shows, or a higher one.
/// Healing commits a value only after it has read the shards back. An entry from before the recovery does not prove
/// that its shards still exist, so it is visited too.
/// </remarks>
internal sealed class RegisterComparison(StoreEngine engine)
{
    // The fixed costs of a value and of a file lie between those of an SSD and those of a hard disk.
    private const long ValueCost = 32 << 10;
    private const long FileCost = 512 << 10;

    private Dictionary<VersionId, Ballot> _held = [];
    private Dictionary<VersionId, RebuildSlot> _wanted = [];
    private bool _isInherited;

    /// <summary>Adds a row of the target. Add these before the rows of the sources.</summary>
    /// <param name="key">The register.</param>
    /// <param name="row">The row.</param>
    /// <param name="inherited">The shards of entries that were born up to this ballot have yet to be opened.</param>
    public void AddTarget(RegisterKey key, ListRow row, Ballot? inherited)
    {
        foreach (RegisterEntry entry in row.Entries)
        {
            bool isInherited = entry.Data.Count > 0 && entry.Birth <= inherited;
            _isInherited |= isInherited;
            if (entry.IsCommitted && _held.TryAdd(entry.Slot, entry.Ballot) && isInherited)
            {
                Want(entry, EstimateCost(key, entry, isCopied: false));
            }
        }
    }

    public void AddSource(RegisterKey key, ListRow row)
    {
        foreach (RegisterEntry entry in row.Entries)
        {
            if (_held.TryGetValue(entry.Slot, out Ballot held) && held >= entry.Ballot)
            {
                continue;
            }

            if (!_wanted.TryGetValue(entry.Slot, out RebuildSlot known) || entry.Ballot > known.Ballot)
            {
                Want(entry, EstimateCost(key, entry, isCopied: true));
            }
        }
    }

    /// <summary>Returns the register's work, or null if it has none, and begins the next register.</summary>
    public RebuildItem? Take(RegisterKey key)
    {
        RebuildItem? item = _wanted.Count == 0
            ? null
            : new RebuildItem(key, [.. _wanted.Values.OrderBy(slot => slot.Ballot)], _isInherited);
        _held = Reset(_held);
        _wanted = Reset(_wanted);
        _isInherited = false;
        return item;
    }

    // Clearing takes as long as the dictionary was ever large, which all later registers would pay for.
    private static Dictionary<VersionId, T> Reset<T>(Dictionary<VersionId, T> slots)
    {
        if (slots.Count > 16)
        {
            return [];
        }

        slots.Clear();
        return slots;
    }

    private void Want(RegisterEntry entry, long cost) => _wanted[entry.Slot] =
        new RebuildSlot(entry.Slot, entry.Ballot, entry.Data is [var data, ..] ? data : default, cost);

    private long EstimateCost(RegisterKey key, RegisterEntry entry, bool isCopied)
    {
        long cost = ValueCost;
        foreach (DataPiece piece in engine.PiecesOf(key, entry.Body, entry.Data))
        {
            long length = new StripeGeometry(piece.Size, piece.Code.DataShards).ShardLength;
            cost += (isCopied ? length : 0) + (length > engine.Options.InlineShardLimit ? FileCost : 0);
        }

        return cost;
    }
}
