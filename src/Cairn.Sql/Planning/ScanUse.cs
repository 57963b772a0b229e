using Cairn.Tables.Engine;

namespace Cairn.Sql.Planning;

/// <summary>What a plan does with one of its scans of a table.</summary>
/// <param name="Table">The name of the table in DuckDB.</param>
/// <param name="Conditions">Rows that fail one of these have no effect on the answer.</param>
/// <param name="DescendingBy">The plan wants only the rows with the greatest values of this column. Null if it wants all.</param>
internal sealed record ScanUse(string Table, IReadOnlyList<ColumnCondition> Conditions, string? DescendingBy);
