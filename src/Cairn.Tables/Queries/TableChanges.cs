using System.Text.Json;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Core.Drafts;
using Cairn.Tables.Core.Turns;
using Cairn.Tables.Engine;
using Cairn.Tables.Flushing;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Queries;

/// <summary>Finds, inserts, updates and deletes rows.</summary>
/// <remarks>
/// A change folds the log, so that every row has a position in a file, and commits files that delete these positions and hold the
/// new rows. It waits for its turn first, unless it only appends. If another commit has changed the same rows in the
/// meantime, it begins again.
/// </remarks>
public sealed class TableChanges
{
    private const int Tries = 12;

    private readonly TableCore _core;
    private readonly QueryPlanner _planner;
    private readonly Flusher _flusher;
    private readonly RowIds _ids;

    internal TableChanges(TableCore core, QueryPlanner planner, Flusher flusher, RowIds ids) =>
        (_core, _planner, _flusher, _ids) = (core, planner, flusher, ids);

    /// <summary>The row with this id as a JSON object; of several, the one with the latest timestamp.</summary>
    public Task<ReadOnlyMemory<byte>?> FindAsync(string table, string id, CancellationToken cancellationToken) => TableCore.PlanAsync(
        async () => await FindAsync(await _core.Log.ReadAsync(TableName.Parse(table), cancellationToken), id, cancellationToken));

    /// <summary>Replaces all rows with the id by one. It keeps their timestamp unless the row has one.</summary>
    /// <param name="table">The table.</param>
    /// <param name="row">The id and the new payload.</param>
    /// <param name="isPartial">Columns that the payload does not name keep their values.</param>
    /// <param name="cancellationToken">The change may or may not take effect.</param>
    public async Task UpdateAsync(string table, RowInput row, bool isPartial, CancellationToken cancellationToken)
    {
        string id = string.IsNullOrEmpty(row.Id) ? throw TableException.Invalid("Specify the ID of the row to update.") : row.Id;
        TableName name = TableName.Parse(table);
        if (await _core.Names.FindOutlineAsync(name, cancellationToken) is { IsExact: true } exact)
        {
            await UpdateExactAsync(exact, row, isPartial, cancellationToken);
            return;
        }

        await using WriterTurn turn = await _core.Turns.TakeAsync(name, cancellationToken);
        await ChangeAsync(name, turn, copied: null, async state =>
        {
            if (state.Outline.IsExact)
            {
                throw new TableException(TableError.Conflict, $"The table {name} was just replaced. Try again.");
            }

            // A payload is checked before it is merged.
            new RowBatch(state.Outline, _ids) { IsPartial = isPartial }.Add(row, _core.Time.GetUtcNow());
            ReadOnlyMemory<byte> old = await FindAsync(new TableView(state, []), id, cancellationToken)
                ?? throw NoRow(name);
            RowBatch batch = new(state.Outline, _ids) { Names = new(state.Outline) { MayBeExport = true } };
            batch.Add(RowMerge.Apply(old, row, isPartial, batch.Names), _core.Time.GetUtcNow());
            if (batch.SettleNames()
                && await _core.TryRecordSpellingsAsync(state.Id, batch.Names, batch.Kinds.ContainsKey, cancellationToken) is null)
            {
                throw new TableException(TableError.Conflict, $"The columns of the table {name} have just changed. Try again.");
            }

            LogObject[] rows = [LogObject.Hold(_core.Parts.NewId(), batch, state.Metadata.SchemaId)];
            IReadOnlyList<ScanFile> files = FileFilter.Apply(
                (await _core.ReadFilesAsync(state, cancellationToken)).Scans, state.Metadata.Columns, [new("id", "=", "text", id)]);
            TableState extended = await _core.EnsureColumnsAsync(state, rows, cancellationToken);
            IReadOnlyList<DataFile> written = await _flusher.WriteAsync(extended, rows, files, isFlush: false, cancellationToken);
            return new ChangeResult(written, 1) { Extended = extended };
        }, cancellationToken);
    }

    /// <returns>The number of rows that were deleted.</returns>
    public async Task<long> DeleteAsync(string table, IReadOnlyList<string> ids, CancellationToken cancellationToken)
    {
        if (ids.Count is 0 or > TableLimits.BatchRows)
        {
            throw TableException.Invalid($"Specify 1 to {TableLimits.BatchRows} IDs, or use DELETE FROM with a condition.");
        }

        // An id that does not fit the column is compared as text, because a cast could fail, or round "1.4" to the id 1.
        TableName name = TableName.Parse(table);
        TableOutline? outline = await _core.Names.FindOutlineAsync(name, cancellationToken);
        string column = SqlText.Name(outline?.RequireIdColumn() ?? FixedColumns.Id.Name);
        bool isKey = ids is [var id] && outline?.Shape.FitsId(id) == true;
        string condition =
            isKey ? $"{column} = $1" : $"{column}::VARCHAR IN (SELECT unnest(from_json($1, '[\"VARCHAR\"]')))";
        JsonElement value = JsonSerializer.SerializeToElement(isKey ? ids[0] : JsonText.EncodeText(ids));
        return await RunAsync(new Command.Delete(name, condition), new("", TableAccess.Full) { Parameters = [value] }, cancellationToken);
    }

