using System.IO.Enumeration;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Maintenance;
using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Definitions;

/// <summary>Makes, describes, changes and drops tables.</summary>
public sealed class TableDefinitions
{
    private readonly TableCore _core;
    private readonly Flusher _flusher;

    internal TableDefinitions(TableCore core, Flusher flusher) => (_core, _flusher) = (core, flusher);

    /// <returns>False: the table was there, and nothing was changed.</returns>
    public async Task<bool> CreateAsync(
        string name, TableSettings settings, IReadOnlyList<ColumnDeclaration> columns, bool ifNotExists,
        CancellationToken cancellationToken)
    {
        settings = RetentionColumns.Bind(settings, [FixedColumns.Timestamp]);
        (_, bool isNew) = await _core.EnsureTableAsync(TableName.Parse(name), settings, columns, cancellationToken);
        return isNew || ifNotExists
            ? isNew
            : throw new TableException(TableError.Exists, $"The table {name} already exists. Choose another name, or set if_not_exists.");
    }

    public async Task<bool> ExistsAsync(TableName name, CancellationToken cancellationToken) =>
        await _core.Names.FindOutlineAsync(name, cancellationToken) is not null;

    /// <param name="pattern">Names, with * and ?; null for all.</param>
    /// <param name="access">Only the tables that this caller may read are listed.</param>
    /// <param name="cancellationToken">Stops the listing.</param>
    public async Task<IReadOnlyList<TableDescription>> ListAsync(string? pattern, TableAccess access, CancellationToken cancellationToken)
    {
        List<TableState> tables = await _core.Names.ListAsync(
            null,
            name => access.May(TableAction.Read, name)
                && (string.IsNullOrEmpty(pattern) || FileSystemName.MatchesSimpleExpression(pattern, $"{name}")),
            cancellationToken);
        return [.. (await StoreCalls.MapAsync(tables, FindAsync)).OfType<TableDescription>()];

        async Task<TableDescription?> FindAsync(TableState table)
        {
            try
            {
                return await DescribeAsync(table.Name.ToString(), cancellationToken);
            }
            catch (TableException failure) when (failure.Error == TableError.NotFound)
            {
                return null;
            }
        }
    }

    public Task<TableDescription> DescribeAsync(string name, CancellationToken cancellationToken) => TableCore.PlanAsync(async () =>
    {
        TableView view = await _core.Log.ReadAsync(TableName.Parse(name), cancellationToken);
        List<LogObject> log = await _core.Log.LoadAsync(view.Unfolded, cancellationToken);
        TableMetadata metadata = view.State.Metadata;
        Column? expiresBy = RetentionColumns.Find(view.State.Settings, metadata.Columns);
        return new TableDescription(
            view.State.Name.ToString(),
            view.State.Settings with { RetentionColumn = expiresBy?.Name },
            [.. SchemaPlan.Extend(metadata, log).Select(column => new ColumnDeclaration(column.Name, column.Type))],
            view.State.Created,
            Count(metadata, await _core.ReadFilesAsync(view.State, cancellationToken), log),
            [.. metadata.Snapshots.Select(snapshot => new SnapshotDescription(
                snapshot.Id, DateTimeOffset.FromUnixTimeMilliseconds(snapshot.TimeMs), snapshot.Operation,
                snapshot.Rows))],
            _core.Roots.AddressOf(view.State.Root.Metadata))
        {
            IsExact = view.State.Outline.IsExact,
        };
    });

    /// <summary>Drops a table. Without cascade its files stay as long as backups do, and a restore brings it back.</summary>
    /// <returns>The number of Parquet files that were deleted.</returns>
    public async Task<int> DropAsync(string name, bool cascade, CancellationToken cancellationToken)
    {
        TableState dropped = await _core.Names.DropAsync(TableName.Parse(name), cascade, cancellationToken);
        return cascade ? await TableRemoval.RunAsync(_core.Store, dropped, cancellationToken) : 0;
    }

    /// <summary>Changes columns, all or nothing. No file is rewritten.</summary>
    public Task AlterAsync(string name, IReadOnlyList<SchemaChange> changes, CancellationToken cancellationToken) =>
        AlterAsync(TableName.Parse(name), _ => changes, new("", TableAccess.Full), cancellationToken);

