using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Salvage;

/// <summary>The readable entries that one drive holds for one register.</summary>
/// <remarks>
/// A key can have millions of versions, so only their births stay in memory. Concurrency: one caller.
/// </remarks>
public sealed class RegisterCopy
{
    private readonly IndexScan _scan;
    private readonly RegisterKey _key;
    private readonly List<RegisterEntry> _entries = [];
    private readonly HashSet<Ballot> _olderBirths = [];

    private RegisterCopy(IndexScan scan, RegisterKey key)
    {
        _scan = scan;
        _key = key;
    }

    /// <summary>
    /// Whether all rows were readable. Otherwise, the absence of an entry proves nothing, and an entry may be outdated.
    /// </summary>
    public bool IsIntact { get; private set; } = true;

    /// <summary>The slots that have entries. A slot may occur more than once.</summary>
    public IEnumerable<VersionId> Slots =>
        _entries.Select(entry => entry.Slot).Concat(_olderBirths.Select(birth => new VersionId(birth)));

    public ValueTask<IReadOnlyList<RegisterEntry>> ReadSlotAsync(VersionId slot)
    {
        List<RegisterEntry> entries = _entries.FindAll(entry => entry.Slot == slot);
        if (_olderBirths.Contains(slot.Birth) && FindOlder(slot.Birth) is { } older)
        {
            entries.Add(older.ToRegisterEntry());
        }

        return new(entries);
    }

    internal static RegisterCopy Read(IndexScan scan, RegisterKey key)
    {
        RegisterCopy copy = new(scan, key);
        try
        {
            ScannedRow row = scan.Find(IndexFamily.Heads, key.Encoded.Span);
            RegisterHead head = row.Value is null ? RegisterHead.Empty : RegisterHead.Decode(row.Key, row.Value);
            copy._entries.AddRange(head.ToRegisterEntries());
            copy.IsIntact = row.Doubt == RowDoubt.None && !head.IsDamaged;
            if (head is not { VersionCount: 0, IsEmpty: false } || !copy.IsIntact)
            {
                long count = copy.ListOlder();
                copy.IsIntact &= count == head.VersionCount;
            }
        }
        catch (DriveIoException)
        {
            copy.IsIntact = false;
        }

        return copy;
    }

    /// <returns>The number of readable rows.</returns>
    private long ListOlder()
    {
        long count = 0;
        byte[] register = _key.Encoded.ToArray();
        foreach (ScannedRow row in _scan.Read(IndexFamily.Versions, register, VersionRow.UpperBound(register)))
        {
            if (!VersionRow.IsOf(row.Key, register))
            {
                continue;
            }

            count++;
            IsIntact &= row.Doubt == RowDoubt.None;
            StoredEntry entry = VersionRow.Decode(row.Key, row.Value);
            if (entry.Slot.IsNull)
            {
                _entries.Add(entry.ToRegisterEntry());
            }
            else
            {
                _olderBirths.Add(entry.Birth);
            }
        }

        return count;
    }

    private StoredEntry? FindOlder(Ballot birth)
    {
        try
        {
            ScannedRow row = _scan.Find(IndexFamily.Versions, VersionRow.Key(_key, birth));
            IsIntact &= row.Value is not null;
            return row.Value is null ? null : VersionRow.Decode(row.Key, row.Value);
        }
        catch (DriveIoException)
        {
            IsIntact = false;
            return null;
        }
    }
}
