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
                + $"{(rows.Item.Span is null ? run : -++run)} {FindConstants(rows.Item.File, columns, files)} "
                + SqlText.List(rows.Item.OnlyColumns ?? []))
            .Select(group => $"SELECT {shown} FROM {PaddedGroup([.. group], columns, files, hasPositions)}")];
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
            : $"SELECT {shown} FROM (SELECT {Casts(columns, null, null)}, 0 AS {File}, 0::BIGINT AS {Position}) WHERE false";
    }

    /// <summary>Adds NULL for the columns that are not read from these files.</summary>
    private static string PaddedGroup((int Index, ScanFile Item)[] group, IReadOnlyList<Column> columns, FileLease files, bool hasPositions)
    {
        IReadOnlyList<Column> read = group[0].Item.Restrict(columns);
        string rows = Group(group, read, files, hasPositions);
        return read.Count == columns.Count ? rows : $"(SELECT *, {Casts([.. columns.Except(read)], null, null)} FROM {rows})";
    }

    private static string Group((int Index, ScanFile Item)[] group, IReadOnlyList<Column> columns, FileLease files, bool hasPositions)
    {
        ParquetFooter footer = files.Take(group[0].Item.File).Footer;
        DataFile[] deletes = [.. group.SelectMany(rows => rows.Item.Deletes).DistinctBy(file => file.Path)];
        string positions = hasPositions || deletes.Length > 0
            ? $", [{SqlText.List(group.Select(rows => $"{rows.Index}"))}][source.file_index::BIGINT + 1] AS {File}, "
                + $"source.file_row_number AS {Position}"
            : "";

        // The columns get aliases, so that none hides file_index or file_row_number, which DuckDB adds.
        string aliases = SqlText.List(footer.Columns.Select((_, index) => $"c{index}"));
        string paths = $"{Read(group.Select(rows => files.Take(rows.Item.File).Path))} AS source({aliases})";
        string where = group[0].Item.Span is var (first, last) ? $" WHERE source.file_row_number BETWEEN {first} AND {last}" : "";
        string select = $"(SELECT {Casts(columns, group[0].Item.File, footer)}{positions} FROM {paths}{where})";
        string numbers = SqlText.List(group.Select(rows => $"({SqlText.Text(rows.Item.File.Path)}, {rows.Index})"));
        return deletes.Length == 0 ? select : $"""
            {select} ANTI JOIN (
                SELECT number AS {File}, pos AS {Position} FROM {Read(deletes.Select(file => files.Take(file).Path))}
                JOIN (VALUES {numbers}) f(file_path, number) USING (file_path)) USING ({File}, {Position})
            """;
    }

    /// <summary>Only files that agree in these values can be read together.</summary>
    private static string FindConstants(DataFile file, IReadOnlyList<Column> columns, FileLease files) => file.PartitionValues is null
        ? ""
        : SqlText.List(columns
            .Where(column => files.Take(file).Footer.Find(column) is null)
            .Select(column => PartitionSql.Constant(file, column)));

    private static string Casts(IReadOnlyList<Column> columns, DataFile? file, ParquetFooter? footer)
    {
        Dictionary<ParquetColumn, int> places = new(ReferenceEqualityComparer.Instance);
        foreach (ParquetColumn own in footer?.Columns ?? [])
        {
            places.Add(own, places.Count);
        }

        return SqlText.List(columns.Select(column =>
        {
            ParquetColumn? own = footer?.Find(column);
            string value = own is null
                ? $"({(file is null ? "NULL" : PartitionSql.Constant(file, column))})::{SqlText.Type(column.Type)}"
                : new ColumnProjection(column.Mapping).Project($"source.c{places[own]}", own.Field, column.Type);
            return $"{value} AS {SqlText.Name(column.Name)}";
        }));
    }
}
