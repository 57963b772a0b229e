using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Maintenance;

/// <summary>Chooses files to rewrite as one: small files of a partition, a file with many deleted rows, or its many delete files.</summary>
internal static class CompactionPlan
{
    private const long SmallBytes = 64 << 20;
    private const long TargetBytes = 256 << 20;
    private const int LeastFiles = 8;
    private const int MostFiles = 500;

    // Rewriting a file of this size costs less than opening it in a few queries.
    private const long TinyBytes = 128 << 10;

    // A scan skips deleted rows cheaply, so a rewrite mostly saves their space.
    private const int RowsPerDelete = 10;

    /// <summary>Says why Cairn does not compact a table, or returns null if it does.</summary>
    public static string? FindObstacle(TableState table) => table switch
    {
        { IsManaged: true } => null,
        { IsMaintained: false } => $"Another engine created the table {table.Name}. Run ALTER TABLE ... ENABLE MAINTENANCE first.",
        { Metadata.FormatVersion: 1 } => $"The table {table.Name} has format version 1. Upgrade it to version 2 with its engine first.",
        _ when table.Metadata.Columns.Any(column => column.Type.Contains("fixed[", StringComparison.Ordinal)) =>
            $"Cairn cannot write the type fixed. Compact the table {table.Name} with another engine.",
        _ => null,
    };

    /// <summary>A restore can bring back a dropped column, which the files of a running compaction lack.</summary>
    public static bool HasRestoredColumn(TableMetadata planned, TableMetadata newest) =>
        newest.Columns.ExceptBy(planned.Columns.Select(column => column.Id), column => column.Id)
            .Any(column => column.Id <= planned.LastColumnId);

    /// <param name="files">The files of a table.</param>
    /// <param name="today">The first day that is still expected to receive rows.</param>
    /// <param name="parts">Scales the groups to the memory.</param>
    /// <param name="mergesAll">Whether any two small files of a partition are merged, whatever that costs.</param>
    public static IEnumerable<CompactionStep> Choose(
        IReadOnlyList<ScanFile> files, int today, TableEnvironment parts, bool mergesAll)
    {
        (long smallBytes, long targetBytes) = (parts.ScaleJob(SmallBytes), parts.ScaleJob(TargetBytes));
        HashSet<ScanFile> merged = [];
        // While a day is open, only files of about the same size are merged, so that no row is rewritten more than a few times.
        foreach (IEnumerable<ScanFile> similar in files.Where(scan => scan.File.SizeBytes < smallBytes).GroupBy(scan =>
            (scan.File.Partition, mergesAll || scan.File.Day < today ? 0 : SizeClassOf(scan))))
        {
            IEnumerable<ScanFile> chosen = similar;
            if (!mergesAll && similar.Count() < LeastFiles)
            {
                chosen = similar.First().File.Day < today ? LeaveOutDominant([.. similar]) : [];
            }

            long size = 0;
            ScanFile[] group =
                [.. chosen.Take(MostFiles).TakeWhile(scan => (size += scan.File.SizeBytes) <= targetBytes)];
            if (group.Length > 1)
            {
                merged.UnionWith(group);
                yield return new CompactionStep(group);
            }
        }

        foreach (ScanFile scan in files.Where(scan => !merged.Contains(scan) && scan.Deletes.Count > 0))
        {
            bool isSparse = scan.Deletes.Sum(file => file.Rows) * RowsPerDelete >= scan.File.Rows;
            if (isSparse || scan.Deletes.Count >= LeastFiles)
            {
                bool areOwn = scan.Deletes.All(file => file.IsPositionDeletes && file.ReferencedPath is not null);
                yield return new CompactionStep([scan], MergesOnlyDeletes: !isSparse && areOwn);
            }
        }
    }

    private static int SizeClassOf(ScanFile scan) =>
        (int)Math.Log(Math.Max(1, scan.File.SizeBytes / TinyBytes), LeastFiles);

    /// <summary>
    /// Leaves out a file that would grow by less than half. Each late row would otherwise rewrite its whole day.
    /// </summary>
    private static List<ScanFile> LeaveOutDominant(List<ScanFile> files)
    {
        while (files.MaxBy(scan => scan.File.SizeBytes) is { File.SizeBytes: > TinyBytes and var largest } dominant
            && files.Sum(scan => scan.File.SizeBytes) - largest < largest / 2)
        {
            files.Remove(dominant);
        }

        return files;
    }
}
