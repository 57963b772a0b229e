using System.Text.Json.Nodes;
using Cairn.Primitives.Memory;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core.Drafts;
using Cairn.Tables.Core.Turns;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Inventory;
using Cairn.Tables.Keys;
using Cairn.Tables.Log;
using Cairn.Tables.Nodes;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Core;

/// <summary>What all work on tables shares: the seams, the catalog, and the readers with their caches.</summary>
internal sealed partial class TableCore
{
    private const int Plans = 10;
    private const long StatementCacheBytes = 8 << 20;
    private const long SessionBytes = 256 << 20;

    public TableCore(TableServiceParts parts)
    {
        parts = parts with { Home = new TableHome(parts) };
        Parts = parts;
        Nodes = new NodeRegistry(parts);
        Roots = new TableRoots(parts) { Nodes = Nodes };
        Names = new TableNames(parts, Roots);
        Namespaces = new TableNamespaces(parts, Names);
        Inventories = new InventoryFiles(parts);
        Log = new LogReader(parts.Store, Names, Roots, parts.Memory);
        Snapshots = new SnapshotReader(parts.Store, parts.Memory);
        Statements = new LruCache<Statement>(parts.Memory.ScaleCache(StatementCacheBytes));
        Turns = new TableTurns(parts);
        Staged = new StagedTables(parts, Roots);
        SessionMemory = new MemoryShare(parts.Memory.ScaleCache(SessionBytes), maxWaiting: 0, parts.Time);
        Events = new TableEvents();
        Keys = new KeyLocator(parts, parts.Engine, Events.OnWarned);
        Stuck = new StuckTables(parts.Time, parts.Options.MaintenanceInterval);
    }

    /// <summary>
    /// Creates the view of one session, in which every change of a table goes to the session's drafts.
    /// </summary>
    public TableCore(TableCore shared, TableDrafts drafts)
    {
        Drafts = drafts;
        Parts = shared.Parts with { Store = new ReadOnlyStore(shared.Store) };
        Roots = new DraftRoots(Parts, shared.Roots, drafts) { Nodes = shared.Nodes };
        Names = new DraftNames(Parts, Roots, shared.Names, drafts);
        Namespaces = new TableNamespaces(Parts, Names);
        Log = shared.Log.ForSession(Names, Roots, drafts);
        Inventories = shared.Inventories;
        Nodes = shared.Nodes;
        Snapshots = shared.Snapshots;
        Statements = shared.Statements;
        Turns = shared.Turns;
        Staged = shared.Staged;
        SessionMemory = shared.SessionMemory;
        Events = shared.Events;
        Keys = shared.Keys;
        Stuck = shared.Stuck;
    }

    /// <summary>Adapts a change to a later snapshot than it was planned on, or returns null to give it up.</summary>
    public delegate Task<FileChange?> Rebase(
        FileChange change, SnapshotFiles planned, SnapshotFiles now, TableState newest, CancellationToken cancellationToken);

    /// <summary>It follows each success of CommitFilesAsync. Handlers must be quick and must not throw.</summary>
    public event Action<FileCommit>? Committed;

    /// <summary>Null unless this is the view of a session.</summary>
    public TableDrafts? Drafts { get; }

    public TableServiceParts Parts { get; }

    public ITableStore Store => Parts.Store;

    public TimeProvider Time => Parts.Time;

    public TableHome Home => Parts.Home!;

    public TableRoots Roots { get; }

    public TableNames Names { get; }

    public TableNamespaces Namespaces { get; }

    public NodeRegistry Nodes { get; }

    public InventoryFiles Inventories { get; }

    public LogReader Log { get; }

    public SnapshotReader Snapshots { get; }

    /// <summary>The statements that the engine has inspected, by their text.</summary>
    public LruCache<Statement> Statements { get; }

    public TableTurns Turns { get; }

    public StagedTables Staged { get; }

    /// <summary>The memory for the transactions and temporary tables of all sessions.</summary>
    public MemoryShare SessionMemory { get; }

    public TableEvents Events { get; }

    public KeyLocator Keys { get; }

    public StuckTables Stuck { get; }

    /// <summary>Repeats work that has failed because a flush or an expiry removed a file of its plan.</summary>
    public static async Task<T> PlanAsync<T>(Func<Task<T>> work)
    {
        for ((int attempt, string? gone) = (1, null); ; attempt++)
        {
            try
            {
                return await work();
            }
            catch (FileGoneException failure)
            {
                gone = gone == failure.Message ? throw new TableException(TableError.Damaged, $"{gone} Restore it from a copy.", failure)
                    : attempt == Plans ? throw new TableException(
                        TableError.Busy, "Concurrent changes kept removing or replacing files that this request needs. Try again.", failure)
                    : failure.Message;
            }
        }
    }

    /// <summary>Reports that a background job failed for one table and continues with the others.</summary>
    public void NoteFailure(string job, string activity, Exception failure)
    {
        Parts.Jobs.NoteError(job, $"{activity} failed: {failure.Message}");
        Events.OnFailed(activity, failure);
    }

    /// <summary>Returns the current files, including those of a draft.</summary>
    public async Task<SnapshotFiles> ReadFilesAsync(TableState state, CancellationToken cancellationToken) =>
        (await Snapshots.ReadAsync(state.Metadata, state.Metadata.Current, cancellationToken))
            .With(state.Draft?.Files ?? []);

