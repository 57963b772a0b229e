using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>The entry with the highest ballot that the listings show for a slot.</summary>
/// <param name="Slot">The slot.</param>
/// <param name="Ballot">The entry's ballot.</param>
/// <param name="Data">The entry's first data ID, or the default value.</param>
/// <param name="Cost">The estimated work, as the bytes that a drive could transfer in that time.</param>
internal readonly record struct RebuildSlot(VersionId Slot, Ballot Ballot, DataId Data, long Cost);
