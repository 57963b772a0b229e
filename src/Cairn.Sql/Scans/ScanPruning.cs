using System.Globalization;
using System.Text.Json;
using Cairn.Sql.Files;
using Cairn.Sql.Parquet;
using Cairn.Sql.Worker;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Sql.Scans;

/// <summary>Narrows a scan to the row groups that can meet its conditions, so that the others are not fetched.</summary>
/// <remarks>
/// Purpose: (1) bloom filters rule out the row groups that lack an id; (2) the bounds in a footer rule out row groups; (3) for a key
/// whose bounds rule out nothing, a worker searches the key's column first. The last two steps skip files that are in the cache,
/// because DuckDB leaves out the same groups. Step 1 includes them, because DuckDB would read each bloom filter in full.
/// Invariant: the view filters by the positions of the span, so no answer depends on what DuckDB concludes from bounds.
/// </remarks>
/// <param name="cache">Fetches footers and keys.</param>
/// <param name="files">The statement's lease.</param>
/// <param name="ask">Runs a query of ours on a worker.</param>
internal sealed class ScanPruning(FileCache cache, FileLease files, Func<WorkerRequest, CancellationToken, Task<WorkerAnswer>> ask)
{
    // Each file with a span is a branch of the view, which takes time to plan. Further files are read in full.
    public const int MaxSpans = 16;

    // A column that packs into less has so few values that most row groups hold each of them.
    private const int LeastKeyBytesPerRow = 2;

    // A repeated statement searches again and then reads the groups that it found. If it finds more than one in so many, it is
    // cheaper to fetch all once.
    private const int GroupsPerHit = 4;

    // Fetching this span of a column fetches only its bloom filters.
    private static readonly RowSpan NoRows = new(-1, -1);

    public async Task<TableScan> PruneAsync(TableScan scan, CancellationToken cancellationToken)
    {
        scan = await FilterIdsAsync(scan, cancellationToken); // (1)
        IReadOnlyList<Column> columns = files.ColumnsOf(scan);
        HashSet<ScanFile> lacking = new(
            scan.Files.Where(rows => scan.Conditions.Count > 0 && rows.File.SizeBytes > CachedFile.WholeBytes
                && !files.Take(rows.File).Has(columns, null)),
            ReferenceEqualityComparer.Instance);
        if (lacking.Count == 0)
        {
            return scan;
        }

        await cache.FetchAsync(lacking.Select(rows => new FileNeed(files.Take(rows.File), [], null)), cancellationToken);
        scan = With(scan, scan.Files.Select(rows => lacking.Contains(rows) ? Narrow(rows, FindByBounds(scan, rows)) : rows)); // (2)
        return await SearchAsync(scan, columns, cancellationToken); // (3)
    }

    private static TableScan With(TableScan scan, IEnumerable<ScanFile?> narrowed)
    {
        int spans = 0;
        return scan with
        {
            Files = [.. narrowed.OfType<ScanFile>()
                .Select(rows => rows.Span is null || ++spans <= MaxSpans ? rows : rows with { Span = null })],
        };
    }

    /// <summary>The constant of an equality, if a parameter with this value compares as it does.</summary>
    private static JsonElement? FindValue(Column column, ColumnCondition condition) =>
        (condition.Operator, column.Type, condition.Kind) switch
        {
            ("=", "string", "text") => JsonSerializer.SerializeToElement(condition.Value),
            ("=", "int" or "long" or "double", "number") when long.TryParse(
                condition.Value, CultureInfo.InvariantCulture, out long whole) =>
                JsonSerializer.SerializeToElement(whole),
            _ => null,
        };

    private ParquetFooter FooterOf(ScanFile rows) => files.Take(rows.File).Footer;

    private IEnumerable<RowSpan> GroupsOf(ScanFile rows) => FooterOf(rows).Groups.Where(group => group.Overlaps(rows.Span));

    /// <summary>The file with a span around these row groups; null if there are none.</summary>
    private ScanFile? Narrow(ScanFile rows, IReadOnlyList<RowSpan> groups) => groups is [] ? null
        : groups[0] == FooterOf(rows).Groups[0] && groups[^1] == FooterOf(rows).Groups[^1] ? rows
        : rows with { Span = new RowSpan(groups[0].First, groups[^1].Last) };

    private async Task<TableScan> FilterIdsAsync(TableScan scan, CancellationToken cancellationToken)
    {
        ColumnCondition? key = scan.Conditions.FirstOrDefault(condition => condition is { Column: "id", Operator: "=" });
        if (key?.FindColumn(scan.Columns) is not { } column
            || (column.Type, key.Kind) is not (("string" or "uuid", "text") or ("int" or "long", "text" or "number")))
        {
            return scan;
        }

        await cache.FetchAsync(scan.Files.Select(rows => new FileNeed(files.Take(rows.File), [column], NoRows)), cancellationToken);
        return With(scan, scan.Files.Select(rows => FilterIds(rows, column, key.Value)));
    }

