using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;

namespace Cairn.Objects.Healing;

/// <summary>Orders the committed values of a slot after a restore, when a quorum may have missed one of them.</summary>
/// <remarks>
/// Rule: the higher ballot wins, unless it only repeats or amends an older value, or clears away a leftover, on the word
/// of a quorum that lacked the other value. Without a restore, this exception never applies.
/// See: docs/design/restored-drives.md.
/// </remarks>
internal static class ValueOrder
{
    /// <summary>Whether the entry is committed, and replaces the known one.</summary>
    public static bool IsNewer(RegisterEntry entry, RegisterEntry? known) =>
        entry.IsCommitted
        && (known is null
            || (!new ValueGroup(known).IsSameValue(entry) && (entry.Ballot > known.Ballot ? !Hides(entry, known) : Hides(known, entry))));

    /// <summary>Whether an entry has the higher ballot only because its quorum missed the other one.</summary>
    public static bool Hides(RegisterEntry higher, RegisterEntry lower)
    {
        bool wasMissed = higher.Passes(lower.Ballot);
        bool isYounger = lower.Birth > higher.Birth;

        // A revert restores an older birth on purpose, but its quorum has seen the value that it replaces.
        return lower is { IsCommitted: true, IsRemoved: false } && (higher.IsRemoved ? wasMissed || isYounger : wasMissed && isYounger);
    }
}
