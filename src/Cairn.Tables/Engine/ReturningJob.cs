using Cairn.Tables.Schemas;

namespace Cairn.Tables.Engine;

/// <summary>Computes the RETURNING clause of a change.</summary>
/// <param name="Query">Reads no table, but only the view.</param>
/// <param name="View">The name under which the query reads the changed rows.</param>
/// <param name="Sink">Receives the result.</param>
public sealed record ReturningJob(QueryJob Query, string View, ReturningSink? Sink)
{
    /// <summary>The query reads these columns through views of their own, whose rows have the same order.</summary>
    public IReadOnlyList<CarriedColumn> Carried { get; init; } = [];

    /// <summary>Returns the query together with the definition of its view.</summary>
    /// <param name="columns">The columns of the table.</param>
    /// <param name="rows">
    /// A FROM clause with the changed rows in the columns c0, c1 and so on, with the carried columns last. Null gives
    /// no rows.
    /// </param>
    public QueryJob Over(IReadOnlyList<Column> columns, string? rows)
    {
        (string View, ResultColumn Column)[] all =
        [
            .. columns.Select(column => (View, new ResultColumn(column.Name, SqlText.TypeOf(column)))),
            .. Carried.Select(carried => (carried.View, carried.Column)),
        ];
        IEnumerable<NamedQuery> views =
            from cell in all.Index()
            let value = rows is null ? "NULL" : $"source.c{cell.Index}"
            let column = cell.Item.Column
            group $"{value}::{column.Type} AS {SqlText.Name(column.Name)}" by cell.Item.View into cells
            select new NamedQuery(cells.Key, $"SELECT {SqlText.List(cells)} {rows ?? "WHERE false"}")
            {
                Columns = cells.Key == View ? columns : [],
            };
        return Query with { Statement = Query.Statement with { Views = [.. views] } };
    }
}
