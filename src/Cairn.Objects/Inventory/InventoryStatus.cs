using Cairn.Primitives.Inventory;

namespace Cairn.Objects.Inventory;

/// <param name="Model">The configuration.</param>
/// <param name="Progress">Null until the tables have been created.</param>
/// <param name="Lag">The age of the next change that waits in the change log; zero if none waits.</param>
/// <param name="Error">Why the feed is failing; null while it works.</param>
public sealed record InventoryStatus(InventoryModel Model, InventoryProgress? Progress, TimeSpan Lag, string? Error);
