using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

/// <summary>Deletes what one state of a table does not need, although a restore of the bucket may bring back one that does.</summary>
/// <remarks>A store has no conditional delete, so one batch can still follow the restore of the root. The restore puts it back.</remarks>
internal static class GuardedDeletes
{
    private const int DeletesPerCheck = 200;

    /// <returns>False if it has stopped because the root is gone, or no longer descends from the state.</returns>
    public static async Task<bool> DeleteUnlessRestoredAsync(
        this ITableStore store, TableState state, IEnumerable<string> keys, CancellationToken cancellationToken)
    {
        string rootKey = StoreKeys.Roots + state.Id;
        foreach (string[] some in keys.Chunk(DeletesPerCheck))
        {
            if (await store.ReadAsync(rootKey, cancellationToken) is not { } root
                || TableRoot.Decode(root.Content, rootKey).Includes(state.Root) == false)
            {
                return false;
            }

            await store.DeleteAllAsync(some, cancellationToken);
        }

        return true;
    }
}
