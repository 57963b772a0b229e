using Cairn.Tables.Engine;
using Cairn.Tables.Parsing;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Queries;

/// <summary>Finds the columns of a query that has only some of the clauses of a change.</summary>
internal static class PartialQuery
{
    /// <param name="planner">Checks the query and the permissions that it needs.</param>
    /// <param name="select">A SELECT that ends with its FROM clause.</param>
    /// <param name="request">The request of the whole change.</param>
    /// <param name="cancellationToken">Stops the worker.</param>
    public static async Task<IReadOnlyList<ResultColumn>> DescribeAsync(
        QueryPlanner planner, ParsedSql select, QueryRequest request, CancellationToken cancellationToken)
    {
        // The engine rejects gaps in the numbers of parameters, so a condition mentions those of the other clauses.
        string[] others = [.. NumbersIn(StatementParser.NumberParameters(request.Syntax))
            .Except(NumbersIn(select)).Select(number => $"${number}::VARCHAR")];
        string sql = others.Length == 0 ? select.Text : $"{select.Text} WHERE concat({SqlText.List(others)}) = ''";
        return (await planner.DescribeAsync(request with { Sql = sql }, cancellationToken)).Columns;
    }

    private static IEnumerable<int> NumbersIn(ParsedSql sql) =>
        sql.Tokens.Select(token => token.ParameterNumber).OfType<int>();
}
