using Cairn.Sql.Pool;
using Cairn.Sql.Scans;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Engine;

/// <summary>Enforces the primary key of a table on the rows of a change.</summary>
internal static class KeyChecks
{
    /// <summary>Fails if a key would occur twice after the change.</summary>
    /// <param name="worker">It holds the rows of the change, and has the job's files open.</param>
    /// <param name="job">A change that adds rows or assigns to the key.</param>
    /// <param name="hits">All rows of the change.</param>
    /// <param name="kept">The rows that are written.</param>
    /// <param name="cancellationToken">Interrupts the worker.</param>
    public static async Task DemandUniqueAsync(
        WorkerProcess worker, ChangeJob job, string hits, string kept, CancellationToken cancellationToken)
    {
        string existing = SqlText.QualifiedName(job.Query.Statement.Tables.First(table => table.IsTarget).View);
        if (job.FindHolders is { } find)
        {
            using QueryOutput keys = await KeyListing.RunAsync(worker, job.Columns, kept, cancellationToken);
            (int Index, ScanFile Item)[] holders =
                [.. (await find(keys.Content, cancellationToken)).Index().Where(rows => rows.Item.KeyRows is not [])];
            existing = $"({(holders.Length == 0
                ? ScanSql.SelectNone(job.Columns, hasPositions: true)
                : ScanSql.SelectWithPositions(job.Columns, holders, worker.Files!))})";
        }

        if (await worker.ReadTextAsync(SelectDuplicate(job, existing, hits, kept), cancellationToken) is [var key])
        {
            throw Duplicate(job, key);
        }
    }

    private static string SelectDuplicate(ChangeJob job, string existing, string hits, string kept)
    {
        Column[] columns = KeyColumns.Of(job.Columns);
        string key = SqlText.List(columns.Select((_, index) => $"key{index}"));
        string values = SqlText.List(columns.Select((column, index) => $"{SqlText.KeyValue(column)} AS key{index}"));
        string shown = SqlText.List(columns.Select((column, index) =>
            column.Rules.Type == ColumnRules.Json ? "'a JSON value'" : $"key{index}::VARCHAR"));
        string remaining = $"{existing} AS existing";
        if (job.Kind != ChangeKind.Insert)
        {
            remaining += $" ANTI JOIN {hits} USING ({ScanSql.File}, {ScanSql.Position})";
        }

        string added = $"SELECT {values} FROM {kept}";
        return $"SELECT concat_ws(', ', {shown}) "
            + $"FROM ({added} UNION ALL FROM (SELECT {values} FROM {remaining}) SEMI JOIN ({added}) USING ({key})) "
            + $"GROUP BY {key} HAVING count(*) > 1 LIMIT 1";
    }

    private static TableException Duplicate(ChangeJob job, string value)
    {
        string key = FixedColumns.AreIn(job.Columns)
            ? $"the ID {value}"
            : $"the key ({SqlText.List(KeyColumns.Of(job.Columns).Select(column => column.Name))})=({value})";
        string message = $"Duplicate key: more than one row would have {key}. Nothing was changed. "
            + "To update existing rows, use ON CONFLICT or MERGE.";
        return new TableException(TableError.Exists, message)
        {
            Condition = SqlCondition.UniqueViolation,
        };
    }
}
