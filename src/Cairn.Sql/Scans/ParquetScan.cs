using Cairn.Sql.Files;

namespace Cairn.Sql.Scans;

/// <summary>Writes the SQL that reads Parquet files of one schema under the name "source".</summary>
/// <remarks>Invariant: DuckDB uses a statistic of the files only where it gives the result of a full scan.</remarks>
internal sealed class ParquetScan(IReadOnlyList<CachedFile> files, FileLease? lease = null)
{
    /// <summary>The call of the table function, without an alias.</summary>
    public string Reader =>
        ScanSql.Read(files.Select(file => lease?.PathOf(file) ?? file.Path), files.Any(file => file.Footer.MayHideNaN));

    /// <summary>Casts an integer column to a wider integer type.</summary>
    /// <remarks>
    /// For ORDER BY with LIMIT, DuckDB passes its current boundary through a plain cast, and truncates it to the
    /// narrow type. A boundary from a file with the wide type would then exclude the wrong rows.
    /// </remarks>
    public static string Widen(string value, string type) => $"{Hide(value)}::{type}";

    /// <summary>Returns the value of the column at this position, which must have the alias c0, c1 and so on.</summary>
    public string Field(int index) => files.Any(file => file.Footer.Columns[index].HasMisleadingStatistics)
        ? Hide($"source.c{index}")
        : $"source.c{index}";

    /// <summary>Keeps DuckDB from applying statistics or filters to the original column of a value.</summary>
    /// <remarks>With one argument, greatest returns that argument, but the optimizer cannot see through it.</remarks>
    public static string Hide(string value) => $"greatest({value})";
}
