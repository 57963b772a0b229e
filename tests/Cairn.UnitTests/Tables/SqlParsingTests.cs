using System.Text;
using Cairn.Tables;
using Cairn.Tables.Parsing;
using Xunit;

namespace Cairn.UnitTests.Tables;

/// <summary>The expected texts show added parentheses as « and ». Spaces are not compared.</summary>
public sealed class SqlParsingTests
{
    [Theory]
    [InlineData("a=-1*+-2", "a = - 1 * + - 2")]
    [InlineData("a->-1#>>b@-c", "a -> - 1 #>> b @- c")]
    [InlineData("a<=/**/-b||--c", "a <= - b ||")]
    [InlineData("#1+#2=?||?::int[:-1]", "# 1 + # 2 = ? || ? :: int [ : - 1 ]")]
    public void Operators_end_where_they_end_for_PostgreSQL(string sql, string expected) =>
        Assert.Equal(expected.Split(' '), new ParsedSql(sql).Tokens.Select(token => token.Text));

    [Theory]
    [InlineData("SELECT 1 WHERE id = 99 AND «attrs->>'plan'» IS NULL")]
    [InlineData("SELECT NOT ««j->'a'»->>-i + 1» || 'x' LIKE «'a' || j->>'b'» ESCAPE «j->>'c'»")]
    [InlineData("SELECT a BETWEEN «j->>0» AND «j->>1», 'a' == «j->>?», a || «NOT b = c» OR 3! = «#1->0»")]
    [InlineData("SELECT DISTINCT ON (a) «(j)->0» FROM t QUALIFY «(j)->0» = 1 ORDER BY «(j)->0» DESC")]
    [InlineData("SELECT «f(x) FILTER (WHERE a) OVER (PARTITION BY «(j)->0»)->0», «json '1'->0», «t.end->0»")]
    [InlineData("SELECT «CASE «j->0» WHEN «j->1» THEN «j->2» END->x::double precision::int» AS from")]
    [InlineData("SELECT list_filter(«j->'l'», x -> a AND «x->'k'» = 1), l.apply((x, i) -> x > i), COLUMNS(c -> c = 1)")]
    [InlineData("SELECT list_reduce(l, lambda a, b: a OR «b->0», «j->0» = 1), coalesce(a, «x->'k'» = 1)")]
    [InlineData("SELECT [«x->0» FOR x IN «j->'l'» IF «(x)->1» = 1], {a: «j->0»}, n: «j->0», f(a := «j->0»)")]
    [InlineData("SELECT position(«j->>0» IN «j->>1»), trim(BOTH «j->>0» FROM «escape->>1»), (j->0), '->'")]
    public void Parentheses_give_the_arrows_the_precedence_of_other_operators(string expected)
    {
        ParsedSql sql = Edit(expected.Replace("«", "").Replace("»", ""), OperatorBrackets.Add);
        AssertSame(expected.Replace('«', '(').Replace('»', ')'), sql);
        Assert.Same(sql, Edit(sql, OperatorBrackets.Add));
    }

    [Theory]
    [InlineData("a AND j#>p->0?'k' OR j?|l", """a AND "?"("#>"(j, p)->0, 'k') OR "?|"(j, l)""")]
    [InlineData("UPDATE t SET a = 5#1 + 2 RETURNING #1", """UPDATE t SET a = "#"(5, 1 + 2) RETURNING #1""")]
    [InlineData("2 OPERATOR(pg_catalog.*) 3 + 4", "((2) OPERATOR(pg_catalog.*) (3 + 4))")]
    [InlineData(@"0x1F, 0o1_7, 0B11, E'\u00e9\'\303\xa9\uD83D\uDE00'", "31, 15, 3, 'é''é😀'")]
    [InlineData("SELECT N'a' user, interval '7 d' week", "SELECT bpchar 'a' AS user, interval '7 d' AS week")]
    public void The_port_rewrites_what_DuckDB_would_split_differently(string sql, string expected) =>
        AssertSame(expected, PostgresSpellings.Rewrite(sql));

    [Theory]
    [InlineData("SELECT 1 value, a IS NULL and, f(x) desc FROM t", "SELECT 1 AS value, a IS NULL AS and, f(x) AS desc FROM t")]
    [InlineData("SELECT at.n FROM t at JOIN u ON true", """SELECT "at".n FROM t "at" JOIN u ON true""")]
    [InlineData("SELECT 1 day, INTERVAL 2 days, a NOT NULL, x::time with time zone, f() OVER w", null)]
    [InlineData("SELECT * EXCLUDE a FROM t AT (VERSION => 1) ASOF LEFT JOIN u USING (a) ORDER BY -a DESC", null)]
    public void Keywords_become_names_only_where_PostgreSQL_takes_them_for_names(string sql, string? expected) =>
        AssertSame(expected ?? sql, Edit(sql, KeywordNames.Mark));

    [Theory]
    [InlineData("SELECT id=99AND lower(j)->>0")]
    [InlineData("SELECT j->>$1IS NULL")]
    [InlineData("SELECT 'a' IN j->>0")]
    public void An_arrow_with_uncertain_operands_is_refused(string sql) =>
        Assert.Throws<TableException>(() => Edit(sql, OperatorBrackets.Add));

    [Theory]
    [InlineData("NOT ")]
    [InlineData("CASE ")]
    [InlineData("+-")]
    public void Deep_expressions_are_refused(string prefix)
    {
        string sql = $"SELECT {string.Concat(Enumerable.Repeat(prefix, 20_000))} j->0";
        TableException failure = Assert.Throws<TableException>(() => Edit(sql, OperatorBrackets.Add));
        Assert.Equal(SqlCondition.LimitExceeded, failure.Condition);
    }

    [Theory]
    [InlineData("SELECT CASE WHEN a NOT BETWEEN j->0 AND 0x1 THEN j#>>p END value, l.apply(x -> x::int[]) FROM t at")]
    [InlineData(@"SELECT E'\u00e9\x41' OPERATOR(pg_catalog.=) ANY (l) IS NOT NULL, j ?| interval '1' day to hour")]
    public void Damaged_statements_are_rewritten_or_refused(string sql) => Mutations.Run(
        Encoding.UTF8.GetBytes(sql),
        bytes => Edit(PostgresSpellings.Rewrite(Encoding.UTF8.GetString(bytes)), (text, edits) =>
        {
            OperatorBrackets.Add(text, edits);
            KeywordNames.Mark(text, edits);
        }).DemandBalanced(),
        failure => failure is TableException,
        "(", ")", "[", "'", "->", "?", "#", "::", ".", "\\", " NOT ", " CASE ", " IS ", " IN ", " AT TIME ", " 0x1 ");

    private static ParsedSql Edit(ParsedSql sql, Action<ParsedSql, SqlEdits> change)
    {
        SqlEdits edits = new();
        change(sql, edits);
        return edits.ApplyTo(sql);
    }

    private static void AssertSame(ParsedSql expected, ParsedSql actual) => Assert.Equal(
        string.Join(' ', expected.Tokens.Select(token => token.Text)),
        string.Join(' ', actual.Tokens.Select(token => token.Text)));
}
