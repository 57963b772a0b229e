using Cairn.Sql.Files;
using Cairn.Sql.Parquet;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Scans;

/// <summary>Writes the SELECT that gives a table's rows from its local files and its log.</summary>
/// <remarks>
/// Files are read in groups of one schema and matched by field id, so a column can be renamed, added or widened without rewriting
/// them. DuckDB pushes filters and columns through the UNION ALL to each reader.
/// </remarks>
internal static class ScanSql
{
    public const string File = ChangeJob.FileColumn;
    public const string Position = ChangeJob.PositionColumn;

    public static string Read(IEnumerable<string> paths) =>
        $"read_parquet([{SqlText.List(paths.Select(SqlText.Text))}], hive_partitioning = false)";

    /// <summary>Whether a column of this name would hide one that DuckDB adds to tell where a row lies.</summary>
    public static bool IsPositionName(string name) => name.ToLowerInvariant() is "file_row_number" or "file_index";

    /// <param name="scan">The table.</param>
    /// <param name="files">Its local files.</param>
    /// <param name="log">SQL for the rows of its log; null if there are none.</param>
    /// <param name="hasPositions">Adds the columns File and Position. The scan has no log then.</param>
    public static string Select(TableScan scan, FileLease files, string? log, bool hasPositions)
    {
        IReadOnlyList<Column> columns = files.ColumnsOf(scan);
        string names = SqlText.List(columns.Select(column => SqlText.Name(column.Name)));
        string shown = hasPositions ? $"{names}, {File}, {Position}" : names;
        // A file with a span is a group of its own. The files before it and behind it stay apart, which keeps the rows in order.
        int run = 0;
        List<string> parts = [.. scan.Files.Index()
            .GroupBy(rows => $"{files.Take(rows.Item.File).Footer.Signature} {rows.Item.Deletes.Count > 0} "
                + (rows.Item.Span is null ? run : -++run))
            .Select(group => $"SELECT {shown} FROM {Group([.. group], columns, files, hasPositions)}")];
        if (log is not null && scan.HasUniqueIds && parts.Count > 0)
        {
            parts = [$"SELECT * FROM ({string.Join(" UNION ALL ", parts)}) ANTI JOIN (SELECT id FROM {log}) USING (id)"];
        }

        if (log is not null)
        {
            parts.Add($"SELECT {names} FROM {log}" + (scan.HasUniqueIds
                ? $" QUALIFY row_number() OVER (PARTITION BY id ORDER BY {LogSql.Written} DESC, {LogSql.Line} DESC) = 1"
                : ""));
        }

        return parts.Count > 0
            ? string.Join(" UNION ALL ", parts)
            : $"SELECT {shown} FROM (SELECT {Casts(columns, _ => null)}, 0 AS {File}, 0::BIGINT AS {Position}) WHERE false";
    }

    private static string Group((int Index, ScanFile Item)[] group, IReadOnlyList<Column> columns, FileLease files, bool hasPositions)
    {
        ParquetFooter footer = files.Take(group[0].Item.File).Footer;
        DataFile[] deletes = [.. group.SelectMany(rows => rows.Item.Deletes).DistinctBy(file => file.Path)];
        string positions = hasPositions || deletes.Length > 0
            ? $", [{SqlText.List(group.Select(rows => $"{rows.Index}"))}][file_index::BIGINT + 1] AS {File}, file_row_number AS {Position}"
            : "";
        string paths = Read(group.Select(rows => files.Take(rows.Item.File).Path));
        string where = group[0].Item.Span is var (first, last) ? $" WHERE file_row_number BETWEEN {first} AND {last}" : "";
        string select = $"(SELECT {Casts(columns, footer.Find)}{positions} FROM {paths}{where})";
        string numbers = SqlText.List(group.Select(rows => $"({SqlText.Text(rows.Item.File.Path)}, {rows.Index})"));
        return deletes.Length == 0 ? select : $"""
            {select} ANTI JOIN (
                SELECT number AS {File}, pos AS {Position} FROM {Read(deletes.Select(file => files.Take(file).Path))}
                JOIN (VALUES {numbers}) f(file_path, number) USING (file_path)) USING ({File}, {Position})
            """;
    }

    private static string Casts(IReadOnlyList<Column> columns, Func<Column, ParquetColumn?> find) => SqlText.List(columns.Select(column =>
        $"{(find(column) is { } own ? SqlText.Name(own.Name) : "NULL")}::{SqlText.Type(column.Type)} AS {SqlText.Name(column.Name)}"));
}