    /// <summary>The caller has checked the permission to change the table.</summary>
    /// <returns>The number of rows that were changed.</returns>
    internal async Task<long> RunAsync(Command.Change change, QueryRequest request, CancellationToken cancellationToken)
    {
        await using WriterTurn? turn = await TakeTurnAsync(change, request.LockTimeout, cancellationToken);
        try
        {
            return await RunWithAsync(new(_core, _planner) { PrunesMerges = true });
        }
        catch (TableException failure) when (failure.Condition == SqlCondition.UnstableSource)
        {
            return await RunWithAsync(new(_core, _planner));
        }

        Task<long> RunWithAsync(ChangePlanner planner) => ChangeAsync(change.Table, turn, request.Copied, async state =>
        {
            if (request.Copied is { } copied && ReliesOnCopy(change, copied))
            {
                copied.DemandUnchanged(new TableView(state, []));
            }

            ChangeJob job = await planner.PlanAsync(change, new TableView(state, []), request, cancellationToken);
            return await _core.Parts.Engine.ChangeAsync(job, cancellationToken);
        }, cancellationToken);
    }

    private static TableException NoRow(TableName table) =>
        new(TableError.NotFound, $"The table {table} has no row with this ID. Write a new row instead.");

    /// <summary>Whether the statement empties its table, or could delete rows that PostgreSQL would hide.</summary>
    private bool ReliesOnCopy(Command.Change change, CopiedTables copied)
    {
        bool deletes = change is Command.Delete
            || (change is Command.Merge merge && merge.Clauses.Any(clause => clause.Action == ChangeKind.Delete));
        return deletes && (copied.Locked.Contains(change.Table) || _core.Drafts is { PinsTables: true });
    }

    /// <summary>An UPDATE keeps the other values exactly, even those that JSON cannot express.</summary>
    private async Task UpdateExactAsync(
        TableOutline table, RowInput row, bool isPartial, CancellationToken cancellationToken)
    {
        string id = table.RequireIdColumn();
        ExactRow given = new RowBatch(table, _ids) { IsPartial = isPartial }.ReadExact(row);
        Column[] set = [.. table.Shape.Columns.Where(column => !isPartial || given.Find(column) is not null)];

        // Assigning to the key would make the statement read all keys of the table.
        set = set.Length == 1 ? set : Array.FindAll(set, column => column.Name != id);
        Command.Update update = new(
            table.Name,
            [.. set.Select(column => column.Name)],
            [.. set.Select(column => given.Find(column) is { } value ? ValueSql.Of(value, column.Type) : "DEFAULT")],
            $"{SqlText.Name(id)} = {SqlText.Text(given.Id)}");
        if (await RunAsync(update, new("", TableAccess.Full), cancellationToken) == 0)
        {
            throw NoRow(table.Name);
        }
    }

    /// <summary>Appends cannot conflict, unless they generate the values of a SERIAL column.</summary>
    private async Task<WriterTurn?> TakeTurnAsync(
        Command.Change change, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (change is Command.Insert { OnConflict: null }
            && !(await _core.Names.ReadAsync(change.Table, cancellationToken)).Outline.Shape.HasSerials)
        {
            return null;
        }

        return await _core.TakeTurnAsync(change.Table, timeout, cancellationToken);
    }

    private async Task<long> ChangeAsync(
        TableName name, WriterTurn? turn, CopiedTables? copied, Func<TableState, Task<ChangeResult>> write,
        CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < Tries; attempt++)
        {
            if (await TableCore.PlanAsync(TryAsync) is { } count)
            {
                return count;
            }

            if (turn is not null)
            {
                await _core.Turns.InsistAsync(turn, cancellationToken);
            }

            await _core.Parts.BackOffAsync(attempt + 2, cancellationToken);
        }

        throw new TableException(TableError.Busy,
            $"Other writers keep changing the same rows of the table {name}. Nothing was changed; try again.");

        Task<TableState> FlushAsync() => _flusher.FlushAllAsync(name, cancellationToken);

        async Task<long?> TryAsync()
        {
            TableState state = (await FlushAsync()).RequireManaged();
            ChangeResult result = await write(state);
            if (_core.Drafts is null
                && await PendingNumbers.TryAwaitAsync(_core, state, result.Files, FlushAsync, cancellationToken))
            {
                await FlushAsync();
            }

            bool isDone = result.Files.Count == 0
                || await _core.TryAddFilesAsync(state, result, copied, cancellationToken);
            return isDone ? result.Rows : null;
        }
    }

    private async Task<ReadOnlyMemory<byte>?> FindAsync(TableView view, string id, CancellationToken cancellationToken)
    {
        string column = SqlText.Name(view.State.Outline.RequireIdColumn());
        if (!view.State.Outline.Shape.FitsId(id))
        {
            return null;
        }

        string order = view.State.Outline.IsExact ? "" : "ORDER BY \"timestamp\" DESC ";
        Statement statement = await _planner.InspectAsync(
            $"SELECT * FROM {SqlText.Table(view.State.Name)} WHERE {column} = $1 {order}LIMIT 1", cancellationToken);
        ResolvedQuery query = new(statement, [view], [view.State.Name]);
        QueryJob job = await _planner.PlanAsync(query, [JsonSerializer.SerializeToElement(id)], cancellationToken);
        using QueryOutput output = await _core.Parts.Engine.QueryAsync(job, cancellationToken);
        byte[] line = new byte[output.Content.Length];
        await output.Content.ReadExactlyAsync(line, cancellationToken);
        return line.Length == 0 ? default(ReadOnlyMemory<byte>?) : line.AsMemory(..^1);
    }
}
