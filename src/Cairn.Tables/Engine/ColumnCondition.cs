using Cairn.Tables.Schemas;

namespace Cairn.Tables.Engine;

/// <summary>A comparison of a column with a constant.</summary>
/// <param name="Column">In lower case.</param>
/// <param name="Operator">One of =, &lt;, &lt;=, &gt; and &gt;=.</param>
/// <param name="Kind">text, number (a whole one), time (text that is cast to a date or a timestamp), stored, or parameter.</param>
/// <param name="Value">The constant, or the number of the parameter.</param>
public sealed record ColumnCondition(string Column, string Operator, string Kind, string Value)
{
    /// <summary>The kind of a constant that has the column's own type, as the whole number that a file stores for it.</summary>
    public const string StoredKind = "stored";

    /// <summary>For a parameter that is cast, the kind of constant that the cast produces.</summary>
    public string? CastKind { get; init; }

    /// <summary>
    /// The statement has another time zone than UTC, so a time can mean an instant up to a day earlier or later.
    /// </summary>
    public bool IsLocalTime { get; init; }

    public Column? FindColumn(IReadOnlyList<Column> columns) =>
        columns.FirstOrDefault(column => column.Name.Equals(Column, StringComparison.OrdinalIgnoreCase));
}
