using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Inventory;
using Cairn.Tables.Log;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Queries;

/// <summary>A query whose names have been authorized and looked up.</summary>
/// <param name="Statement">Its table references are real tables, including those that it reads through views.</param>
/// <param name="Tables">The state of the table for each of those references.</param>
/// <param name="Reads">All tables and views that the result contains information about.</param>
internal sealed record ResolvedQuery(Statement Statement, IReadOnlyList<TableView> Tables, IReadOnlyList<TableName> Reads)
{
    public IReadOnlyList<ObjectScan> Objects { get; init; } = [];

    public IReadOnlyList<BucketReads> BucketReads { get; init; } = [];

    public InventoryPlan Inventories { get; init; } = new();

    /// <summary>Receives the warnings about the data that the query reads.</summary>
    public Action<string> Warn { get; init; } = static _ => { };

    /// <summary>The query reads information_schema, objects or an inventory, so its result is never cached.</summary>
    public bool DependsOnCaller { get; init; }
}
