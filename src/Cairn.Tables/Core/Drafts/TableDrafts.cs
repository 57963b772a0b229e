using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core.Turns;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;

namespace Cairn.Tables.Core.Drafts;

/// <summary>
/// The states of tables that only one session sees: its changes, its temporary tables and its pinned tables.
/// </summary>
/// <remarks>
/// Invariant: apart from temporary tables, there is one changed table, or a new table and a table that has given up its
/// name. Any other change throws <see cref="NotAtomicException"/>.
/// Concurrency: one statement at a time, which may look up several tables concurrently.
/// </remarks>
internal sealed class TableDrafts(TableCore shared, Func<TableName, CancellationToken, Task<TableState>> flushAsync)
{
    // The logs of the states that were pinned without a flush. An entry lives as long as its state.
    private readonly ConditionalWeakTable<TableState, IReadOnlyList<LogEntry>> _pinnedLogs = [];
    private ImmutableList<TableState> _tables = [];

    /// <summary>
    /// The states are immutable, so this list also serves as a savepoint. A pinned state is not a draft.
    /// </summary>
    public ImmutableList<TableState> Tables
    {
        get => _tables;
        set => _tables = value;
    }

    /// <summary>Whether a table stays as it was when the transaction first used it.</summary>
    public bool PinsTables { get; set; }

    public UncommittedFiles Files { get; } = new(shared);

    public CopiedTables Copied { get; } = new(shared);

    public BlockTurn Turn { get; } = new(shared.Turns, shared.Time);

    /// <summary>The drafts that a commit makes visible to other sessions.</summary>
    public IEnumerable<TableState> Pending => _tables.Where(table => table.Draft switch
    {
        null => false,
        { Base: null } => table.Dropped is null && !table.Name.IsTemporary,
        _ => true,
    });

    public TableState? Find(string id) => _tables.Find(table => table.Id == id);

    public TableState? Find(TableName name) => _tables.Find(table => table.IsCalled(name));

    /// <summary>
    /// Returns the state of a table that the changes of others cannot reach.
    /// </summary>
    public TableState? FindIsolated(string id) =>
        Find(id) is { } table && (PinsTables || table.Draft?.Base is null) ? table : null;

    /// <summary>Returns the unflushed objects of an isolated state. It has none unless its table rests.</summary>
    public IReadOnlyList<LogEntry> GetPinnedLog(TableState isolated) =>
        _pinnedLogs.TryGetValue(isolated.Draft?.Base ?? isolated, out IReadOnlyList<LogEntry>? log) ? log : [];

    /// <summary>
    /// Returns the session's own state, which includes what others have committed unless it is isolated.
    /// </summary>
    /// <exception cref="TableException">Conflict: the draft can no longer be committed.</exception>
    public async Task<TableState?> ReadAsync(string id, CancellationToken cancellationToken)
    {
        TableState? table = Find(id);
        if (PinsTables || table is not { Draft: { Base: { } planned } draft })
        {
            return table;
        }

        TableState? newest = await shared.Roots.ReadAsync(id, cancellationToken);
        if (newest?.ETag == planned.ETag)
        {
            return table;
        }

        MetadataEdit edit = await DraftMerge.ApplyAsync(shared, table, newest, cancellationToken);
        return Put(
            new TableState(id, newest!.Root, newest.ETag, edit.Preview()) { Draft = draft with { Base = newest } });
    }

    /// <summary>Adds a table. Its root exists from now on, so that maintenance finds its files after a crash.</summary>
    public async Task<TableState> CreateAsync(string id, MetadataEdit edit, CancellationToken cancellationToken)
    {
        TableMetadata metadata = edit.Preview();
        if (!TableName.Parse(metadata.Properties[TableProperties.Name]).IsTemporary)
        {
            DemandAtomic(id, isNew: true, keepsName: false);
        }

        Files.AddTable(id);
        TableState staged = await shared.Staged.CreateAsync(id, metadata, cancellationToken);
        return Put(new TableState(id, staged.Root, staged.ETag, metadata) { Draft = new(null, []) });
    }

    /// <summary>Records an edit of a table, and the files that were written for it.</summary>
    public TableState Change(TableState table, MetadataEdit edit, IReadOnlyList<DataFile> files)
    {
        Files.Add(files);
        TableDraft draft = table.Draft ?? new(table, []);
        TableState changed = new(table.Id, table.Root, table.ETag, edit.Preview())
        {
            Draft = draft with { Files = RemoveEmptied(draft.Files.AddRange(files)) },
        };
        if (changed.Name.IsTemporary != table.Name.IsTemporary)
        {
            throw TableException.NotSupported(
                $"A table cannot be moved into or out of {TableName.TemporaryNamespace}. Use CREATE TABLE AS.");
        }

        if (draft.Base is { } planned)
        {
            DemandAtomic(table.Id, isNew: false, changed.IsCalled(planned.Name));
        }

        return Put(changed);
    }

