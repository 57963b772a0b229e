using Cairn.Primitives.Ids;

namespace Cairn.Objects.Rebalance;

/// <summary>What the scanned drives of a partition hold in one slot of a register.</summary>
/// <param name="Slot">The slot.</param>
/// <param name="Ballot">The highest ballot of its entries.</param>
/// <param name="IsRemoved">The entry with that ballot is a tombstone.</param>
/// <param name="IsOutdated">An entry has data of an old erasure code.</param>
/// <param name="IsEverywhere">Every position has committed the entry with that ballot.</param>
internal readonly record struct ScannedSlot(
    VersionId Slot, Ballot Ballot, bool IsRemoved, bool IsOutdated, bool IsEverywhere);
