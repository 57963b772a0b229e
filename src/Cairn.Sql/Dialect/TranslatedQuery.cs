using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>The outcome of a translation.</summary>
/// <param name="Sql">DuckDB's SQL. Null means that the statement is not PostgreSQL's SQL, and runs as it is.</param>
/// <param name="Warnings">The warnings for the caller.</param>
internal sealed record TranslatedQuery(string? Sql, IReadOnlyList<string> Warnings)
{
    /// <summary>The name of each column before repeated names got their suffixes.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>The indexes of the columns that hold a numeric as text.</summary>
    public IReadOnlyList<int> NumericColumns { get; init; } = [];

    /// <summary>Corrects DuckDB's description of the result.</summary>
    public IReadOnlyList<ResultColumn> Describe(IReadOnlyList<ResultColumn> columns, bool repeatsNames) =>
        columns.Count != Labels.Count ? columns :
        [
            .. columns.Select((column, index) => column with
            {
                Type = NumericColumns.Contains(index) ? ResultColumn.AnyDecimal : column.Type,
                Label = repeatsNames ? Labels[index] : null,
            }),
        ];
}
