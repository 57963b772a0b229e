using System.Text.RegularExpressions;

namespace Cairn.Sql.Safety;

/// <summary>Names the valid SQL that DuckDB parses but cannot run, by the beginning of DuckDB's message.</summary>
/// <remarks>Purpose: such a message describes the generated SQL, which the caller has never seen.</remarks>
internal static class EngineLimits
{
    private const string UseFrom = "Call the function in FROM.";
    private const string UseLiteral = "Use a literal.";

    private static readonly (string Pattern, string Construct, string Remedy)[] Limits =
    [
        ("Nested UNNEST calls", "nested functions that return sets", UseFrom),
        ("UNNEST not supported here|UNNEST.* for correlated", "a function that returns a set in this place", UseFrom),
        ("Separator argument to StringAgg", "a separator of string_agg that is not constant", UseLiteral),
        ("QUANTILE (can only take constant|(argument|parameter).* NULL)",
            "a percentile that is NULL or not constant", UseLiteral),
        ("In a DISTINCT aggregate, ORDER BY", "this ORDER BY in an aggregate with DISTINCT",
            "Use SELECT DISTINCT in a subquery."),
        ("Join condition for non-inner LATERAL", "this condition in an outer join with LATERAL",
            "Move it into the subquery, and join ON true."),
        ("Cannot perform non-inner join on (subquery|correlated)|Unsupported join type for flattening",
            "an outer join that depends on a subquery or on an outer query", "Compute the value before the join."),
        ("Non-inner join on correlated", "an outer join that depends on an outer query", "Join in the outer query."),
        ("subqueries in lambda", "a subquery in a lambda, or in CASE or NULLIF of a random value",
            "Compute it in FROM."),
        ("Correlated columns not supported in LIMIT|Non-constant (limit|offset) not supported",
            "a computed LIMIT or OFFSET in a subquery that depends on an outer query", "Use row_number."),
        ("[Cc]orrelated columns in window functions", "a column of an outer query in a window function",
            "Use a join."),
        (".* is a table function but it was used as a scalar", "this function in the select list", UseFrom),
        ("Interval (with mix of negative/positive|infinite bounds)|RANGE with (composite|infinite)",
            "a series with infinite bounds or a step with mixed signs", "Multiply a series of integers."),
        ("Could not convert (Month|Day) to Microseconds", "intervals beyond 290,000 years here", "Extract the years."),
        ("(LIMIT or OFFSET|ORDER BY) in a recursive", "ORDER BY or LIMIT in a recursive query", "Use a subquery."),
        ("Type INT32 with value [0-9]+-", "timestamps after the year 294246", "Use dates."),
        ("Option 'g' ", "the flag g outside regexp_replace", "Omit it."),
        ("Nested lateral joins", "nested LATERAL joins", "Use a WITH clause for the inner one."),
        ("array_length for lists with dimensions", "array_length for a further dimension", "Use len."),
        ("Could not convert string \"NaN\" to DECIMAL", "NaN in a numeric with a precision", "Use double precision."),
    ];

    /// <summary>Returns Cairn's message, or null if the error is none of these.</summary>
    public static string? Find(string message) => Limits
        .Where(limit => Regex.IsMatch(message, $"^(?:{limit.Pattern})"))
        .Select(limit => $"Cairn does not support {limit.Construct}. {limit.Remedy}")
        .FirstOrDefault();
}
