using Cairn.Sql.Execution;
using Cairn.Sql.Files;
using Cairn.Sql.Scans;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Log;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Pool;

/// <summary>The views that one worker has, and the logs that it holds in memory. A query adds only the log objects that are new.</summary>
/// <remarks>
/// Invariants: an entry is cleared before the worker is asked to change it, so a failed call leaves nothing that is trusted. While a
/// statement runs, the worker has only that statement's views and schemas, so no message of DuckDB can mention another caller's.
/// The logs stay, in a schema that no statement may name.
/// </remarks>
internal sealed class WorkerViews(WorkerProcess worker)
{
    // The logs of other tables take memory from the statement.
    private const int MaxLogs = 16;

    // Queries that overtake each other differ by a few objects, which is no reason to load the log again.
    private const int MaxHidden = 32;

    private readonly HashSet<string> _schemas = [];
    private readonly List<string> _materialized = [];
    private readonly Dictionary<string, string?> _views = [];
    private readonly OrderedDictionary<string, (string Shape, Dictionary<string, int> Objects)?> _logs = [];

    /// <summary>The last statement without parameters, and its columns. They hold while no view changes.</summary>
    public (string Sql, IReadOnlyList<ResultColumn> Columns)? Described { get; set; }

    public WorkerTranslations Translations { get; } = new(worker);

    /// <summary>Names the empty table that stands in for the scan at this position of a job.</summary>
    public static string StandInOf(int index) => $"stand_in_{index}";

