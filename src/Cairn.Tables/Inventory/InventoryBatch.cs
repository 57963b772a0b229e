namespace Cairn.Tables.Inventory;

/// <summary>The rows and the progress that one commit adds to a bucket's tables.</summary>
/// <param name="stored">The root that the commit replaces.</param>
public sealed class InventoryBatch(InventoryRoot stored)
{
    public InventoryRoot Stored { get; } = stored;

    /// <summary>The new root, without the rows of this batch.</summary>
    public InventoryRoot Next { get; set; } = stored;

    /// <summary>The position in the change log that the batch reaches. By itself, it is no reason to commit.</summary>
    public long Position { get; set; }

    /// <summary>Flushes are too far behind, so the batch should get no rows.</summary>
    public bool IsBlocked => MergePlan.IsBacklogFull(Next);

    internal Dictionary<(string? Key, string Slot), InventoryRow> Versions { get; } = [];

    internal List<InventoryRow> Records { get; } = [];

    /// <summary>Sets the inventory's row for a version. The row must have been read from the store after the root.</summary>
    public void SetVersion(InventoryRow row)
    {
        if (Next.InventoryId is not null)
        {
            Versions[(row.Key, row.Slot)] = row;
        }
    }

    public void AddRecord(InventoryRow row) => Records.Add(row);
}
