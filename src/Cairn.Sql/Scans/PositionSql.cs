using Cairn.Sql.Files;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;

namespace Cairn.Sql.Scans;

/// <summary>Writes SELECTs of the columns File and Position. They read no data file.</summary>
internal static class PositionSql
{
    public const string Columns = $"{ScanSql.File}, {ScanSql.Position}";

    /// <summary>Selects the rows that the position deletes of these numbered files name. Returns null if there are none.</summary>
    public static string? SelectDeleted(IReadOnlyList<(int Index, ScanFile Item)> group, FileLease files)
    {
        string[] paths =
        [
            .. group.SelectMany(rows => rows.Item.Deletes).Where(file => !file.IsEqualityDeletes).DistinctBy(file => file.Path)
                .Select(file => files.PathOf(files.Take(file))),
        ];
        string numbers = SqlText.List(group.Select(rows => $"({SqlText.Text(rows.Item.File.Path)}, {rows.Index})"));
        return paths.Length == 0
            ? null
            : $"SELECT number AS {ScanSql.File}, pos AS {ScanSql.Position} FROM {ScanSql.Read(paths)} "
                + $"JOIN (VALUES {numbers}) f(file_path, number) USING (file_path)";
    }

    /// <summary>Selects the KeyRows of these numbered files. Returns null if there are none.</summary>
    /// <remarks>DuckDB parses one long text much faster than a list of numbers.</remarks>
    public static string? SelectKeyRows(IEnumerable<(int Index, ScanFile Item)> group) =>
        string.Join(',', group.SelectMany(rows => (rows.Item.KeyRows ?? []).Distinct().Select(row => ((long)rows.Index << 32) + row)))
            is { Length: > 0 } places
            ? $"SELECT (place >> 32)::INTEGER AS {ScanSql.File}, place & {uint.MaxValue} AS {ScanSql.Position} "
                + $"FROM (SELECT unnest(string_split('{places}', ','))::BIGINT AS place)"
            : null;

    /// <summary>Selects the rows that a job chooses.</summary>
    /// <param name="job">The job.</param>
    /// <param name="files">Its local files.</param>
    /// <param name="logPath">Where the log of its keys can be written for the worker.</param>
    public static string SelectChosen(DeleteJob job, FileLease files, string logPath)
    {
        (int Index, ScanFile Item)[] all = [.. job.From.Files.Index()];
        List<string> parts = [];
        if (job.Keys is not { } keys)
        {
            parts.AddRange(SelectDeleted(all, files) is { } deleted ? [$"SELECT DISTINCT {Columns} FROM ({deleted})"] : []);
            return Unite(parts);
        }

        // Only the data file can tell which of its rows an equality delete has removed.
        ILookup<bool, (int Index, ScanFile Item)> isLocated =
            all.ToLookup(rows => !job.IsInverted && rows.Item is { KeyRows: not null, EqualityFields: [] });
        if (SelectKeyRows(isLocated[true]) is { } located)
        {
            parts.Add(SelectDeleted([.. isLocated[true]], files) is { } deleted
                ? $"SELECT {Columns} FROM ({located}) ANTI JOIN ({deleted}) USING ({Columns})"
                : located);
        }

        if (isLocated.Contains(false))
        {
            string key = SqlText.Key(job.From.Columns);
            string? log = keys.Log.Count > 0 ? $"({LogSql.Write(logPath, keys)})" : null;
            parts.Add($"SELECT {Columns} FROM ({ScanSql.SelectWithPositions(job.From.Columns, isLocated[false], files)}) "
                + $"{(job.IsInverted ? "ANTI" : "SEMI")} JOIN "
                + $"(SELECT {key} FROM ({ScanSql.Select(keys, files, log, false)})) USING ({key})");
        }

        return Unite(parts);
    }

    private static string Unite(List<string> parts) => parts.Count > 0
        ? string.Join(" UNION ALL ", parts)
        : $"SELECT 0 AS {ScanSql.File}, 0::BIGINT AS {ScanSql.Position} WHERE false";
}
