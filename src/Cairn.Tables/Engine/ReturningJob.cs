using Cairn.Tables.Schemas;

namespace Cairn.Tables.Engine;

/// <summary>Computes the RETURNING clause of a change.</summary>
/// <param name="Query">Reads no table, but only the view.</param>
/// <param name="View">The name under which the query reads the changed rows.</param>
/// <param name="Sink">Receives the result.</param>
public sealed record ReturningJob(QueryJob Query, string View, ReturningSink? Sink)
{
    /// <summary>Returns the query together with the definition of its view.</summary>
    /// <param name="columns">The columns of the table.</param>
    /// <param name="rows">
    /// A FROM clause with the changed rows in the columns c0, c1 and so on. Null gives no rows.
    /// </param>
    public QueryJob Over(IReadOnlyList<Column> columns, string? rows)
    {
        IEnumerable<string> cells = columns.Select((column, index) =>
            $"{(rows is null ? "NULL" : $"source.c{index}")}::{SqlText.TypeOf(column)} AS {SqlText.Name(column.Name)}");
        NamedQuery view = new(View, $"SELECT {SqlText.List(cells)} {rows ?? "WHERE false"}") { Columns = columns };
        return Query with { Statement = Query.Statement with { Views = [view] } };
    }
}