    /// <summary>Waits until no other writer of a table is ahead.</summary>
    /// <returns>Null in a session, which keeps the turn until its transaction ends.</returns>
    public async Task<WriterTurn?> TakeTurnAsync(TableName name, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using CancellationTokenSource expired = new(timeout, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(expired.Token, cancellationToken);
        try
        {
            if (Drafts is null)
            {
                return await Turns.TakeAsync(name, either.Token);
            }

            await Drafts.TakeTurnAsync(name, either.Token);
            return null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TableException(
                TableError.Stopped,
                $"Other writers of the table {name} were ahead for longer than lock_timeout. Try again.")
            {
                Condition = SqlCondition.LockNotAvailable,
            };
        }
    }

    /// <summary>Commits the files of a statement, or adds them to the session's draft.</summary>
    /// <returns>False if they conflict with a commit since the planned state. They are deleted then.</returns>
    public async Task<bool> TryAddFilesAsync(
        TableState planned, ChangeResult result, CopiedTables? copied, CancellationToken cancellationToken)
    {
        IReadOnlyList<DataFile> files = result.Files;
        if (Drafts is not null)
        {
            return await Drafts.TryAddFilesAsync(planned, files, cancellationToken);
        }

        if (await Roots.CommitAsync(planned.Id, ChangeAsync, cancellationToken) is not null)
        {
            return true;
        }

        await Roots.TidyAsync(files.Select(file => file.Key), cancellationToken);
        return false;

        async Task<MetadataEdit?> ChangeAsync(TableState newest)
        {
            // CREATE TABLE AS fills its table in the dropped state. A renamed table may already have been copied.
            if (newest.Dropped != planned.Dropped
                || newest.Name != planned.Name
                || newest.HasUndone(planned)
                || (result.Extended is { } extended && newest.HasUndone(extended))
                || SerialCounters.MayRepeat(planned, files, newest)
                || await RowConflicts.FindAsync(this, planned, planned, files, newest, cancellationToken) is not null)
            {
                return null;
            }

            MetadataEdit edit = Roots.Edit(newest);
            SnapshotFiles before = await ReadFilesAsync(newest, cancellationToken);
            await new SnapshotWriter(Parts).AddAsync(
                edit, newest.Metadata, before, FileChange.Of(files), cancellationToken);
            copied?.NoteOwnSnapshot(newest, edit);
            return edit;
        }
    }

    /// <summary>Finds a table, or makes it with these settings and columns.</summary>
    public async Task<(TableState State, bool IsNew)> EnsureTableAsync(
        TableName name, TableSettings settings, IReadOnlyList<ColumnDeclaration> declared, CancellationToken cancellationToken)
    {
        string json = SettingRules.Encode(settings);
        List<Column> columns = SchemaPlan.Declare([FixedColumns.Id, FixedColumns.Timestamp], FixedColumns.Timestamp.Id, declared);
        if (await Names.FindAsync(name, cancellationToken) is { } found)
        {
            return (found, false);
        }

        string id = Parts.NewId();
        TableState holder = await Names.CreateAsync(name.RequirePlain(), id, BeginTable(id, columns, json), cancellationToken);
        return (holder, holder.Id == id);
    }

    /// <summary>Begins the metadata of a table that Cairn writes to.</summary>
    public MetadataEdit BeginTable(string id, IReadOnlyList<Column> columns, string settingsJson)
    {
        MetadataEdit edit = Roots.Begin(id).SetColumns(columns).SetProperty(TableProperties.Settings, settingsJson);
        foreach ((string property, string value) in TableProperties.ForEngines)
        {
            edit.SetProperty(property, value);
        }

        edit.SetProperty(TableProperties.AllSpellings, FixedColumns.AreIn(columns) ? "true" : null);
        string fields = FixedColumns.AreIn(columns) ? ManifestCodec.DayFields : "[]";
        edit.AddPartitionSpec(new JsonObject { ["fields"] = JsonNode.Parse(fields) });
        return edit;
    }

    /// <summary>Commits a change of files, unless a file that it relies on has changed. If not, its new files are deleted.</summary>
    /// <param name="planned">The state from which the change was computed.</param>
    /// <param name="change">The change.</param>
    /// <param name="begin">Checks the newest state and begins the edit, or returns null to give up.</param>
    /// <param name="rebase">If it is given, it decides instead whether the change still applies. It may be called repeatedly.</param>
    /// <param name="cancellationToken">The change may or may not take effect.</param>
    public async Task<TableState?> CommitFilesAsync(
        TableState planned, FileChange change, Func<TableState, MetadataEdit?> begin, Rebase? rebase, CancellationToken cancellationToken)
    {
        SnapshotFiles before = await ReadFilesAsync(planned, cancellationToken), now = before;
        HashSet<string> written = [.. change.Added.Select(file => file.Key)];
        FileChange? applied = null;
        TableState? committed = await Roots.CommitAsync(planned.Id, ChangeAsync, cancellationToken);
        await Roots.TidyAsync(written.Except(committed is null ? [] : applied!.Added.Select(file => file.Key)), cancellationToken);
        if (committed is not null)
        {
            DataFile[] data = [.. now.Scans.Select(scan => scan.File), .. applied!.Added.Where(file => !file.IsDeletes)];
            Committed?.Invoke(new FileCommit(committed, applied, data.Sum(file => file.Rows), data.Length));
        }

        return committed;

        async Task<MetadataEdit?> ChangeAsync(TableState state)
        {
            now = await ReadFilesAsync(state, cancellationToken);
            if (state.Dropped is not null || state.HasUndone(planned) || begin(state) is not { } edit
                || !await change.IsValidAsync(cancellationToken))
            {
                return null;
            }

            applied = state.Metadata.Current?.Id == planned.Metadata.Current?.Id ? change
                : rebase is not null ? await rebase(change, before, now, state, cancellationToken)
                : change.CanApply(before, now) ? change
                : null;
            if (applied is null)
            {
                return null;
            }

            written.UnionWith(applied.Added.Select(file => file.Key));
            await new SnapshotWriter(Parts).AddAsync(edit, state.Metadata, now, applied, cancellationToken);
            return edit;
        }
    }
}
