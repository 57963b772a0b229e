using System.Text.RegularExpressions;
using Cairn.Tables;
using Cairn.Tables.Parsing;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>Names the part of PostgreSQL's query syntax on which a statement has failed.</summary>
/// <remarks>
/// Purpose: DuckDB reports valid SQL that it lacks as a mistake, and the caller would search for a typo.
/// Invariant: only a statement that has already failed is examined, so a false match changes only the error.
/// A pattern matches whole tokens, which are in lower case and separated by spaces. Each string is a single quote, and
/// each name in quotes is a double quote, so their content matches nothing.
/// </remarks>
internal static class UnsupportedSyntax
{
    private const string Omit = "Omit it.";
    private const string ListColumns = "List the columns.";
    private const string Clocks = "(current_time|current_timestamp|localtime|localtimestamp)";

    private static readonly Rule[] Grammar =
    [
        new("for (update|share|no key update|key share)", "row locks such as FOR UPDATE", "Omit the clause."),
        new("rows? with ties", "FETCH WITH TIES", "Filter on rank()."),
        new("between symmetric", "BETWEEN SYMMETRIC", "Use least and greatest."),
        new("using (<|>|~<~|~>~)", "ORDER BY with USING", "Use ASC or DESC."),
        new(@"rows from \(", "ROWS FROM", "Call the functions in the select list."),
        new(@"(like|ilike|!?~~?\*?|@>|<@|&&|\^@) (any|all|some) \(", "ANY and ALL with this operator",
            "Use EXISTS with unnest."),
        new(@"similar (to )?\S+ escape", "SIMILAR with ESCAPE", "Use a regular expression."),
        new(@"is (not )?(nfk?[cd] )?normalized", "IS NORMALIZED", "Use nfc_normalize."),
        new("is (not )?json", "IS JSON", "Use json_valid."),
        new(@"json_(object|array)(agg)? \( (select|\S+ (:|value|returning|format))|(absent|null) on null",
            "the constructors of SQL/JSON", "Use json_build_object or json_agg."),
        new(@"xml(concat|element|exists|forest|parse|pi|root|serialize|table) \(|is (not )?document", "XML",
            "Process the text in your application."),
        new(@"(year|day|hour|minute) to (month|hour|minute|second)|(interval|second) \( \d \)",
            "an interval with a range of fields or a precision", "Write the units in the text, as in '1 day 2 hours'."),
        new(@"(dense_rank|percent_rank|rank|cume_dist) \( (?!\) )(\S+ ){1,40}within group",
            "hypothetical-set aggregates", "Use count with FILTER."),
        new(@"group by (distinct|all (?!order |having |limit |\) )\S+)", "a quantifier after GROUP BY", Omit),
        new(@"select( (from|where|union|intersect|except|\))|(?= $))", "a SELECT without columns", "Use SELECT 1."),
        new(@"(?<=^ )select (?>.*? into) (\S+ ){1,5}from", "SELECT INTO", "Use CREATE TABLE AS."),
        new(@"tablesample (system|bernoulli) \( \S+ \)", "TABLESAMPLE without a unit", "Add PERCENT after the number."),
        new(@"\) search (depth|breadth) first|\) cycle \S+ (set|,)", "SEARCH and CYCLE",
            "Collect the path in an array."),
        new(@"\) \. \*", "* after an expression", ListColumns),
        new(@"\. \S+ \. \*", "* after the name of a schema and a table", "Omit the schema."),
        new(@"using \( (?!select )[^()]+ \) as", "an alias after USING", Omit),
        new(@"from (coalesce|nullif|cast) \(", "an expression in FROM", "Use a subquery."),
        new(@"from unnest \( [^()]+ \) (as )?(\S+ )?\( \w+ \w+", "a column definition list", "Omit the types."),
        new(@"window (?<name>\S+) as (\S+ ){1,200}window \k<name> as", "two windows with the same name", "Rename one."),
        new("u & ['\"]", "the prefix U&", "Write the characters themselves."),
        new("where current of", "WHERE CURRENT OF", "Select the row by its key."),
        new("with ((local|cascaded) )?check option", "WITH CHECK OPTION", Omit),
        new("with (no )?data(?= $)", "WITH DATA and WITH NO DATA", "Omit it, or use LIMIT 0."),
    ];

    private static readonly Rule[] Functions =
    [
        new($@"{Clocks} \(", "a precision after CURRENT_TIMESTAMP and similar words", "Cast the value."),
        new(@"json_(array|object)agg \(", "the aggregates of SQL/JSON", "Use json_agg."),
        new(@"as (regproc|regtype) \)", "the type regproc or regtype for this value", "Join with pg_type."),
        new(@"normalize \(", "the function normalize", "Use nfc_normalize."),
        new(@"(from|,|join|lateral) unnest \( (array \[ [^\[\]]* \]|[^(),\[]+(\[ \])?) ,",
            "unnest with several arrays", "Call unnest for each array in the select list."),
    ];

    private static readonly Rule[] Columns =
    [
        new("ctid|tableoid|[xc]min|[xc]max", "system columns such as ctid", "Use a key, or row_number."),
        new("system_user", "SYSTEM_USER", "Use CURRENT_USER."),
    ];

    private static readonly Rule[] Relations =
    [
        new($"from ({Clocks}|current_date)", "an expression in FROM", "Use a subquery."),
    ];

    private static readonly Rule[] Catalogs =
    [
        new(@"(from|join) (pg_catalog \. )?pg_\w+", "one of the system catalogs that the statement reads",
            "Use information_schema."),
    ];

    private static readonly Rule[] Numbers =
    [
        new(@"[0-9.]+e\+?(309|3[1-9]\d|[4-9]\d\d|\d{4,})", "a literal beyond 1e308", "Cast a string to numeric."),
    ];

    /// <summary>Throws a refusal if the statement has a construct that explains the failure.</summary>
    public static void Explain(Exception failure, ParsedSql statement)
    {
        Rule[] rules = (failure as TableException)?.Condition switch
        {
            SqlCondition.SyntaxError or SqlCondition.NotSupported => Grammar,
            SqlCondition.UndefinedFunction => Functions,
            SqlCondition.UndefinedColumn => Columns,
            SqlCondition.InvalidName => Catalogs,
            SqlCondition.NumericOutOfRange => Numbers,
            _ => failure is TableException { Error: TableError.NotFound } ? Relations : [],
        };
        if (rules.Length == 0 || statement.Text.Length > TableLimits.StatementLength)
        {
            return;
        }

        IEnumerable<string> words =
            statement.Tokens.Select(token => token.IsString ? "'" : token.Text[0] == '"' ? "\"" : token.Word);
        string text = $" {string.Join(' ', words)} ";
        if (Array.Find(rules, rule => rule.Matcher.IsMatch(text)) is { } found)
        {
            throw TableException.NotSupported($"Cairn does not support {found.Construct}. {found.Remedy}");
        }
    }

    private sealed record Rule(string Pattern, string Construct, string Remedy)
    {
        public Regex Matcher { get; } = new($" (?:{Pattern}) ", RegexOptions.ExplicitCapture);
    }
}
