using Cairn.Sql.Files;
using Cairn.Sql.Parquet;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Sql.Scans;

/// <summary>Narrows a search for one ID to the row groups whose bloom filters may have it.</summary>
/// <remarks>Purpose: DuckDB would skip the same row groups, but only after it has opened each file and read each filter in full.</remarks>
internal sealed class IdPruning(FileLease files)
{
    public async Task<TableScan> PruneAsync(TableScan scan, CancellationToken cancellationToken)
    {
        ColumnCondition? key = scan.Conditions.FirstOrDefault(condition => condition is { Column: "id", Operator: "=" });
        if (key?.FindColumn(scan.Columns) is not { } column
            || (column.Type, key.Kind) is not (("string" or "uuid", "text") or ("int" or "long", "text" or "number")))
        {
            return scan;
        }

        await files.PrepareAsync([scan with { Files = [.. scan.Files.Select(rows => rows with { Deletes = [] })] }], cancellationToken);
        (TableFile File, ByteRange[] Filters)[] stored =
        [
            .. from rows in scan.Files
               let file = files.Take(rows.File)
               let chunks = rows.Span is null ? file.Footer.Find(column)?.Chunks : null
               select (file, (chunks ?? []).Select(chunk => chunk.BloomFilter).OfType<ByteRange>().ToArray()),
        ];
        await FileCache.ForEachAsync(
            stored.Where(each => each.Filters.Length > 0 && each.File.Find(each.Filters) is null),
            (each, stop) =>
            {
                files.MakeRoom(each.File, each.Filters.Sum(filter => filter.Length));
                return each.File.FetchAsync(each.Filters, stop);
            },
            cancellationToken);

        List<ScanFile> kept = [];
        int spans = 0;
        foreach ((ScanFile rows, (TableFile file, ByteRange[] filters)) in scan.Files.Zip(stored))
        {
            using SafeFileHandle? local = filters.Length == 0 ? null : await file.OpenAsync(filters, cancellationToken);
            if ((local is null ? rows : Narrow(rows, file.Footer, local, column, key.Value)) is { } narrowed)
            {
                kept.Add(narrowed.Span is null || ++spans <= ScanSql.MaxSpans ? narrowed : narrowed with { Span = null });
            }
        }

        return scan with { Files = kept };
    }

    /// <summary>Returns the file with a span around the row groups that may have the ID, or null if none has it.</summary>
    private static ScanFile? Narrow(ScanFile rows, ParquetFooter footer, SafeFileHandle local, Column column, string id)
    {
        ParquetColumn own = footer.Find(column)!;
        if (!own.BoundTypes.Contains(column.Type) || BloomFilter.FindHash(own.BoundTypes[0], id) is not { } hash)
        {
            return rows;
        }

        RowSpan[] groups =
        [
            .. own.Chunks.Where(chunk => chunk.BloomFilter is not { } filter || !BloomFilter.Excludes(local, filter, hash))
                .Select(chunk => chunk.Rows),
        ];
        return groups is [] ? null
            : groups[0] == footer.Groups[0] && groups[^1] == footer.Groups[^1] ? rows
            : rows with { Span = new RowSpan(groups[0].First, groups[^1].Last) };
    }
}
