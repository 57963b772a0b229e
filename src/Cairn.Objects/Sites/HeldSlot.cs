using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>What this site holds of one version.</summary>
/// <param name="Shown">The value in the object's register; null: none.</param>
/// <param name="Hidden">The writes beside it, from the conflict log.</param>
/// <param name="Removal">What is remembered as removed.</param>
/// <param name="State">What follows from the three.</param>
internal sealed record HeldSlot(HeldWrite? Shown, IReadOnlyList<HeldWrite> Hidden, SlotState Removal, SlotState State)
{
    /// <summary>The register shows a write that was removed: whoever removed it did not get to the end.</summary>
    public bool IsUnfinished => Shown is not null && State.Find(Shown.Value.Birth) is null;

    /// <summary>Returns what the site would hold if it had never seen one of the hidden writes.</summary>
    public HeldSlot WithoutHidden(Ballot birth) => !Hidden.Any(held => held.Value.Birth == birth) ? this : this with
    {
        Hidden = [.. Hidden.Where(held => held.Value.Birth != birth)],
        State = State.Without(birth),
    };

    /// <summary>Returns the state to merge with another. It ranks the tags of this site's import if another import has others.</summary>
    public SlotState RankImport(ulong own, SlotState other)
    {
        if (Shown is not { Record.Fields.Origin: not null } import || import.Write.Id.Site != own || other.HasOnlyLocks
            || other.Find(import.Value.Birth) is not { } copy || copy.Tags.SequenceEqual(import.Write.Tags))
        {
            return State;
        }

        Amendments ranked = import.Write.Amended.RankFirstTags(copy.Amended, RecordDates.FindLateWrite(import.Value) ?? import.Written);
        return State with
        {
            Writes = [.. State.Writes.Select(write => write.Id.Birth == copy.Id.Birth ? write with { Amended = ranked } : write)],
        };
    }
}
