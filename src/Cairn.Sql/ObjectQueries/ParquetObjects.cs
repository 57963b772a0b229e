using System.Text;
using Cairn.Sql.Files;
using Cairn.Sql.Parquet;
using Cairn.Sql.Scans;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.ObjectQueries;

/// <summary>Chooses the columns and row groups to fetch from Parquet objects, and writes the SELECT over them.</summary>
/// <remarks>Invariant: the SELECT names only fetched columns and selects fetched rows by position, so DuckDB never reads a hole.</remarks>
/// <param name="scan">The objects.</param>
/// <param name="files">Their local copies, whose footers have been fetched.</param>
/// <param name="names">The names that the statement may use as columns, in lower case. Null means all.</param>
/// <param name="describe">Returns the SQL types of the columns of a file.</param>
internal sealed class ParquetObjects(
    ObjectScan scan, IReadOnlyList<CachedObject> files, IReadOnlyList<string>? names,
    Func<CachedObject, Task<IReadOnlyList<string>>> describe)
{
    private static readonly RowSpan NoRows = new(0, -1);

    // If nothing is left to fetch, the SELECT has all columns, so that an error can suggest the right name.
    private readonly HashSet<string>? _names = names is null || files.All(file => file.Has(null, null)) ? null : [.. names];

    public async Task<(ObjectSelect Select, List<FileNeed> Needs)> PlanAsync()
    {
        List<RowSpan?> spans = ChooseSpans();
        bool hasOneSchema = files.All(file => file.Footer.Signature == files[0].Footer.Signature);
        List<FileNeed> needs = [];
        ObjectSql sql = new(scan);
        foreach (var group in Enumerable.Range(0, files.Count).GroupBy(index => (files[index].Footer.Signature, Span: spans[index])))
        {
            RowSpan? span = group.Key.Span;
            int[] objects = span == NoRows ? [group.First()] : [.. group];
            ParquetFooter footer = files[objects[0]].Footer;
            if (footer.WideDecimal is { } wide)
            {
                throw TableException.Invalid($"The column {wide} of {scan.Objects[objects[0]].Address} is a decimal of more than "
                    + $"{ColumnTypes.MaxPrecision} digits, which cannot be read exactly. Export it as a narrower decimal or as text.");
            }

            if (footer.Columns.Count == 0)
            {
                continue;
            }

            (int Index, ParquetColumn Item)[] used =
                [.. footer.Columns.Index().Where(column => _names?.Contains(column.Item.Field.Name.ToLowerInvariant()) ?? true)];
            string filter = "WHERE false";
            if (span != NoRows)
            {
                Column[]? columns = Identify(footer, [.. used.Select(column => column.Item)]);
                needs.AddRange(objects.Select(index => new FileNeed(files[index], columns, span)));
                filter = span is null ? "" : $"WHERE source.file_row_number BETWEEN {span.First} AND {span.Last}";
            }

            IReadOnlyList<string>? types = null;
            if (!hasOneSchema)
            {
                types = await describe(files[objects[0]]);
            }

            ParquetScan source = new([.. objects.Select(index => files[index])]);
            IEnumerable<ObjectCell> cells = used.Select(
                column => new ObjectCell(column.Item.Field.Name, source.Field(column.Index), types?[column.Index]));
            sql.Add(objects, source.Reader, footer.Columns.Count, cells, filter);
        }

        return (new ObjectSelect(sql.Build(), [.. ListWarnings(needs)]), needs);
    }

    /// <summary>Names columns as the file cache expects them. Returns null, meaning all columns, if their IDs are ambiguous.</summary>
    private static Column[]? Identify(ParquetFooter footer, ParquetColumn[] used)
    {
        Column[] columns = Array.ConvertAll(used, column => new Column(column.Field.Id ?? 0, column.Field.Name, ""));
        return columns.Zip(used).All(pair => ReferenceEquals(footer.Find(pair.First), pair.Second)) ? columns : null;
    }

    private static ParquetColumn? Find(CachedObject file, string name) =>
        file.Footer.Columns.FirstOrDefault(column => Ascii.EqualsIgnoreCase(column.Field.Name, name));

    private IEnumerable<string> ListWarnings(List<FileNeed> needs) => needs.SelectMany(need => need.File.Footer.Columns)
        .Where(column => column.LosesNanoseconds).Select(column => column.Field.Name).Distinct()
        .Where(name => !scan.IsKeyColumn(name) && (names?.Contains(name.ToLowerInvariant()) ?? true))
        .Select(name => NanosecondWarnings.Describe(name, scan.Reference.Addresses[0]));

    /// <returns>The rows to read from each file, or null for all of its rows.</returns>
    private List<RowSpan?> ChooseSpans()
    {
        Func<CachedObject, IEnumerable<RowSpan>>[] exclusions = [.. scan.Reference.Filters.Select(ToExclusion)];
        List<RowSpan?> spans = [];
        (long wanted, int partial) = (scan.Reference.MaxRows, 0);
        foreach (CachedObject file in files)
        {
            IReadOnlyList<RowSpan> groups = file.Footer.Groups;
            RowSpan? span = null;
            foreach (RowSpan group in groups.Except(exclusions.SelectMany(exclude => exclude(file))).TakeWhile(_ => wanted > 0))
            {
                span = new RowSpan(span?.First ?? group.First, group.Last);
                wanted -= group.Last - group.First + 1;
            }

            bool isWhole = span is not null && (span == new RowSpan(0, groups[^1].Last) || ++partial > ScanSql.MaxSpans);
            spans.Add(isWhole ? null : span ?? NoRows);
        }

        return spans;
    }

    /// <summary>Returns a function that finds the row groups whose bounds rule out all alternatives of a filter.</summary>
    private Func<CachedObject, IEnumerable<RowSpan>> ToExclusion(IReadOnlyList<ColumnCondition> filter)
    {
        // If the objects disagree about the type, the statement compares converted values, to which the bounds do not apply.
        string name = filter[0].Column;
        string?[] types = [.. files.Select(file => Find(file, name)).OfType<ParquetColumn>()
            .Select(column => column.BoundTypes is [.., var widest] ? widest : null).Distinct()];
        if (scan.IsKeyColumn(name) || types is not [{ } type])
        {
            return _ => [];
        }

        Func<byte[]?, byte[]?, bool>?[] tests = [.. filter.Select(condition => FileFilter.FindExclusion(type, condition))];
        return file => (Find(file, name)?.Chunks ?? [])
            .Where(chunk => tests.All(isExcluded => isExcluded?.Invoke(chunk.Least, chunk.Greatest) == true))
            .Select(chunk => chunk.Rows);
    }
}