    private ScanFile? FilterIds(ScanFile rows, Column column, string id)
    {
        if (FooterOf(rows).Find(column) is not { } own || !own.BoundTypes.Contains(column.Type)
            || BloomFilter.FindHash(own.BoundTypes[0], id) is not { } hash)
        {
            return rows;
        }

        using SafeFileHandle local = File.OpenHandle(files.Take(rows.File).Path, share: FileShare.ReadWrite);
        return Narrow(rows, [.. own.Chunks
            .Where(chunk => chunk.BloomFilter is not { } filter || !BloomFilter.Excludes(local, filter, hash))
            .Select(chunk => chunk.Rows)]);
    }

    private List<RowSpan> FindByBounds(TableScan scan, ScanFile rows)
    {
        HashSet<RowSpan> excluded = [];
        foreach (ColumnCondition condition in scan.Conditions)
        {
            if (condition.FindColumn(scan.Columns) is { } column && FooterOf(rows).Find(column) is { } own
                && own.BoundTypes.Contains(column.Type) && FileFilter.FindExclusion(column.Type, condition) is { } isExcluded)
            {
                excluded.UnionWith(own.Chunks.Where(chunk => isExcluded(chunk.Least, chunk.Greatest)).Select(chunk => chunk.Rows));
            }
        }

        return [.. GroupsOf(rows).Where(group => !excluded.Contains(group))];
    }

    private async Task<TableScan> SearchAsync(TableScan scan, IReadOnlyList<Column> columns, CancellationToken cancellationToken)
    {
        ScanFile[] lacking = [.. scan.Files.Where(rows => rows.File.SizeBytes > CachedFile.WholeBytes
            && !files.Take(rows.File).Has(columns, rows.Span))];
        int groups = lacking.Sum(rows => GroupsOf(rows).Count());
        if (groups < GroupsPerHit || FindKey(scan, columns, lacking) is not { } key)
        {
            return scan;
        }

        Column column = key.FindColumn(columns)!;
        TableScan keys = new(scan.TableId, [column], [.. lacking.Select(rows => rows with { Deletes = [] })], [], false);
        await cache.FetchAsync(lacking.Select(rows => new FileNeed(files.Take(rows.File), [column], rows.Span)), cancellationToken);
        WorkerRequest search = new(
            WorkerAction.Run,
            $"SELECT concat_ws(' ', {ScanSql.File}, min({ScanSql.Position}), max({ScanSql.Position})) "
            + $"FROM ({ScanSql.Select(keys, files, null, hasPositions: true)}) WHERE {SqlText.Name(column.Name)} = $1 "
            + $"GROUP BY {ScanSql.File}") { Parameters = [FindValue(column, key)!.Value] };
        Dictionary<ScanFile, IReadOnlyList<RowSpan>> found = new(ReferenceEqualityComparer.Instance);
        Array.ForEach(lacking, rows => found[rows] = []);
        foreach (string line in (await ask(search, cancellationToken)).Texts)
        {
            long[] numbers = Array.ConvertAll(line.Split(' '), text => long.Parse(text, CultureInfo.InvariantCulture));
            found[lacking[numbers[0]]] = [.. GroupsOf(lacking[numbers[0]]).Where(group => group.Overlaps(new(numbers[1], numbers[2])))];
        }

        return found.Values.Sum(hits => hits.Count) * GroupsPerHit > groups
            ? scan
            : With(scan, scan.Files.Select(rows => found.TryGetValue(rows, out var hits) ? Narrow(rows, hits) : rows));
    }

    /// <summary>An equality on a column with many values, whose search can spare more bytes than it reads.</summary>
    private ColumnCondition? FindKey(TableScan scan, IReadOnlyList<Column> columns, ScanFile[] lacking) =>
        scan.Conditions.FirstOrDefault(condition =>
        {
            if (condition.FindColumn(columns) is not { } column || FindValue(column, condition) is null)
            {
                return false;
            }

            Column[] others = [.. columns.Where(other => other != column)];
            long keyBytes = lacking.Sum(rows => FooterOf(rows).Find(column)?.GetRanges(rows.Span).Sum(range => range.Length) ?? 0);
            return keyBytes >= LeastKeyBytesPerRow * lacking.SelectMany(GroupsOf).Sum(group => group.Last - group.First + 1)
                && keyBytes < lacking.Sum(rows => files.Take(rows.File).GetMissing(others, rows.Span).Sum(range => range.Length));
        });
}
