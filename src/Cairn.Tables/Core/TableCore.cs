using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Inventory;
using Cairn.Tables.Log;
using Cairn.Tables.Nodes;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Core;

/// <summary>What all work on tables shares: the seams, the catalog, and the readers with their caches.</summary>
internal sealed class TableCore
{
    private const int Plans = 10;

    public TableCore(TableServiceParts parts)
    {
        Parts = parts;
        Roots = new TableRoots(parts);
        Names = new TableNames(parts, Roots);
        Namespaces = new TableNamespaces(parts, Names);
        Nodes = new NodeRegistry(parts);
        Inventories = new InventoryFiles(parts);
        Log = new LogReader(parts.Store, Names, Roots, parts.Memory);
        Snapshots = new SnapshotReader(parts.Store, parts.Memory);
    }

    public TableServiceParts Parts { get; }

    public ITableStore Store => Parts.Store;

    public TimeProvider Time => Parts.Time;

    public TableRoots Roots { get; }

    public TableNames Names { get; }

    public TableNamespaces Namespaces { get; }

    public NodeRegistry Nodes { get; }

    public InventoryFiles Inventories { get; }

    public LogReader Log { get; }

    public SnapshotReader Snapshots { get; }

    public TableEvents Events { get; } = new();

    /// <summary>Repeats work that has failed because a fold or an expiry removed a file of its plan.</summary>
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

    public Task<SnapshotFiles> ReadFilesAsync(TableState state, CancellationToken cancellationToken) =>
        Snapshots.ReadAsync(state.Metadata, state.Metadata.Current, cancellationToken);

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

        edit.AddPartitionSpec(new JsonObject { ["fields"] = JsonNode.Parse(FixedColumns.AreIn(columns) ? ManifestCodec.DayFields : "[]") });
        return edit;
    }

    /// <summary>
    /// Commits the columns that these rows need. It is a commit of its own, so that no two writers pick the same field id.
    /// </summary>
    public async Task<TableState> EnsureColumnsAsync(TableState state, IReadOnlyList<LogObject> rows, CancellationToken cancellationToken)
    {
        if (SchemaPlan.Extend(state.Metadata, rows) == state.Metadata.Columns)
        {
            return state;
        }

        MetadataEdit? Extend(TableState newest) => SchemaPlan.Extend((state = newest).Metadata, rows) is var columns
            && columns != newest.Metadata.Columns
                ? Roots.Edit(newest).SetColumns(columns)
                : null;
        // A commit whose answer was lost returns a later state, in which a column may have been dropped again.
        return await Roots.EditAsync(state.Id, Extend, cancellationToken) is { } extended
            ? await EnsureColumnsAsync(extended, rows, cancellationToken)
            : state;
    }

    /// <summary>Commits a change of files, unless a file that it relies on has changed. If not, its new files are deleted.</summary>
    /// <param name="planned">The state from which the change was computed.</param>
    /// <param name="change">The change.</param>
    /// <param name="begin">Checks the newest state and begins the edit, or returns null to give up.</param>
    /// <param name="cancellationToken">The change may or may not take effect.</param>
    public async Task<TableState?> CommitFilesAsync(
        TableState planned, FileChange change, Func<TableState, MetadataEdit?> begin, CancellationToken cancellationToken)
    {
        SnapshotFiles before = await ReadFilesAsync(planned, cancellationToken);
        TableState? committed = await Roots.CommitAsync(planned.Id, ChangeAsync, cancellationToken);
        if (committed is null)
        {
            await Roots.TidyAsync(change.Added.Select(file => file.Key), cancellationToken);
        }

        return committed;

        async Task<MetadataEdit?> ChangeAsync(TableState state)
        {
            SnapshotFiles now = await ReadFilesAsync(state, cancellationToken);
            MetadataEdit? edit = state.Dropped is null && change.CanApply(before, now) ? begin(state) : null;
            if (edit is not null)
            {
                await new SnapshotWriter(Parts).AddAsync(edit, state.Metadata, now, change, cancellationToken);
            }

            return edit;
        }
    }
}