    /// <summary>Runs work in one transaction of DuckDB.</summary>
    public async Task<T> InTransactionAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken)
    {
        (string[] views, string[] schemas, string[] logs, string[] tables) =
            ([.. _views.Keys], [.. _schemas], [.. _logs.Keys], [.. _materialized]);
        cancellationToken.ThrowIfCancellationRequested();
        await worker.RunAsync("BEGIN", CancellationToken.None);
        T result;
        try
        {
            result = await work();
        }
        catch (Exception) when (worker.IsUsable)
        {
            // The rollback brings back what was there before, in a state that is no longer known.
            Array.ForEach([.. views, .. _views.Keys], view => _views[view] = null);
            Array.ForEach([.. logs, .. _logs.Keys], log => _logs[log] = null);
            _schemas.UnionWith(schemas);
            _materialized.AddRange(tables);
            Described = null;
            await EndTransactionAsync("ROLLBACK");
            throw;
        }

        await EndTransactionAsync("COMMIT");
        return result;
    }

    /// <summary>Defines the views of a statement over its files, or else over empty stand-ins, and drops all other views.</summary>
    public async Task DefineAsync(QueryJob job, FileLease? files, CancellationToken cancellationToken)
    {
        (IReadOnlyList<TableReference> tables, IReadOnlyList<NamedQuery> queries) = (job.Statement.Tables, job.Statement.Views);

        // The views of named queries are always defined again, because the columns of their tables may have changed.
        await DropAllExceptAsync([.. tables.Select(table => table.View)], cancellationToken);
        Translations.ClearSources();
        foreach ((int index, (TableReference table, TableScan scan)) in tables.Zip(job.Scans).Index())
        {
            string select = files is null
                ? await MaterializeAsync(StandInOf(index), ScanSql.SelectNone(scan.Columns, hasPositions: false), cancellationToken)
                : ScanSql.Select(scan, files, await LoadLogAsync(scan, cancellationToken), hasPositions: table.IsTarget);
            bool removesFirst = job.RemovesDeletedRowsFirst && DeletedRows.MayBeIn(scan);
            select = removesFirst ? DeletedRows.RemoveFirst(select) : select;
            await DefineAsync(table.View, DeclaredValues.Show(select, scan.Columns), cancellationToken);
            IEnumerable<string?[]> columns = scan.Columns.Select(column => new[] { column.Name, column.Type, column.Rules.Type });
            Translations.AddSource(table.View, new object[] { table.IsTarget, columns });
        }

        foreach (NamedQuery query in queries)
        {
            // DuckDB looks up the unqualified names of a view in the view's own schema first.
            string body = $"{TableName.DefaultNamespace}.{query.View.Replace('.', '/')}";
            string sql = await Translations.TranslateAsync(query, cancellationToken);
            string select = query.IsMaterialized
                ? await MaterializeAsync($"visible_rows_{_materialized.Count}", sql, cancellationToken)
                : sql;
            Translations.AddSource(query.View, sql);
            await DefineAsync(body, select, cancellationToken);
            await DefineAsync(query.View, $"FROM {SqlText.QualifiedName(body)}", cancellationToken);
        }

        while (_logs.Count > Math.Max(MaxLogs, job.Scans.Count))
        {
            string oldest = _logs.GetAt(0).Key;
            _logs.RemoveAt(0);
            await worker.RunAsync($"DROP TABLE IF EXISTS {oldest}", cancellationToken);
        }
    }

    private static string SchemaOf(string view) => view[..view.LastIndexOf('.')];

    private async Task EndTransactionAsync(string verb)
    {
        try
        {
            await worker.RunAsync(verb, CancellationToken.None);
        }
        catch (TableException failure)
        {
            worker.Retire();
            throw new WorkerLostException(failure.Message);
        }
    }

    private async Task DefineAsync(string view, string select, CancellationToken cancellationToken)
    {
        if (_views.GetValueOrDefault(view) == select)
        {
            return;
        }

        (_views[view], Described) = (null, null);
        _schemas.Add(SchemaOf(view));
        await worker.RunAsync(
            $"CREATE SCHEMA IF NOT EXISTS {SqlText.QualifiedName(SchemaOf(view))}; "
            + $"CREATE OR REPLACE VIEW {SqlText.QualifiedName(view)} AS {select}",
            cancellationToken);
        _views[view] = select;
    }

    /// <returns>The SELECT that reads the stored rows.</returns>
    private async Task<string> MaterializeAsync(string name, string select, CancellationToken cancellationToken)
    {
        string table = $"{WorkerProgram.OwnSchema}.{name}";
        _materialized.Add(table);
        await worker.RunAsync($"CREATE OR REPLACE TABLE {table} AS {select}", cancellationToken);
        return $"FROM {table}";
    }

    private async Task DropAllExceptAsync(string[] kept, CancellationToken cancellationToken)
    {
        string[] views = [.. _views.Keys.Except(kept)];
        string[] schemas = [.. _schemas.Except(kept.Select(SchemaOf).Append(TableName.DefaultNamespace))];
        if (views.Length + schemas.Length + _materialized.Count == 0)
        {
            return;
        }

        Described = null;
        Array.ForEach(views, view => _views[view] = null);
        IEnumerable<string> drops = views.Select(view => $"DROP VIEW IF EXISTS {SqlText.QualifiedName(view)}")
            .Concat(_materialized.Select(table => $"DROP TABLE IF EXISTS {table}"))
            .Concat(schemas.Select(schema => $"DROP SCHEMA IF EXISTS {SqlText.QualifiedName(schema)}"));
        await worker.RunAsync(string.Join("; ", drops), cancellationToken);
        Array.ForEach(views, view => _views.Remove(view));
        _materialized.Clear();
        _schemas.ExceptWith(schemas);
    }

    /// <returns>SQL for the rows of the log; null if there are none.</returns>
    private async Task<string?> LoadLogAsync(TableScan scan, CancellationToken cancellationToken)
    {
        if (scan.Log.Count == 0)
        {
            return null;
        }

        string table = $"{WorkerProgram.OwnSchema}.{SqlText.Name(scan.TableId)}", shape = new RowShape(scan.Columns).Signature;
        _logs.Remove(table, out var known);
        _logs[table] = null;
        HashSet<string> wanted = [.. scan.Log.Select(rows => rows.Identity)];
        int[] hidden = [.. known?.Objects.Where(pair => !wanted.Contains(pair.Key)).Select(pair => pair.Value) ?? []];
        bool isKept = known?.Shape == shape && hidden.Length <= MaxHidden && hidden.Length < known.Value.Objects.Count;
        Described = isKept ? Described : null;
        Dictionary<string, int> objects = isKept ? known!.Value.Objects : [];
        LogObject[] missing = [.. scan.Log.Where(rows => objects.TryAdd(rows.Identity, objects.Count))];
        if (missing.Length > 0)
        {
            string select = LogSql.Write(worker.InputPath, scan, missing.Select(rows => (rows, objects[rows.Identity])));
            await worker.RunAsync(
                isKept ? $"INSERT INTO {table} {select}" : $"CREATE OR REPLACE TABLE {table} AS {select}", cancellationToken);
        }

        _logs[table] = (shape, objects);
        return isKept && hidden.Length > 0 ? $"(FROM {table} WHERE {LogSql.Object} NOT IN ({string.Join(',', hidden)}))" : table;
    }
}
