using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

/// <summary>Finds the name that a table has now, given its ID. It also works on a node that serves no tables.</summary>
/// <remarks>
/// Invariant: every call reads the table's root, so it sees every rename that has been acknowledged.
/// Concurrency: any caller.
/// </remarks>
public sealed class PresentNames(TableEnvironment parts)
{
    private const long CacheBytes = 1 << 20;
    private const int EntryBytes = 1 << 10;

    private readonly LruCache<Known> _known = new(parts.Memory.ScaleCache(CacheBytes));

    /// <returns>The last name if the table has been dropped, and null if it has not been committed yet.</returns>
    public async Task<TableName?> FindAsync(string id, CancellationToken cancellationToken)
    {
        if (await parts.Store.ReadAsync(StoreKeys.Roots + id, cancellationToken) is not { } root)
        {
            return null;
        }

        if (_known.Find(id) is { } known && known.ETag == root.ETag)
        {
            return known.Name;
        }

        // A lasting instance would cache the whole metadata of each table a second time.
        TableState? state = await new TableRoots(parts).FollowAsync(id, root, cancellationToken);
        return state is null ? null : _known.Put(id, new Known(state.ETag, state.Name), EntryBytes).Name;
    }

    private sealed record Known(string ETag, TableName Name);
}
