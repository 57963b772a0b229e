using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Scans;

/// <summary>Keeps rows that were deleted or replaced from making a statement fail.</summary>
/// <remarks>
/// Purpose: DuckDB evaluates conditions while it reads a file, before the join that removes the deleted rows. That is
/// fast and never changes a result, but a division or a cast can fail on such a row. A statement that fails on a value
/// therefore runs once more, over scans that no condition can enter. Only the second outcome is reported.
/// </remarks>
internal static class DeletedRows
{
    /// <summary>A worker may also hold log objects that are not part of the scan.</summary>
    public static bool MayBeIn(TableScan scan) => scan.Log.Count > 0 || scan.Files.Any(file => file.Deletes.Count > 0);

    /// <summary>A failure with a position was found before any row was read. Constraints see only live rows.</summary>
    public static bool MayHaveCaused(TableException failure, QueryJob job) =>
        failure is { Error: TableError.Invalid, Position: null }
        && failure.Condition is not (SqlCondition.NotNullViolation or SqlCondition.CheckViolation
            or SqlCondition.CardinalityViolation)
        && job.Scans.Any(MayBeIn);

    /// <summary>DuckDB moves no condition of a statement below an OFFSET.</summary>
    public static string RemoveFirst(string select) => $"SELECT * FROM ({select}) OFFSET 0";
}