    /// <summary>Changes the settings. The change is pure and may be called again.</summary>
    public async Task ConfigureAsync(string name, Func<TableSettings, TableSettings> change, CancellationToken cancellationToken)
    {
        TableState table = await _core.Names.ReadAsync(TableName.Parse(name), cancellationToken);
        if (change(table.RequireManaged().Settings).MaxAutoColumns < table.Settings.MaxAutoColumns)
        {
            // Queries already show the columns of the log.
            table = await _flusher.FlushAllAsync(table.Name, cancellationToken);
        }

        await _core.Roots.CommitAsync(table.RequireManaged().Id, ChangeAsync, cancellationToken);

        async Task<MetadataEdit?> ChangeAsync(TableState state)
        {
            TableSettings next = change(state.Settings);
            if (next.HasUniqueIds != state.Settings.HasUniqueIds)
            {
                throw TableException.Invalid(
                    "unique_id can be set only when a table is created. Create a new table with the setting you want, and load the "
                    + "rows into it.");
            }

            next = RetentionColumns.Bind(next, state.Metadata.Columns);
            await RetentionColumns.RequireVersionAsync(_core, next, cancellationToken);
            return _core.Roots.Edit(state).SetProperty(TableProperties.Settings, SettingRules.Encode(next));
        }
    }

    internal Task AlterAsync(Command.AlterColumns alter, QueryRequest request, CancellationToken cancellationToken) =>
        AlterAsync(
            alter.Name,
            table => [.. alter.Changes.Select(new ColumnDialect(request, table.Outline.IsExact).Read)],
            request,
            cancellationToken);

    internal async Task IgnoreAsync(
        Command.CreateIndex index, QueryRequest request, CancellationToken cancellationToken)
    {
        await _core.Names.ReadAsync(index.Table, cancellationToken);
        request.Warn("Cairn has no indexes, so this statement has no effect. To speed up filters on a column, set "
            + "sort_by on the table.");
    }

    private static TableStatistics Count(TableMetadata metadata, SnapshotFiles files, List<LogObject> log)
    {
        int? timeId = metadata.Columns.FirstOrDefault(column => column is { Name: "timestamp", Type: "timestamptz" })?.Id;
        long? Bound(IReadOnlyDictionary<int, byte[]> bounds) => FileFilter.ReadWhole(bounds.GetValueOrDefault(timeId ?? -1));
        static DateTimeOffset? Time(long? microseconds) => microseconds is { } known ? TimeText.FromMicroseconds(known) : null;

        LogHeader[] timed =
            [.. log.Where(item => !item.HasFieldIds && item.Header.Rows > item.Header.Deletions).Select(item => item.Header)];
        long logRows = log.Sum(item => (long)item.Header.Rows - item.Header.Deletions);
        return new TableStatistics
        {
            Rows = logRows + files.Scans.Sum(scan => scan.File.Rows)
                - files.Live.Where(entry => entry.File.IsPositionDeletes).Sum(entry => entry.File.Rows),
            LogRows = logRows,
            Files = files.Scans.Count,
            SizeBytes = files.Live.Sum(entry => entry.File.SizeBytes),
            OldestRow = Time(files.Scans.Select(scan => Bound(scan.File.LowerBounds)).Append(timed.Min(i => (long?)i.Oldest)).Min()),
            NewestRow = Time(files.Scans.Select(scan => Bound(scan.File.UpperBounds)).Append(timed.Max(i => (long?)i.Newest)).Max()),
            LastWrite = Time(log.Max(item => (long?)item.Header.Written) ?? metadata.Current?.TimeMs * 1000),
        };
    }

    private async Task AlterAsync(
        TableName name, Func<TableState, IReadOnlyList<SchemaChange>> read, QueryRequest request,
        CancellationToken cancellationToken)
    {
        // Rows in the log may bring columns that the changes name, and would bring back one that is dropped.
        TableState table = (await _flusher.FlushAllAsync(name, cancellationToken)).RequireManaged();
        IReadOnlyList<SchemaChange> changes = read(table);
        List<Column> planned = ColumnChanges.Apply(table.Metadata, changes);
        DefaultValues defaults = new(_core, request);
        await defaults.EvaluateAsync(planned, cancellationToken);
        await TableDesign.RequireVersionAsync(_core, planned, cancellationToken);
        Func<Column, Column> adapt =
            await NewerRules.AdaptAsync(_core, planned.Except(table.Metadata.Columns), request, cancellationToken);
        await _core.Roots.EditAsync(table.Id, state =>
        {
            List<Column> columns =
                [.. ColumnChanges.Apply(state.Metadata, changes).Select(defaults.Complete).Select(adapt)];
            RetentionColumns.DemandKept(state, columns);
            HashSet<string> gone =
                [.. state.Metadata.Columns.Select(column => ColumnName.Fold(column.Name)).Except(columns.Select(each => each.Name))];
            Spellings kept = state.Outline.Spellings.WithoutCreators(gone);
            MetadataEdit edit = _core.Roots.Edit(state).SetColumns(columns);
            return kept == state.Outline.Spellings ? edit : edit.SetProperty(TableProperties.Spellings, kept.Json);
        }, cancellationToken);
    }
}
