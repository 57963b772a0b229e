using System.Text.Json;
using Cairn.Tables;
using DuckDB.NET.Data;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Statements that DuckDB gets wrong by itself.</summary>
public sealed class OptimizerTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private const string Pairs = "(VALUES (1, 1), (2, 2), (3, NULL), (7, 1)) n(a, b)";
    private const string Known = "(SELECT * FROM (VALUES (2, 2), (7, NULL)) o(a, b))";

    private readonly PostgresDialect _postgres = new(tables);

    [Fact]
    public void The_rules_were_checked_against_this_version_of_DuckDB()
    {
        using DuckDBConnection connection = new("DataSource=:memory:;threads=1");
        connection.Open();
        Assert.True(connection.ServerVersion == "v1.5.6", "Follow docs/design/sql.md, then change this version.");
    }

    [Theory]
    [InlineData("1,1 2,1", "SELECT rank() OVER (PARTITION BY l.a, r.a ORDER BY b) AS x, "
        + "rank() OVER (PARTITION BY l.a, b ORDER BY b) AS y "
        + "FROM (VALUES (1, 1), (1, 2)) l(a, b) JOIN (VALUES (1)) r(a) ON l.a = r.a ORDER BY 1")]
    [InlineData("True", "SELECT max(s) = sum(i) FROM (SELECT i, sum(i) OVER (PARTITION BY i % 1) AS s "
        + "FROM generate_series(1, 1000) g(i) WHERE random() < 0.5) w")]
    [InlineData("6", "SELECT count(*) FROM generate_series(1, 3) p(k) LEFT JOIN (SELECT k, unnest(ARRAY[1, 2]) "
        + "FROM (SELECT DISTINCT k FROM generate_series(1, 3) g(k)) d) u ON u.k = p.k")]
    [InlineData("11 11", "SELECT s FROM (VALUES (1, 10, ARRAY[5, 6])) t(a, b, l), "
        + "LATERAL (SELECT unnest(l) AS x, a + b AS s) u")]
    [InlineData("3", $"SELECT count(*) FROM {Pairs} "
        + "WHERE EXISTS (SELECT 1 FROM (VALUES (0, 0), (1, 1)) o(a, b) WHERE o.a <> n.a AND o.b <= n.b)")]
    [InlineData("1", "SELECT count(*) FROM (VALUES (TIMESTAMP '2025-01-01'), (NULL)) v(t) "
        + "WHERE date_trunc('month', t) <> TIMESTAMP '2025-01-02'")]
    [InlineData("1 3", $"SELECT a FROM {Pairs} WHERE 'é' <> '' AND (a, b) NOT IN {Known} ORDER BY a")]
    [InlineData("1 3", $"SELECT a FROM {Pairs} WHERE NOT (ROW(a, /* ) */ b)) = ANY {Known} ORDER BY a")]
    [InlineData("1 3", $"SELECT a FROM {Pairs} WHERE (a, b) <> ALL {Known} ORDER BY a")]
    [InlineData("1 3", $"SELECT a FROM {Pairs} GROUP BY a HAVING (a, max(b)) NOT IN {Known} ORDER BY a")]
    [InlineData("1 3 7", $"SELECT a FROM {Pairs} GROUP BY a HAVING (a, count(*)) NOT IN (SELECT 2, 1) ORDER BY a")]
    [InlineData("False True False ", $"SELECT (a, b) IN {Known} AS x FROM {Pairs} ORDER BY a")]
    [InlineData("2 7", $"SELECT a FROM {Pairs} WHERE (a, b) NOT IN "
        + $"(SELECT a, b FROM {Pairs} WHERE (a, b) NOT IN {Known}) ORDER BY a")]
    public async Task A_statement_has_the_right_rows_in_both_dialects(string expected, string sql) =>
        await AssertRowsAsync(expected, sql);

    [Theory]
    [InlineData("32,0", "max(b) OVER (PARTITION BY a, A), max(b) OVER (PARTITION BY a, b)")]
    [InlineData("32,0", "max(b) OVER (PARTITION BY a, n.a), max(b) OVER (PARTITION BY a, b)")]
    [InlineData("0", "(list(DISTINCT a ORDER BY a) OVER (ORDER BY a ROWS BETWEEN 99 PRECEDING AND 99 FOLLOWING))[1]")]
    public async Task Similar_lists_of_keys_in_windows_stay_apart(string expected, string windows) =>
        await AssertRowsAsync(
            expected, $"SELECT {windows} FROM (SELECT b % 2 AS a, b FROM range(33) r(b)) n ORDER BY b LIMIT 1");

    [Theory]
    [InlineData("ROWS")]
    [InlineData("RANGE")]
    [InlineData("GROUPS")]
    public async Task A_frame_has_the_rows_between_its_bounds_and_none_if_it_ends_before_it_starts(string unit)
    {
        (int Start, int End)[] frames = [(3, 1), (2, 1), (1, 3), (-1, -3), (-3, -1), (-2, 2)];
        foreach ((int start, int end) in frames)
        {
            string expected = string.Join(' ', Enumerable.Range(0, 6)
                .Select(row => Enumerable.Range(0, 6).Count(other => other >= row + start && other <= row + end)));
            foreach (string computed in (string[])["", " + 0"])
            {
                string Bound(int offset) => $"{Math.Abs(offset)}{computed} {(offset < 0 ? "PRECEDING" : "FOLLOWING")}";
                await AssertRowsAsync(expected, "SELECT count(*) OVER w FROM generate_series(1, 6) g(k) "
                    + $"WINDOW w AS (ORDER BY k {unit} BETWEEN {Bound(start)} AND {Bound(end)}) ORDER BY k");
            }
        }
    }

    [Theory]
    [InlineData("count()", "3 FOLLOWING AND 1 FOLLOWING")]
    [InlineData("COUNT_STAR()", "3 FOLLOWING AND 1 FOLLOWING")]
    [InlineData("\"count\" ( g.* )", "3 FOLLOWING AND 1 FOLLOWING")]
    [InlineData("count(*) FILTER (k > 0)", "3 FOLLOWING AND 1 FOLLOWING")]
    [InlineData("count(*)", "-2 PRECEDING AND CURRENT ROW")]
    public async Task No_form_of_count_is_negative(string count, string frame) => Assert.Equal(
        "0 0 0 0", await tables.ReadAsync($"SELECT {count} OVER (ORDER BY k ROWS BETWEEN {frame}) FROM range(4) g(k)"));

    [Theory]
    [InlineData("9223372036854775806 FOLLOWING")]
    [InlineData("-9223372036854775806 PRECEDING")]
    public async Task A_frame_whose_start_would_overflow_is_empty(string start)
    {
        const string Sql = "SELECT count(k) OVER (ORDER BY k ROWS BETWEEN START AND UNBOUNDED FOLLOWING) FROM range(3) g(k)";
        Assert.Equal("0 0 0", await tables.ReadAsync(Sql.Replace("START", start)));
        Assert.Equal("3 3 3", await tables.ReadAsync(Sql.Replace("START", $"{long.MaxValue} PRECEDING")));
    }

    [Fact]
    public async Task A_rank_within_a_frame_that_ends_before_it_starts_is_refused()
    {
        const string Sql = "SELECT row_number(ORDER BY k) OVER (ORDER BY k ROWS BETWEEN 3 FOLLOWING AND 1 FOLLOWING) FROM range(3) g(k)";
        Assert.Contains("Swap the bounds", (await Assert.ThrowsAsync<TableException>(() => tables.ReadAsync(Sql))).Message);
    }

    [Theory]
    [InlineData("OVER (ORDER BY k ROWS BETWEEN far FOLLOWING AND UNBOUNDED FOLLOWING)", "")]
    [InlineData("OVER (ORDER BY rows ROWS BETWEEN(far)FOLLOWING AND far + rows FOLLOWING EXCLUDE CURRENT ROW)", "")]
    [InlineData("OVER w", "WINDOW v AS (ORDER BY rows ROWS rows PRECEDING), w AS (ROWS BETWEEN far FOLLOWING AND far FOLLOWING)")]
    [InlineData("OVER (v ROWS BETWEEN far + following FOLLOWING AND UNBOUNDED FOLLOWING)", "WINDOW v AS (ORDER BY following)")]
    public async Task A_frame_that_starts_very_far_ahead_is_empty(string window, string definitions) => await AssertRowsAsync(
        "0 0 0 0",
        $"SELECT count(k) {window} FROM (SELECT k, 0 AS rows, 0 AS following, {long.MaxValue - 1} AS far "
        + $"FROM generate_series(1, 4) g(k)) n {definitions}");

    [Theory]
    [InlineData("ROWS")]
    [InlineData("RANGE")]
    [InlineData("GROUPS")]
    public async Task A_distance_that_is_null_is_refused(string unit)
    {
        string Select(string frame) => $"SELECT count(k) OVER (ORDER BY k {unit} {frame}) FROM range(3) g(k) ORDER BY k";

        string[] frames =
        [
            "nullif(k, 1) PRECEDING", "BETWEEN 1 PRECEDING AND nullif(1, 1) FOLLOWING", "NULL::int PRECEDING",
            "BETWEEN (SELECT 1 WHERE false) FOLLOWING AND UNBOUNDED FOLLOWING",
        ];
        foreach (string frame in frames)
        {
            Assert.Contains("NULL", await tables.RefuseAsync(Select(frame)));
            await _postgres.RefuseAsync(Select(frame), SqlCondition.NullValueNotAllowed);
        }

        Assert.Contains("NULL", await tables.RefuseAsync(Select("NULL PRECEDING")));
        await Assert.ThrowsAsync<TableException>(() => tables.ReadAsync(Select("$1 PRECEDING"), [null]));
        Assert.Equal("1 2 2", await tables.ReadAsync(Select("$1 PRECEDING"), 1));
        await AssertRowsAsync("1 2 3", Select("nullif(k, 7) PRECEDING"));
    }

    [Fact]
    public async Task A_distance_in_time_keeps_its_type()
    {
        const string Sql = "SELECT count(*) OVER (ORDER BY t RANGE BETWEEN START PRECEDING AND 2 * INTERVAL '1 day' FOLLOWING) "
            + "FROM (VALUES (TIMESTAMP '2025-01-01'), (TIMESTAMP '2025-01-03')) v(t) ORDER BY t";
        await AssertRowsAsync("2 1", Sql.Replace("START", "INTERVAL '1 day'"));
        await AssertRowsAsync("2 2", Sql.Replace("START", "(SELECT INTERVAL '2 days')"));
        Assert.Equal("2 1", await tables.ReadAsync(Sql.Replace("START", "$1::interval"), "1 day"));
    }

    [Fact]
    public async Task A_negative_number_of_rows_counts_in_the_other_direction_except_in_the_dialect_of_PostgreSQL()
    {
        static string Select(string start) =>
            $"SELECT count(k) OVER (ORDER BY k ROWS BETWEEN {start} AND UNBOUNDED FOLLOWING) FROM range(3) g(k) ORDER BY k";

        Assert.Equal("2 1 0", await tables.ReadAsync(Select("1 - 2 PRECEDING")));
        Assert.Equal("0 0 0", await tables.ReadAsync(Select($"0 - {long.MaxValue} PRECEDING")));
        await _postgres.RefuseAsync(Select("1 - 2 PRECEDING"), SqlCondition.NotSupported);
        await _postgres.RefuseAsync(Select("1 - 2 FOLLOWING"), SqlCondition.NotSupported);
    }

    [Theory]
    [InlineData("row_number", "k")]
    [InlineData("row_number", "-k")]
    [InlineData("\"RANK\"", "k")]
    public async Task A_rank_counts_the_rows_of_the_frame_that_sort_first(string function, string key)
    {
        int[] rows = [.. Enumerable.Range(0, 6)];
        int sign = key == "k" ? 1 : -1;
        foreach ((int start, int end) in (IEnumerable<(int, int)>)[(3, 1), (1, 0), (2, 3), (-3, -2), (-1, -3), (-1, 1)])
        {
            string expected = string.Join(' ', rows.Select(row =>
                1 + rows.Count(other => other >= row + start && other <= row + end && sign * other < sign * row)));
            foreach (string computed in start > end ? (string[])[" + 0 * k"] : [" + 0 * k", ""])
            {
                Assert.Equal(expected, await tables.ReadAsync($"SELECT {function}(ORDER BY {key}) OVER (ORDER BY k ROWS "
                    + $"BETWEEN {-start}{computed} PRECEDING AND {end}{computed} FOLLOWING) FROM range(6) g(k) ORDER BY k"));
            }
        }
    }

    [Theory]
    [InlineData("lead(k ORDER BY k)", "1 2 3 ")]
    [InlineData("lag(k ORDER BY -k)", "1 2 3 ")]
    [InlineData("ntile(1 ORDER BY k)", "1 1 1 1")]
    [InlineData("percent_rank(ORDER BY k) < 1", "True True True False")]
    public async Task A_function_that_needs_its_row_refuses_any_frame_without_it(string call, string expected)
    {
        string Select(string frame) =>
            $"SELECT {call.Insert(call.IndexOf(')') + 1, $" OVER (ORDER BY k ROWS {frame})")} FROM range(4) g(k) ORDER BY k";

        Assert.Equal(expected, await tables.ReadAsync(Select("BETWEEN k PRECEDING AND k + 1 FOLLOWING")));
        string[] frames =
        [
            "BETWEEN 2 FOLLOWING AND 3 FOLLOWING", "BETWEEN -2 PRECEDING AND 3 FOLLOWING", "k - 2 PRECEDING",
            "BETWEEN CURRENT ROW AND nullif(k, 2) FOLLOWING", "BETWEEN UNBOUNDED PRECEDING AND 2 - k FOLLOWING",
        ];
        foreach (string frame in frames)
        {
            Assert.Contains("Widen the frame", await tables.RefuseAsync(Select(frame)));
        }
    }

    [Theory]
    [InlineData("make_timestamp(2025, 1, 31, 0, 0, 0) - make_timestamp(2025, 1, 1, 0, 0, 0)")]
    [InlineData("make_timestamp(2025, 1, 31, 0, 0, 0) - strptime('2025', '%Y')")]
    [InlineData("subtract(strptime('31', '%d'), strptime('1', '%d'))")]
    [InlineData("INTERVAL 1 MONTH / 2 * 2")]
    [InlineData("0.5 * INTERVAL 1 MONTH * 2")]
    [InlineData("INTERVAL 1 MONTH * (1 / 2) * 2")]
    [InlineData("sqrt(0.25) * INTERVAL 1 MONTH * 2")]
    [InlineData("INTERVAL 1 MONTH * (1 - 0.5)::double * 2")]
    public async Task Thirty_computed_days_are_not_taken_for_a_month(string days) => Assert.Equal(
        "1,3", await tables.ReadAsync(
            $"SELECT day(t + INTERVAL 1 MONTH), day(t + ({days})) FROM (VALUES (TIMESTAMP '2025-02-01')) v(t)"));

    [Fact]
    public async Task A_fraction_of_a_month_can_be_a_parameter() => Assert.Equal(
        "1,3", await tables.ReadAsync(
            "SELECT day(t + INTERVAL 1 MONTH), day(t + INTERVAL 1 MONTH * $1 * 2) FROM (VALUES (TIMESTAMP '2025-02-01')) v(t)", 0.5));

    [Theory]
    [InlineData("0e0", "-0e0", "")]
    [InlineData("0.0E1", "-(1e-999)", " OVER ()")]
    [InlineData("$1", "$2", "")]
    public async Task Aggregates_that_differ_in_the_sign_of_a_zero_stay_apart(string zero, string negative, string window) => Assert.Equal(
        "False,True",
        await tables.ReadAsync(
            $"SELECT signbit(min(x * {zero}){window}), signbit(min(x * {negative}){window}) FROM (VALUES (1::double)) v(x)",
            zero == "$1" ? [JsonElement.Parse("0.0"), JsonElement.Parse("-0.0")] : []));

    [Fact]
    public async Task A_null_is_not_unequal_to_a_time_under_the_alias_of_a_truncation() => Assert.Equal(
        "1",
        await tables.ReadAsync("SELECT count(*) FROM (SELECT date_trunc('month', t) AS m "
            + "FROM (VALUES (TIMESTAMP '2025-01-01'), (NULL)) v(t) WHERE m <> TIMESTAMP '2025-01-02')"));

    [Theory]
    [InlineData(true, "count(*)::float / 60")]
    [InlineData(true, "now() - (7 || ' days')::interval")]
    [InlineData(true, "date_trunc('day', now()) - 7 * INTERVAL 1 DAY - INTERVAL '1 day', now() - '1 day'::interval")]
    [InlineData(true, "now() - (2 * 7 + 1)::double * INTERVAL 1 DAY")]
    [InlineData(false, "n * trunc((-0.5)::float)")]
    [InlineData(false, "(30 || ' days')::interval, (1 || ' month')::interval")]
    [InlineData(false, "(1 || ' days')::interval, ('24:00:00 0' || ' days')::interval")]
    [InlineData(false, "count(*) * -(0::float)")]
    public async Task Constants_are_folded_unless_they_could_be_confused(bool isFolded, string columns)
    {
        string plan = await tables.ReadAsync($"EXPLAIN SELECT {columns} FROM range(9) r(n) WHERE n % (4320 + 1) = 1");
        Assert.Equal(isFolded, plan.Contains("4321", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_anchor_inside_a_regular_expression_is_not_dropped()
    {
        const string Count = "SELECT count(*) FROM (VALUES ('US5'), ('x')) v(s) WHERE";
        Assert.Equal("0", await tables.ReadAsync($"{Count} regexp_matches(s, 'US$5')"));
        Assert.Equal("0", await _postgres.ReadAsync($"{Count} s ~ 'US$5'"));
    }

    [Fact]
    public async Task A_computed_pattern_of_the_engine_can_be_replaced_by_its_groups() => Assert.Equal(
        "<é>1",
        await _postgres.ReadAsync(@"SELECT regexp_replace('é1', p, '<\1\2>') FROM (VALUES ('(\p{L}+)')) v(p)"));

    [Fact]
    public async Task A_rewritten_row_comparison_is_checked_like_any_statement()
    {
        Assert.Equal("True", await tables.ReadAsync($"SELECT ($1, $2) NOT IN {Known} AS x", 1, 1));
        await _postgres.RefuseAsync("SELECT (1, 2) NOT IN (SELECT 1, 2, 3)", SqlCondition.SyntaxError);
        await _postgres.RefuseAsync($"SELECT (random(), 2) NOT IN {Known}", SqlCondition.NotSupported);
        await _postgres.RefuseAsync($"SELECT (count(*), 2) NOT IN {Known}", SqlCondition.NotSupported);
        Assert.Contains("not supported", await tables.RefuseAsync($"SELECT (#1, #2) NOT IN {Known} FROM {Pairs}"));
        Assert.Equal("False", await tables.ReadAsync("SELECT (?, 2) NOT IN (SELECT 1, 2 WHERE 5=?) AS x", 1, 5));
        string nested = string.Concat(Enumerable.Repeat("SELECT 1, 2 WHERE (1, 2) NOT IN (", 30));
        await _postgres.RefuseAsync($"{nested}SELECT 1, 2{new string(')', 30)}", SqlCondition.NotSupported);
        Assert.Contains("not available", await tables.RefuseAsync("SELECT (1, 2) NOT IN (FROM duckdb_settings())"));
    }

    [Fact]
    public async Task A_join_sees_only_the_rows_that_a_limit_has_chosen()
    {
        const string Best = "SELECT b.n FROM sales s JOIN buyers b ON b.n = s.n ORDER BY s.total DESC LIMIT 10";
        await _postgres.RunAsync(
            "CREATE TABLE buyers AS SELECT n::bigint AS n FROM generate_series(1, 1000) g(n)",
            "CREATE TABLE sales AS SELECT n, (2000 - n)::float8 AS total FROM buyers",
            "CREATE TABLE flagged AS SELECT n FROM buyers WHERE n IN (500, 501)",
            $"CREATE VIEW best AS {Best}");
        await AssertRowsAsync("", $"SELECT n FROM ({Best}) b JOIN flagged USING (n)");
        await AssertRowsAsync("", "SELECT n FROM best JOIN flagged USING (n)");
        await tables.RunAsync($"DELETE FROM buyers WHERE n IN (SELECT n FROM ({Best}) b JOIN flagged USING (n))");
        await AssertRowsAsync("1000", "SELECT count(*) FROM buyers");
    }

    [Fact]
    public async Task The_first_rows_of_a_sort_are_right_above_a_cast_and_an_outer_join()
    {
        await _postgres.RunAsync("CREATE TABLE ranks (small smallint, big bigint)");
        foreach (string range in (string[])["3001, 6000", "1, 3000", "6001, 9000", "3001, 6000"])
        {
            await _postgres.RunAsync($"INSERT INTO ranks SELECT -n, n FROM generate_series({range}) g(n)");
        }

        await AssertRowsAsync("-9000", "SELECT small FROM ranks ORDER BY small LIMIT 1");
        await AssertRowsAsync("9000", "SELECT big FROM ranks ORDER BY big::integer DESC LIMIT 1");
        await AssertRowsAsync(
            "1", "SELECT big FROM ranks FULL JOIN (VALUES (8000)) v(n) ON n = big ORDER BY big NULLS FIRST LIMIT 1");

        await tables.RunAsync("CREATE VIEW reunion AS SELECT big, 'European Union' AS name FROM ranks");
        Assert.Contains("TOP_N", await tables.ReadAsync("EXPLAIN FROM reunion ORDER BY big LIMIT 1 -- union"));
    }

    [Fact]
    public async Task A_condition_does_not_fail_on_a_deleted_row()
    {
        await _postgres.RunAsync(
            "CREATE TABLE carts AS "
            + "SELECT n, CASE WHEN n > 0 THEN '1' ELSE 'x' END AS s FROM generate_series(0, 9) g(n)",
            "DELETE FROM carts WHERE n = 0",
            "DELETE FROM carts WHERE 9 / n = 9");
        await AssertRowsAsync("8", "SELECT count(*) FROM carts WHERE s::integer = 1");
        await _postgres.RefuseAsync("SELECT n FROM carts WHERE 1 / (n - 2) = 1", SqlCondition.DivisionByZero);
    }

    private async Task AssertRowsAsync(string expected, string sql)
    {
        Assert.Equal(expected, await tables.ReadAsync(sql));
        Assert.Equal(expected, await _postgres.ReadAsync(sql));
    }
}
