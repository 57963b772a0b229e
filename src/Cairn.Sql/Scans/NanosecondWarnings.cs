using Cairn.Sql.Files;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Scans;

/// <summary>Warns if a statement reads times with less precision than a Parquet file has.</summary>
/// <remarks>
/// Purpose: DuckDB drops the digits while it decodes a page, so no SQL can check whether they are zero. A refusal would
/// also reject the many files that have the unit only because it is the default of their writer.
/// </remarks>
internal static class NanosecondWarnings
{
    public static string Describe(string column, string source) =>
        $"The column {column} of {source} is stored in nanoseconds, but is read in microseconds. "
        + "Any further digits are cut off.";

    /// <summary>Checks the tables of a statement, whose files must have been fetched.</summary>
    public static void Send(QueryJob job, IReadOnlyList<TableScan> scans, FileLease files)
    {
        foreach ((TableReference table, TableScan scan) in job.Statement.Tables.Zip(scans))
        {
            foreach (Column column in scan.Columns.Where(column => MayHoldTimes(column) && IsNamed(column)))
            {
                if (scan.Files.Any(rows => files.Take(rows.File).Footer.Find(column) is { HasNanoseconds: true }))
                {
                    job.Warn(Describe(column.Name, $"the table {table.Name}"));
                }
            }
        }

        bool IsNamed(Column column) => job.Statement.Columns?.Contains(column.Name.ToLowerInvariant()) ?? true;
    }

    private static bool MayHoldTimes(Column column) => column.Type.Contains("time", StringComparison.Ordinal);
}
