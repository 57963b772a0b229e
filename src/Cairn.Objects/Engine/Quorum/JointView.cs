using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Combines the views that the two drives of a joint position have of a register.</summary>
/// <remarks>
/// Purpose: a value on either drive may have been chosen in an epoch in which that drive had the position alone, so the
/// view shows what either drive holds. To vote for a value now, both drives must hold it. IsHalfHeld identifies the
/// entries that only one of them holds.
/// Invariants: those of RegisterView. Each drive has a newest committed live entry, and the view is complete down to
/// the younger of the two.
/// </remarks>
internal sealed record JointView : RegisterView
{
    private readonly HashSet<(VersionId Slot, Ballot Ballot)> _half;

    private readonly RegisterView _leaving;
    private readonly RegisterView _arriving;

    private JointView(RegisterView view, HashSet<(VersionId, Ballot)> half, RegisterView leaving, RegisterView arriving)
        : base(view)
    {
        _half = half;
        _leaving = leaving;
        _arriving = arriving;
    }

    public override bool MayHaveForgotten(VersionId slot, Ballot ballot) =>
        _leaving.MayHaveForgotten(slot, ballot) || _arriving.MayHaveForgotten(slot, ballot);

    public override bool IsStillTrueIn(RegisterView later) => later is JointView joint
        && _leaving.IsStillTrueIn(joint._leaving)
        && _arriving.IsStillTrueIn(joint._arriving);

    /// <summary>Only one of the two drives holds the entry under its ballot.</summary>
    public bool IsHalfHeld(RegisterEntry entry) => _half.Contains((entry.Slot, entry.Ballot));

    public static JointView Of(RegisterView leaving, RegisterView arriving, VersionId? slot)
    {
        List<RegisterEntry> entries = Merge(leaving.Entries, arriving.Entries);
        HashSet<(VersionId, Ballot)> half = [.. entries
            .Where(entry => !Holds(leaving, entry) || !Holds(arriving, entry))
            .Select(entry => (entry.Slot, entry.Ballot))];
        RegisterEntry? shown = FirstLive(entries, slot);
        RegisterView? source = IsInlineOf(leaving, shown, slot) ? leaving : IsInlineOf(arriving, shown, slot) ? arriving : null;
        RegisterView view = new(
            leaving.IsVoting && arriving.IsVoting,
            leaving.Promised < arriving.Promised ? leaving.Promised : arriving.Promised,
            entries,
            source?.Inline ?? default,
            source is not null)
        {
            Floor = leaving.Floor > arriving.Floor ? leaving.Floor : arriving.Floor,
        };
        return new JointView(view, half, leaving, arriving);
    }

    /// <summary>Returns the union of two lists of entries, in the order of a view.</summary>
    public static List<RegisterEntry> Merge(IReadOnlyList<RegisterEntry> left, IReadOnlyList<RegisterEntry> right)
    {
        List<RegisterEntry> merged = [.. left];
        foreach (RegisterEntry entry in right)
        {
            int known = merged.FindIndex(held => held.Slot == entry.Slot && held.Ballot == entry.Ballot);
            if (known < 0)
            {
                merged.Add(entry);
            }
            else if (entry.IsCommitted || entry.SpareShards < merged[known].SpareShards)
            {
                merged[known] = entry;
            }
        }

        merged.Sort(static (first, second) =>
            (second.Birth, second.Ballot).CompareTo((first.Birth, first.Ballot)));
        return merged;
    }

    private static bool Holds(RegisterView view, RegisterEntry entry)
    {
        foreach (RegisterEntry held in view.Entries)
        {
            if (held.Slot == entry.Slot && held.Ballot == entry.Ballot)
            {
                return entry.IsCommitted || held.SpareShards == entry.SpareShards;
            }
        }

        return false;
    }

    // A drive sends the shard of the version that it considers current, which may not be current in the combined view.
    private static bool IsInlineOf(RegisterView view, RegisterEntry? shown, VersionId? slot) =>
        view.HasInline
        && shown is { Data.Count: > 0 }
        && FirstLive(view.Entries, slot) is { Data.Count: > 0 } own
        && own.Data[0] == shown.Data[0]
        && own.ShardIndex == shown.ShardIndex;

    private static RegisterEntry? FirstLive(IReadOnlyList<RegisterEntry> entries, VersionId? slot)
    {
        foreach (RegisterEntry entry in entries)
        {
            if (!entry.IsRemoved && (slot is null || entry.Slot == slot))
            {
                return entry;
            }
        }

        return null;
    }
}
