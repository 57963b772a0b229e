using Cairn.Primitives.Scheduling;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Nodes;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

/// <summary>Reads tables by their ids, and commits changes to them.</summary>
/// <remarks>
/// A commit: (1) read the root and its metadata; (2) let the caller check that state and write its files; (3) write the new
/// metadata under a new name; (4) replace the root if it is unchanged; (5) otherwise read it, since an earlier try of the same put
/// may have won, and begin again if not.
/// Concurrency: commits of one node take turns; those of different nodes race, and line up if one keeps losing.
/// Failure: nothing is deleted while the outcome of a commit is unknown.
/// </remarks>
internal class TableRoots(TableEnvironment parts)
{
    public const long OutlineCacheBytes = 32 << 20;

    // Holds some thirty tables with a full history. Folds visit all tables in turn, so they fill any size and gain nothing from it.
    private const long StateCacheBytes = 16 << 20;
    private const int CommitTries = 20;
    private const int UnqueuedTries = 3;
    private const int LockCacheBytes = 1 << 20;
    private const int LastCommitBytes = 256 << 10;

    // Only a node that commits more often than this can starve others, so only such a node looks for their tickets.
    private static readonly TimeSpan BusyInterval = TimeSpan.FromSeconds(1);

    // A commit takes a fraction of this time. A longer wait would be for a node that has crashed.
    private static readonly TimeSpan MaxQueueWait = TimeSpan.FromSeconds(2);

    private readonly LruCache<TableState> _states = new(parts.Memory.ScaleCache(StateCacheBytes));
    private readonly LruCache<TableOutline> _outlines = new(parts.Memory.ScaleCache(OutlineCacheBytes));
    private readonly LruCache<Tuple<long>> _lastCommits = new(LastCommitBytes);

    // Each table has its own lock, because a commit may run a query. Evicting a lock only lets two commits race.
    private readonly LruCache<AsyncLock> _locks = new(LockCacheBytes);

    /// <summary>Compares the clock of this node with the store's. It is null where tables are only read.</summary>
    public NodeRegistry? Nodes { get; init; }

    /// <summary>The outline that this node saw last, however old it is.</summary>
    public TableOutline? FindCached(string id) => _outlines.Find(id);

    /// <summary>Null: there is no such root.</summary>
    public virtual async Task<TableState?> ReadAsync(string id, CancellationToken cancellationToken) =>
        await FollowAsync(id, await parts.Store.ReadAsync(StoreKeys.Roots + id, cancellationToken), cancellationToken);

    /// <summary>Reads the metadata only if the root has changed. Null: there is no such root.</summary>
    public virtual async Task<TableOutline?> ReadOutlineAsync(string id, CancellationToken cancellationToken)
    {
        StoredObject? root = await parts.Store.ReadAsync(StoreKeys.Roots + id, cancellationToken);
        return _outlines.Find(id) is { } known && known.ETag == root?.ETag ? known
            : await FollowAsync(id, root, cancellationToken) is { } state ? Remember(state).Outline
            : null;
    }

    /// <summary>Reads the metadata that a root names; null if the file is missing.</summary>
    public async Task<TableState?> ReadStateAsync(string id, TableRoot root, string etag, CancellationToken cancellationToken)
    {
        StoredObject? stored = await parts.Store.ReadAsync(root.Metadata, cancellationToken);
        try
        {
            return stored is null ? null : new TableState(id, root, etag, new TableMetadata(stored.Content));
        }
        catch (Exception failure) when (JsonText.IsMalformed(failure))
        {
            throw new TableException(TableError.Damaged, $"The metadata file {root.Metadata} cannot be read: {failure.Message}", failure);
        }
    }

    /// <summary>Reads the state that a root names, which the caller has already read.</summary>
    public async Task<TableState?> FollowAsync(string id, StoredObject? stored, CancellationToken cancellationToken)
    {
        for (string? missing = null; stored is not null; stored = await parts.Store.ReadAsync(StoreKeys.Roots + id, cancellationToken))
        {
            if (_states.Find(id) is { } known && known.ETag == stored.ETag)
            {
                return known;
            }

            TableRoot root = TableRoot.Decode(stored.Content, StoreKeys.Roots + id);
            if (await ReadStateAsync(id, root, stored.ETag, cancellationToken) is { } state)
            {
                return Remember(state);
            }

            // Later commits may have removed the file; then the root names another one by now.
            missing = missing != root.Metadata
                ? root.Metadata
                : throw new TableException(TableError.Damaged, $"The metadata file {missing} is missing. Restore it from a copy.");
        }

        _states.Remove(id);
        _outlines.Remove(id);
        return null;
    }

    public MetadataEdit Begin(string id) =>
        new(id, AddressOf(StoreKeys.FolderOf(id).TrimEnd('/')), parts.Time.GetUtcNow());

