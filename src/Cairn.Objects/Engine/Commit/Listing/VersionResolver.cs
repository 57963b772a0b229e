using System.Runtime.InteropServices;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit.Listing;

/// <summary>Determines all live versions of the merge's current register, newest first.</summary>
/// <remarks>
/// Drives list the entries of a register by birth, and may truncate the list. The resolver therefore works in windows,
/// from the newest down. A window is a range of births that all participating drives show completely. Within a window,
/// the entry with the highest ballot wins its slot if it is committed. Otherwise the resolver reads the slot.
/// Only the null version can get a new birth, which can even be earlier than the old one if another store created the
/// version. A drive that missed that write shows the old birth, possibly in another window or on another page. The
/// resolver therefore reads the null version unless one window covers the whole register, and returns it only once.
/// </remarks>
internal sealed class VersionResolver(RegisterReader reader, RegisterMerge merge)
{
    private readonly Dictionary<VersionId, RegisterEntry> _winners = [];
    private readonly Dictionary<VersionId, int> _holders = [];
    private bool _isNullKnown;
    private RegisterValue? _nullVersion;

    /// <param name="room">The maximum number of versions to return.</param>
    /// <param name="cancellationToken">Cancels the call. The merge cannot be used afterward.</param>
    /// <returns>
    /// The register's row, which has no values if there is no live version, or ReadQuorumLost. If the row is truncated,
    /// the merge stays at the register. Otherwise the merge has advanced past it.
    /// </returns>
    public async ValueTask<ObjectResult<RegisterRow>> ResolveAsync(int room, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> name = merge.Name;
        RegisterKey key = merge.Key;
        List<RegisterValue> values = [];
        _isNullKnown = false;
        _nullVersion = null;
        while (true)
        {
            Ballot floor = CollectWindow();
            ObjectError error = await AddWindowAsync(key, floor, values, cancellationToken);
            if (error != ObjectError.None)
            {
                return error;
            }

            bool isWhole = floor == Ballot.Zero;
            if (values.Count > room || (values.Count == room && !isWhole))
            {
                return new RegisterRow(name, values.GetRange(0, room), IsCut: true);
            }

            if (isWhole)
            {
                merge.Pass();
                return new RegisterRow(name, values, IsCut: false);
            }

            merge.PassVersions(floor);
            if (merge.IsStarved && !await merge.FillAsync(room - values.Count, cancellationToken))
            {
                return ObjectError.ReadQuorumLost;
            }

            if (!merge.MoveNext() || !merge.Name.Span.SequenceEqual(name.Span))
            {
                return new RegisterRow(name, values, IsCut: false);
            }
        }
    }

    /// <summary>Finds the highest entry of each slot in the next window.</summary>
    /// <returns>The lowest birth of the window.</returns>
    private Ballot CollectWindow()
    {
        Ballot floor = Ballot.Zero;
        foreach (DriveStream stream in merge.Holders)
        {
            ListRow row = stream.Current!;
            if (row.IsCut && row.Entries[^1].Birth > floor)
            {
                floor = row.Entries[^1].Birth;
            }
        }

        _winners.Clear();
        _holders.Clear();
        foreach (DriveStream stream in merge.Holders)
        {
            VersionId? last = null;
            foreach (RegisterEntry entry in stream.Current!.Entries)
            {
                if (entry.Birth < floor || (merge.OlderThan is { } bound && entry.Birth >= bound))
                {
                    continue;
                }

                // The entries of one version are adjacent, except for those of the null version.
                ref int holders = ref CollectionsMarshal.GetValueRefOrAddDefault(_holders, entry.Slot, out _);
                holders += entry.Slot == last ? 0 : 1;
                last = entry.Slot;
                ref RegisterEntry? winner = ref CollectionsMarshal.GetValueRefOrAddDefault(_winners, entry.Slot, out _);
                if (winner is null
                    || entry.Ballot > winner.Ballot
                    || (entry.Ballot == winner.Ballot && entry.IsCommitted))
                {
                    winner = entry;
                }
            }
        }

        return floor;
    }

    private bool IsBacked(RegisterEntry entry) =>
        (!entry.Slot.IsNull && _holders[entry.Slot] == merge.Streams.Count) || merge.IsBacked(entry.Slot, entry.Ballot);

    private async ValueTask<ObjectError> AddWindowAsync(
        RegisterKey key, Ballot floor, List<RegisterValue> values, CancellationToken cancellationToken)
    {
        int before = values.Count;
        foreach ((VersionId slot, RegisterEntry entry) in _winners)
        {
            if (slot.IsNull && _isNullKnown)
            {
                continue;
            }

            bool isSeenWhole = !slot.IsNull || (merge.OlderThan is null && floor == Ballot.Zero);
            RegisterValue? value = entry.IsRemoved ? null : RegisterValue.Of(entry);
            if (!entry.IsCommitted || !isSeenWhole || (value is not null && !IsBacked(entry)))
            {
                ObjectResult<ResolvedRegister> read = await reader.ReadAsync(
                    key, slot, withInline: false, cancellationToken);
                if (!read.IsOk)
                {
                    return read.Error;
                }

                value = read.Value.Slot;
            }

            if (slot.IsNull)
            {
                _isNullKnown = true;
                _nullVersion = value;
            }
            else if (value is not null)
            {
                values.Add(value);
            }
        }

        if (_nullVersion is { } known
            && known.Birth >= floor
            && (merge.OlderThan is not { } bound || known.Birth < bound))
        {
            values.Add(known);
        }

        values.Sort(
            before, values.Count - before, Comparer<RegisterValue>.Create(static (left, right) => right.Birth.CompareTo(left.Birth)));
        return ObjectError.None;
    }
}
