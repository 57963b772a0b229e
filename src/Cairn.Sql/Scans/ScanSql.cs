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

    /// <summary>Each file with a span is a branch of the view, which takes time to plan. Further files are read in full.</summary>
    public const int MaxSpans = 16;

    private const string Filler = "\"cairn.filler\"";

    /// <param name="paths">Local files.</param>
    /// <param name="mayHideNaN">Their bounds may leave out NaN, so DuckDB must not rely on their upper bounds.</param>
    public static string Read(IEnumerable<string> paths, bool mayHideNaN = true) =>
        $"read_parquet([{SqlText.List(paths.Select(SqlText.Text))}], hive_partitioning = false"
        + (mayHideNaN ? ", can_have_nan = true)" : ")");

    /// <param name="scan">The table.</param>
    /// <param name="files">Its local files.</param>
    /// <param name="log">SQL for the rows of its log; null if there are none.</param>
    /// <param name="hasPositions">Adds the columns File and Position. The scan has no log then.</param>
    public static string Select(TableScan scan, FileLease files, string? log, bool hasPositions)
    {
        IReadOnlyList<Column> columns = scan.Columns;
        string names = SqlText.List(columns.Select(column => SqlText.Name(column.Name)));
        bool hidesKeys = log is not null && scan.HasUniqueIds;
        ILookup<bool, (int Index, ScanFile Item)> isLocated =
            scan.Files.Index().ToLookup(rows => hidesKeys && rows.Item.KeyRows is not null);
        List<string> parts = SelectGroups(columns, isLocated[false], files, hasPositions, hides: false);
        string key = scan.HasUniqueIds ? SqlText.Key(scan.Columns) : "";
        if (hidesKeys && parts.Count > 0)
        {
            parts = [$"SELECT * FROM ({string.Join(" UNION ALL ", parts)}) ANTI JOIN (SELECT {key} FROM {log}) USING ({key})"];
        }

        parts.AddRange(SelectGroups(columns, isLocated[true], files, hasPositions, hides: true));
        if (log is not null)
        {
            parts.Add($"SELECT {names} FROM {log}" + (scan.HasUniqueIds
                ? $" QUALIFY row_number() OVER (PARTITION BY {key} ORDER BY {LogSql.Written} DESC, {LogSql.Line} DESC) = 1"
                    + $" AND {LogSql.Deleted} IS NULL"
                : ""));
        }

        // For count(*), DuckDB reads the first column of a union, so that one is a constant.
        return parts switch
        {
            [] => SelectNone(columns, hasPositions),
            [var only] => only,
            _ => $"SELECT {names}{(hasPositions ? $", {PositionSql.Columns}" : "")} "
                + $"FROM ({string.Join(" UNION ALL ", parts.Select(part => $"SELECT true AS {Filler}, * FROM ({part})"))})",
        };
    }

    /// <summary>Selects the live rows of some of a scan's files, which keep their numbers.</summary>
    public static string SelectWithPositions(
        IReadOnlyList<Column> columns, IEnumerable<(int Index, ScanFile Item)> numbered, FileLease files) =>
        string.Join(" UNION ALL ", SelectGroups(columns, numbered, files, hasPositions: true, hides: false));

    public static string SelectNone(IReadOnlyList<Column> columns, bool hasPositions) =>
        $"SELECT {Nulls(columns)}{(hasPositions ? $", 0 AS {File}, 0::BIGINT AS {Position}" : "")} WHERE false";

    /// <summary>Reads files of one schema as "source". Aliases keep their columns from hiding file_index and file_row_number.</summary>
    public static string Source(IReadOnlyList<DataFile> group, FileLease files)
    {
        string aliases = SqlText.List(files.Take(group[0]).Footer.Columns.Select((_, index) => $"c{index}"));
        return $"{new ParquetScan([.. group.Select(files.Take)], files).Reader} AS source({aliases})";
    }

    /// <summary>Picks the number that belongs to the current file of "source".</summary>
    public static string ByFile(IEnumerable<long> numbers) => $"[{string.Join(", ", numbers)}][source.file_index::BIGINT + 1]";

    /// <summary>Returns the value of each column in the "source" of these files.</summary>
    public static IEnumerable<string> Project(
        IReadOnlyList<Column> columns, IReadOnlyList<DataFile> group, FileLease files)
    {
        ParquetScan source = new([.. group.Select(files.Take)]);
        ParquetFooter footer = files.Take(group[0]).Footer;
        Dictionary<ParquetColumn, int> places = new(ReferenceEqualityComparer.Instance);
        foreach (ParquetColumn own in footer.Columns)
        {
            places.Add(own, places.Count);
        }

        return columns.Select(column => footer.Find(column) switch
        {
            null => $"({PartitionSql.Constant(group[0], column)})::{SqlText.Type(column.Type)}",
            var own when column.Type is "int" or "long" && own.BoundTypes.ElementAtOrDefault(0) != column.Type =>
                ParquetScan.Widen(source.Field(places[own]), SqlText.Type(column.Type)),
            var own => new ColumnProjection(column.Mapping).Project(source.Field(places[own]), own.Field, column.Type),
        });
    }

    /// <summary>Selects each group of files. It can hide their KeyRows.</summary>
    private static List<string> SelectGroups(
        IReadOnlyList<Column> columns, IEnumerable<(int Index, ScanFile Item)> numbered, FileLease files, bool hasPositions, bool hides)
    {
        string names = SqlText.List(columns.Select(column => SqlText.Name(column.Name)));
        string shown = hasPositions ? $"{names}, {File}, {Position}" : names;

        // A file with a span is a group of its own. The files before it and behind it stay apart, which keeps the rows in order.
        int run = 0;
        return
        [
            .. numbered.Select(rows => hides ? rows : (rows.Index, Item: rows.Item with { KeyRows = null }))
                .GroupBy(rows => $"{files.Take(rows.Item.File).Footer.Signature} {rows.Item is not { Deletes: [], KeyRows: null or [] }} "
                    + $"{(rows.Item.Span is null ? run : -++run)} {FindConstants(rows.Item, columns, files)} "
                    + $"{rows.Item.EqualityFields.Count} {SqlText.List(rows.Item.OnlyColumns ?? [])}")
                .Select(group => $"SELECT {shown} FROM {PaddedGroup([.. group], columns, files, hasPositions)}"),
        ];
    }

    /// <summary>Adds NULL for the columns that are not read from these files.</summary>
    private static string PaddedGroup((int Index, ScanFile Item)[] group, IReadOnlyList<Column> columns, FileLease files, bool hasPositions)
    {
        IReadOnlyList<Column> read = group[0].Item.Restrict(columns);
        string rows = Group(group, read, files, hasPositions);
        return read.Count == columns.Count ? rows : $"(SELECT *, {Nulls(columns.Except(read))} FROM {rows})";
    }

    private static string Group((int Index, ScanFile Item)[] group, IReadOnlyList<Column> columns, FileLease files, bool hasPositions)
    {
        DataFile[] data = [.. group.Select(rows => rows.Item.File)];
        string[] removed = [.. new[] { PositionSql.SelectDeleted(group, files), PositionSql.SelectKeyRows(group) }.OfType<string>()];
        string positions = hasPositions || removed.Length > 0
            ? $", {ByFile(group.Select(rows => (long)rows.Index))} AS {File}, source.file_row_number AS {Position}"
            : "";
        EqualitySql equalities = new([.. group.Select(rows => rows.Item)], files);
        string where = group[0].Item.Span is var (first, last) ? $" WHERE source.file_row_number BETWEEN {first} AND {last}" : "";
        string select = $"(SELECT {Casts(columns, data, files)}{positions}{equalities.SelectKeys()} "
            + $"FROM {Source(data, files)}{where}) AS data{equalities.Join()}";
        return removed.Length == 0 ? select : $"{select} ANTI JOIN ({string.Join(" UNION ALL ", removed)}) USING ({PositionSql.Columns})";
    }

    /// <summary>Only files that agree in these values can be read together.</summary>
    private static string FindConstants(ScanFile rows, IReadOnlyList<Column> columns, FileLease files) => rows.File.PartitionValues is null
        ? ""
        : SqlText.List(rows.WithKeyColumns(columns)
            .Where(column => files.Take(rows.File).Footer.Find(column) is null)
            .Select(column => PartitionSql.Constant(rows.File, column)));

    private static string Casts(IReadOnlyList<Column> columns, DataFile[] group, FileLease files) => SqlText.List(
        Project(columns, group, files).Zip(columns, (value, column) => $"{value} AS {SqlText.Name(column.Name)}"));

    private static string Nulls(IEnumerable<Column> columns) =>
        SqlText.List(columns.Select(column => $"NULL::{SqlText.Type(column.Type)} AS {SqlText.Name(column.Name)}"));
}
