using Cairn.Primitives;
using Cairn.Tables.Catalog;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Maintenance;

/// <summary>Deletes everything of a dropped table.</summary>
/// <remarks>The newest metadata goes last. It says that the table is purged, so a restore never brings back a part of it.</remarks>
internal static class TableRemoval
{
    /// <returns>The number of Parquet files that were deleted.</returns>
    public static async Task<int> RunAsync(ITableStore store, TableState table, CancellationToken cancellationToken)
    {
        Check.Invariant(table.IsPurged);
        string[] keys =
        [
            .. (await store.ListAllAsync(StoreKeys.LogOf(table.Id), cancellationToken)).Select(item => item.Key),
            .. (await store.ListAllAsync(StoreKeys.KeysOf(table.Id), cancellationToken)).Select(item => item.Key),
            .. (await TableFiles.ListOwnedAsync(store, table, cancellationToken)).Select(item => item.Key),
        ];
        if (!await store.DeleteUnlessRestoredAsync(table, keys.Where(key => key != table.Root.Metadata), cancellationToken)
            || !await store.DeleteUnlessRestoredAsync(table, [StoreKeys.Roots + table.Id], cancellationToken))
        {
            return 0;
        }

        await store.DeleteAsync(table.Root.Metadata, cancellationToken);
        return keys.Count(key => key.EndsWith(".parquet", StringComparison.Ordinal));
    }
}
