using Cairn.Primitives.Memory;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core.Drafts;
using Cairn.Tables.Log;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Core;

/// <summary>Reads a table together with its log, so that each acknowledged row is in exactly one of them.</summary>
/// <remarks>
/// Invariant: the log is listed first and the root is read after. A row that was acknowledged before the listing is in it, or was
/// folded and removed before it; then the later root has it. The root also says which listed objects are in the files already.
/// In the other order a flush between the two reads would hide its rows.
/// </remarks>
internal sealed class LogReader(ITableStore store, TableNames names, TableRoots roots, MemoryBudget memory)
{
    private const long CacheBytes = 128 << 20;

    // Estimates of memory beside an object's content: for its header, and for each column in that.
    private const int HeaderBytes = 320;
    private const int ColumnBytes = 80;

    private LruCache<LogObject> Objects { get; init; } = new(memory.ScaleCache(CacheBytes));

    private TableDrafts? Drafts { get; init; }

    private TableRoots? SharedRoots { get; init; }

    public LogLeftovers Leftovers => field ??= new(store, LoadAsync);

    /// <summary>Returns a reader for the tables as one session sees them. It shares the cache of this one.</summary>
    public LogReader ForSession(TableNames ownNames, TableRoots ownRoots, TableDrafts drafts) =>
        new(store, ownNames, ownRoots, memory) { Objects = Objects, Drafts = drafts, SharedRoots = roots };

    public async Task<TableView> ReadAsync(TableName name, CancellationToken cancellationToken) =>
        await FindAsync(name, cancellationToken) ?? throw await names.ExplainMissingAsync(name, cancellationToken);

    public async Task<TableView?> FindAsync(TableName name, CancellationToken cancellationToken)
    {
        for (string? id = names.FindCachedId(name); ; id = null)
        {
            id ??= (await names.FindAsync(name, cancellationToken))?.Id;
            if (id is null)
            {
                return null;
            }

            if (await names.ReadIfNamedAsync(name, id, FindAsync(id, cancellationToken), cancellationToken) is { } view
                && view.State.IsCalled(name))
            {
                return view;
            }
        }
    }

    /// <summary>Null: the table has no root.</summary>
    public async Task<TableView?> FindAsync(string id, CancellationToken cancellationToken)
    {
        if (Drafts?.FindIsolated(id) is { } isolated)
        {
            return new TableView(isolated, Drafts.GetPinnedLog(isolated));
        }

        for (HashSet<LogEntry>? earlier = null; ;)
        {
            List<LogEntry> listed = await LogEntry.ListAsync(store, StoreKeys.LogOf(id), cancellationToken);
            if (await roots.ReadAsync(id, cancellationToken) is not { } state)
            {
                return null;
            }

            // Rows that only the second listing has were not acknowledged before this call, so they may wait.
            List<LogEntry> leftovers = await Leftovers.FindAsync(state.Outline, listed, cancellationToken);
            TableView view = new(state, listed, leftovers, entry => earlier?.Contains(entry) == true);
            if (earlier is not null || !view.HasGap)
            {
                return view;
            }

            earlier = [.. listed];
        }
    }

    /// <exception cref="FileGoneException">An object was folded in the meantime.</exception>
    public Task<List<LogObject>> LoadAsync(IEnumerable<LogEntry> entries, CancellationToken cancellationToken) =>
        StoreCalls.MapAsync(entries, entry => LoadAsync(entry, cancellationToken));

    /// <summary>Returns the table's columns, including those that exist only in its log.</summary>
    public async Task<IReadOnlyList<Column>> ReadColumnsAsync(TableView table, CancellationToken cancellationToken) =>
        SchemaPlan.Extend(table.State.Metadata, [.. (await LoadAsync(table.Unfolded, cancellationToken)).OrderBy(item => item.Written)]);

    /// <summary>The time to give a new log object.</summary>
    /// <remarks>With unique ids it decides which row counts, so there it is later than all of the log, whatever the clocks say.</remarks>
    public async Task<long> ReadNextTimeAsync(string id, RowBatch rows, DateTimeOffset now, CancellationToken cancellationToken)
    {
        List<LogObject> last = !rows.HasUniqueIds ? [] : await TableCore.PlanAsync(async () => await LoadAsync(
            (await FindAsync(id, cancellationToken))?.Unfolded.GroupBy(entry => entry.Lane).Select(lane => lane.Last()) ?? [],
            cancellationToken));
        return last.Select(item => item.Written + 1).Append(TimeText.ToMicroseconds(now)).Max();
    }

    /// <summary>Whether no restore has removed one of these objects of a view, or has filled a gap before one of them.</summary>
    public async Task<bool> IsAsListedAsync(TableView view, LogEntry[] entries, CancellationToken cancellationToken)
    {
        List<LogEntry> listed = await LogEntry.ListAsync(store, StoreKeys.LogOf(view.State.Id), cancellationToken);
        var last = entries.GroupBy(entry => entry.Lane).ToDictionary(lane => lane.Key, lane => lane.Max(entry => entry.Number));
        return !entries.ExceptBy(listed.Select(entry => entry.Key), entry => entry.Key).Any()
            && !listed.ExceptBy(view.Listed.Select(entry => entry.Key), entry => entry.Key).Any(entry =>
                entry.Number > view.State.Folded.GetValueOrDefault(entry.Lane) && entry.Number < last.GetValueOrDefault(entry.Lane));
    }

    public LogObject Remember(LogObject item) =>
        Objects.Put(item.Identity, item, item.Content.Length + HeaderBytes + (item.Header.Kinds.Count * ColumnBytes));

    /// <summary>Removes objects whose rows are in the files of a state.</summary>
    public async Task RemoveAsync(TableState state, IEnumerable<LogEntry> folded, CancellationToken cancellationToken)
    {
        LogEntry[] entries = [.. folded];
        Array.ForEach(entries, entry => Objects.Remove(entry.Identity));
        try
        {
            await store.DeleteUnlessRestoredAsync(state, entries.Select(entry => entry.Key), cancellationToken);
        }
        catch (TableException failure) when (failure.Error == TableError.Unavailable)
        {
            // The next flush removes them.
        }
    }

    private async Task<LogObject> LoadAsync(LogEntry entry, CancellationToken cancellationToken) =>
        Objects.Find(entry.Identity) ?? Remember(await ReadObjectAsync(entry, cancellationToken));

    private async Task<LogObject> ReadObjectAsync(LogEntry entry, CancellationToken cancellationToken)
    {
        StoredObject? stored = await store.ReadAsync(entry.Key, cancellationToken);

        // Once a flush has removed the listed object, a late consumer can put other rows under its key.
        if (stored is null || (LogEntry.IsOfSource(entry.Lane) && await IsFlushedAsync(entry, cancellationToken)))
        {
            throw new FileGoneException(entry.Key);
        }

        return LogObject.Decode(entry.Identity, stored.Content);
    }

    private async Task<bool> IsFlushedAsync(LogEntry entry, CancellationToken cancellationToken) =>
        await (SharedRoots ?? roots).ReadOutlineAsync(entry.TableId, cancellationToken) is not { } table
        || entry.Number <= table.Folded.GetValueOrDefault(entry.Lane);
}
