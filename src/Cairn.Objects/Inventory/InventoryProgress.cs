namespace Cairn.Objects.Inventory;

/// <param name="Position">The tables reflect the change log up to this position.</param>
/// <param name="IsComplete">The inventory table has been backfilled.</param>
public sealed record InventoryProgress(long Position, bool IsComplete);