    public MetadataEdit Edit(TableState state) => new(state.Metadata, parts.Time, Nodes is { MayBeBehind: true });

    public string AddressOf(string key) => $"s3://{parts.Store.Bucket}/{key}";

    /// <summary>Commits the first version of a table.</summary>
    public async Task<TableState> CreateAsync(string id, MetadataEdit edit, CancellationToken cancellationToken) =>
        await TryCommitAsync(id, null, edit, cancellationToken)
        ?? throw new TableException(TableError.Conflict, "A table with this ID already exists.");

    /// <summary>Commits what the change makes of the newest state. It is called again after each lost race.</summary>
    /// <returns>The new state; null if the change returned null.</returns>
    public virtual async Task<TableState?> CommitAsync(
        string id, Func<TableState, Task<MetadataEdit?>> change, CancellationToken cancellationToken)
    {
        using AsyncLock.Holder turn = await _locks.GetOrAdd(id, () => new()).AcquireAsync(cancellationToken);
        await using TicketQueue queue = new(parts, $"commits/{id}");
        bool isBusy = _lastCommits.Find(id) is { } last && parts.Time.GetElapsedTime(last.Item1) < BusyInterval;
        for (int attempt = 0; attempt < CommitTries; attempt++)
        {
            if (attempt == 0 ? isBusy : attempt == UnqueuedTries)
            {
                await queue.WaitAsync(needsTicket: attempt > 0, MaxQueueWait, cancellationToken);
            }

            TableState state = await ReadAsync(id, cancellationToken) ?? throw Removed(); // (1)
            if (await change(state) is not { } edit) // (2)
            {
                return null;
            }

            if (await TryCommitAsync(id, state, edit, cancellationToken) is { } next)
            {
                _lastCommits.Put(id, Tuple.Create(parts.Time.GetTimestamp()), 0);
                return next;
            }

            await parts.BackOffAsync(attempt, cancellationToken);
        }

        throw new TableException(TableError.Busy, "Too many concurrent changes to the table. Nothing was changed; try again.");
    }

    /// <summary>The same, for a change that needs no files.</summary>
    public Task<TableState?> EditAsync(string id, Func<TableState, MetadataEdit?> change, CancellationToken cancellationToken) =>
        CommitAsync(id, state => Task.FromResult(change(state)), cancellationToken);

    /// <summary>One try on top of a given state; null if another commit came first.</summary>
    public virtual async Task<TableState?> TryCommitAsync(
        string id, TableState? state, MetadataEdit edit, CancellationToken cancellationToken)
    {
        long version = (state?.Root.Version ?? 0) + 1;
        string key = $"{StoreKeys.FolderOf(id)}metadata/{version:D8}-{parts.NewId()}{TableRoot.MetadataEnding}";
        TableMetadata metadata = edit.Finish(state is null ? null : AddressOf(state.Root.Metadata));
        TableRoot root = TableRoot.After(state?.Root, version, key);
        await parts.PutPatientlyAsync(key, metadata.Json, PutCondition.None, cancellationToken); // (3)
        string? etag = await parts.PutPatientlyAsync( // (4)
            StoreKeys.Roots + id, JsonText.Encode(root), PutCondition.Unchanged(state?.ETag), cancellationToken);
        if (etag is null)
        {
            return await SettleAsync(id, root, cancellationToken); // (5)
        }

        await TidyAsync(state?.Metadata.EarlierFiles.Except(metadata.EarlierFiles).Select(StoreKeys.KeyOf) ?? [], cancellationToken);
        return Remember(new TableState(id, root, etag, metadata));
    }

    /// <summary>Deletes files that no commit names or will name.</summary>
    public async Task TidyAsync(IEnumerable<string> keys, CancellationToken cancellationToken)
    {
        try
        {
            await parts.Store.DeleteAllAsync(keys, cancellationToken);
        }
        catch (TableException failure) when (failure.Error == TableError.Unavailable)
        {
            // They are orphans, which maintenance finds.
        }
    }

    protected static TableException Removed() =>
        new(TableError.NotFound, "The table was removed during the operation.");

    private async Task<TableState?> SettleAsync(string id, TableRoot ours, CancellationToken cancellationToken)
    {
        TableState? now = await ReadAsync(id, cancellationToken);
        if (now?.Root.Includes(ours) is not { } hasWon)
        {
            throw new TableException(TableError.Unavailable, "The change may or may not have been applied. Check the table.");
        }

        if (!hasWon)
        {
            // A restore without roots could not tell this file from the one that won.
            await TidyAsync([ours.Metadata], cancellationToken);
        }

        return hasWon ? now : null;
    }

    private TableState Remember(TableState state)
    {
        _outlines.Put(state.Id, state.Outline, state.Outline.SizeBytes);
        return _states.Put(state.Id, state, state.SizeBytes);
    }
}
