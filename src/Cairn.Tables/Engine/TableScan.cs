using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Engine;

/// <summary>The rows of a table at one moment: files without their deleted rows, and the log.</summary>
/// <param name="TableId">The table.</param>
/// <param name="Columns">In the order in which they are shown.</param>
/// <param name="Files">Data files.</param>
/// <param name="Log">Rows that are in no file yet.</param>
/// <param name="HasUniqueIds">The last row of an id in the log hides all other rows of that id, and so does a deletion.</param>
public sealed record TableScan(
    string TableId, IReadOnlyList<Column> Columns, IReadOnlyList<ScanFile> Files, IReadOnlyList<LogObject> Log, bool HasUniqueIds)
{
    /// <summary>Rows that fail one of these have no effect on the answer, so the engine may leave them out.</summary>
    public IReadOnlyList<ColumnCondition> Conditions { get; init; } = [];

    /// <summary>The caller may not see all of its rows, so it must not learn their number or size.</summary>
    public bool HasHiddenRows { get; init; }

    /// <summary>For a write: turns the SQL for its rows into the SQL for those that are written. Both are in parentheses.</summary>
    public Func<string, string> SelectWritten { get; init; } = static rows => rows;
}
