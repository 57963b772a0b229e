namespace Cairn.Tables.Engine;

/// <param name="Name">The table, perhaps with its namespace.</param>
/// <param name="View">The name under which the text to run reads it.</param>
/// <param name="Snapshot">From AT (VERSION => ...).</param>
/// <param name="Time">From AT (TIMESTAMP => ...).</param>
/// <param name="Conditions">Conditions that every row of the table must meet to have an effect on the answer.</param>
public sealed record TableReference(
    string Name, string View, long? Snapshot, DateTimeOffset? Time, IReadOnlyList<ColumnCondition> Conditions);
