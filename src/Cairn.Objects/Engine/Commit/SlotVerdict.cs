using Cairn.Drives.Registers;

namespace Cairn.Objects.Engine.Commit;

/// <summary>The conclusion about one slot from the drives' responses.</summary>
/// <param name="Certainty">How certain the winner is.</param>
/// <param name="Winner">The winning value, or null if the slot is empty.</param>
/// <param name="HasLeftovers">There are values above the winner that were never chosen and can be cleared away.</param>
/// <param name="Chosen">
/// The winner's entry with the highest ballot under which it was certainly chosen. If a coordinator has begun to settle
/// the winner again, some drives also hold it under a higher ballot. That ballot proves nothing, because a value
/// between the two ballots may still win.
/// </param>
internal readonly record struct SlotVerdict(
    SlotCertainty Certainty, ValueGroup? Winner, bool HasLeftovers, RegisterEntry? Chosen = null);