    /// <returns>False if another writer has generated the same SERIAL values.</returns>
    public async Task<bool> TryAddFilesAsync(
        TableState planned, IReadOnlyList<DataFile> files, CancellationToken cancellationToken)
    {
        ImmutableList<TableState> before = _tables;
        MetadataEdit edit = shared.Roots.Edit(planned);
        edit.AdvanceSerials(files);
        TableState changed = Change(planned, edit, files);
        if (changed.Draft!.Base is null || SerialCounters.AreEqual(planned.Metadata, changed.Metadata)
            || await SerialCounters.TryReserveAsync(shared.Roots, planned, files, cancellationToken))
        {
            return true;
        }

        if (PinsTables)
        {
            // The statement would generate the same values again, and the other rows may not be visible yet.
            Turn.Lost = changed.Draft.Base.Name;
            throw DraftMerge.Conflict(planned.Name, "the same SERIAL values were generated");
        }

        _tables = before;
        return false;
    }

    /// <summary>
    /// Returns a state that has all acknowledged rows in files. The flush is not a part of the transaction.
    /// </summary>
    public async Task<TableState> FlushAsync(TableNames names, TableName name, CancellationToken cancellationToken)
    {
        TableState table = await names.ReadAsync(name, cancellationToken);
        if (FindIsolated(table.Id) is { } isolated)
        {
            if (GetPinnedLog(isolated).Count > 0)
            {
                // This ends the rest, so the next attempt is pinned with all rows in files.
                await flushAsync(isolated.Draft?.Base?.Name ?? name, cancellationToken);
                throw DraftMerge.Conflict(name, "it was flushed for the first write to this copy of the bucket");
            }

            return isolated;
        }

        if (PinsTables)
        {
            await Turn.TakeIfLostAsync(name, cancellationToken);
            return Put(await flushAsync(name, cancellationToken));
        }

        await flushAsync(table.Draft?.Base?.Name ?? name, cancellationToken);
        return await names.ReadAsync(name, cancellationToken);
    }

    /// <summary>
    /// Pins a table before its first read. A later flush deletes the log, so its rows must be in files.
    /// </summary>
    public async Task PinAsync(TableNames names, TableName name, CancellationToken cancellationToken)
    {
        if (!PinsTables || await names.FindOutlineAsync(name, cancellationToken) is not { } table
            || FindIsolated(table.Id) is not null)
        {
            return;
        }

        if (!await shared.Home.IsCopyAsync(cancellationToken))
        {
            await FlushAsync(names, name, cancellationToken);
            return;
        }

        // A reader must not change a copy. The shared state is copied, because other transactions pin it with other logs.
        TableView view = await shared.Log.ReadAsync(name, cancellationToken);
        TableState state = view.State;
        _pinnedLogs.Add(Put(new TableState(state.Id, state.Root, state.ETag, state.Metadata)), view.Unfolded);
    }

    /// <summary>
    /// Waits until no other writer of the table is ahead, and stays ahead of them until the transaction ends.
    /// </summary>
    public Task TakeTurnAsync(TableName name, CancellationToken cancellationToken) =>
        name.IsTemporary || Find(name) is { Draft.Base: null }
            ? Task.CompletedTask
            : Turn.TakeAsync(Find(name)?.Draft?.Base?.Name ?? name, cancellationToken);

    /// <summary>Undoes the changes since an earlier value of <see cref="Tables"/>. A table stays pinned.</summary>
    public void Restore(ImmutableList<TableState> earlier)
    {
        IEnumerable<TableState> pinned = _tables
            .Select(table => table.Draft is null ? table : table.Draft.Base)
            .OfType<TableState>()
            .ExceptBy(earlier.Select(table => table.Id), table => table.Id);
        _tables = PinsTables ? earlier.AddRange(pinned) : earlier;
    }

    /// <summary>Leaves out new files whose rows are all deleted, so that TRUNCATE frees a temporary table.</summary>
    private static ImmutableList<DataFile> RemoveEmptied(ImmutableList<DataFile> files)
    {
        ILookup<string?, DataFile> deletes = files.Where(file => file.IsDeletes).ToLookup(file => file.ReferencedPath);
        HashSet<string> emptied =
            [.. files.Where(file => deletes[file.Path].Sum(gone => gone.Rows) == file.Rows).Select(file => file.Path)];
        return files.RemoveAll(file => emptied.Contains(file.ReferencedPath ?? file.Path));
    }

    private void DemandAtomic(string id, bool isNew, bool keepsName)
    {
        foreach (TableState other in Pending.Where(table => table.Id != id))
        {
            TableState? planned = other.Draft!.Base;
            bool mayBeSuccession = planned is null ? !isNew && !keepsName : isNew && !other.IsCalled(planned.Name);
            if (!mayBeSuccession)
            {
                throw new NotAtomicException();
            }
        }
    }

    private TableState Put(TableState state)
    {
        ImmutableInterlocked.Update(ref _tables, tables => tables.RemoveAll(table => table.Id == state.Id).Add(state));
        return state;
    }
}
