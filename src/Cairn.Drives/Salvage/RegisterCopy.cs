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
    private readonly IDriveIndex _index;
    private readonly RegisterKey _key;
    private readonly List<RegisterEntry> _entries = [];
    private readonly HashSet<Ballot> _olderBirths = [];

    private RegisterCopy(IDriveIndex index, RegisterKey key)
    {
        _index = index;
        _key = key;
    }

    /// <summary>Whether all rows were readable. Otherwise, the absence of an entry proves nothing.</summary>
    public bool IsIntact { get; private set; } = true;

    /// <summary>The slots that have entries. A slot may occur more than once.</summary>
    public IEnumerable<VersionId> Slots =>
        _entries.Select(entry => entry.Slot).Concat(_olderBirths.Select(birth => new VersionId(birth)));

    public async ValueTask<IReadOnlyList<RegisterEntry>> ReadSlotAsync(VersionId slot)
    {
        List<RegisterEntry> entries = _entries.FindAll(entry => entry.Slot == slot);
        if (_olderBirths.Contains(slot.Birth) && await FindOlderAsync(slot.Birth) is { } older)
        {
            entries.Add(older.ToRegisterEntry());
        }

        return entries;
    }

    internal static async ValueTask<RegisterCopy> ReadAsync(IDriveIndex index, RegisterKey key)
    {
        RegisterCopy copy = new(index, key);
        RegisterHead head = await copy.ReadHeadAsync();
        copy._entries.AddRange(head.ToRegisterEntries());
        if (head is not { VersionCount: 0, IsDamaged: false, IsEmpty: false })
        {
            long count = await copy.ListOlderAsync();
            copy.IsIntact &= count == head.VersionCount && !head.IsDamaged;
        }

        return copy;
    }

    private async ValueTask<RegisterHead> ReadHeadAsync()
    {
        try
        {
            byte[]? row = await _index.GetAsync(IndexFamily.Heads, _key.Encoded);
            return row is null ? RegisterHead.Empty : RegisterHead.Decode(_key.Encoded.Span, row);
        }
        catch (DriveIoException)
        {
            return new RegisterHead { IsDamaged = true };
        }
    }

    /// <returns>The number of readable rows.</returns>
    private async ValueTask<long> ListOlderAsync()
    {
        long count = 0;
        IndexRange range = new(IndexFamily.Versions, _key.Encoded, VersionRow.UpperBound(_key.Encoded.Span));
        foreach (byte[] row in new TolerantScan(_index, range, _ => IsIntact = false).ListKeys())
        {
            if (await FindOlderAsync(VersionRow.BirthOf(row)) is not { } entry)
            {
                continue;
            }

            count++;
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

    private async ValueTask<StoredEntry?> FindOlderAsync(Ballot birth)
    {
        try
        {
            byte[] key = VersionRow.Key(_key, birth);
            return await _index.GetAsync(IndexFamily.Versions, key) is { } row ? VersionRow.Decode(key, row) : null;
        }
        catch (DriveIoException)
        {
            IsIntact = false;
            return null;
        }
    }
}
