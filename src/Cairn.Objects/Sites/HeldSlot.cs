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
}
