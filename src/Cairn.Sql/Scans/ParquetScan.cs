using Cairn.Sql.Files;

namespace Cairn.Sql.Scans;

/// <summary>Writes the SQL that reads Parquet files of one schema under the name "source".</summary>
/// <remarks>Invariant: DuckDB uses a statistic of the files only where it gives the result of a full scan.</remarks>
internal sealed class ParquetScan(IReadOnlyList<CachedFile> files)
{
    /// <summary>The call of the table function, without an alias.</summary>
    public string Reader => ScanSql.Read(files.Select(file => file.Path), files.Any(file => file.Footer.MayHideNaN));

    /// <summary>Returns the value of the column at this position, which must have the alias c0, c1 and so on.</summary>
    /// <remarks>With one argument, greatest returns that argument, but the optimizer cannot see through it.</remarks>
    public string Field(int index) => files.Any(file => file.Footer.Columns[index].HasMisleadingStatistics)
        ? $"greatest(source.c{index})"
        : $"source.c{index}";
}
