using System.Text.Json;
using Cairn.Primitives.Codecs;
using Cairn.Sql.Safety;
using Cairn.Sql.Values;
using Cairn.Tables;
using DuckDB.NET.Data;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>The edits that keep values exact neither get around the safety check nor take unbounded memory.</summary>
public sealed class EditedSqlTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private const string Checked = """WITH w AS (FROM t) SELECT 1 FROM w, "@objects".a, "t@1@@" """;

    [Theory]
    [InlineData(Checked + "WHERE CAST($1 AS DATE) IS NULL", true)]
    [InlineData(Checked + ", other", false)]
    [InlineData(Checked + ", \"@objects\".b", false)]
    [InlineData(Checked + ", t AT (VERSION => 1)", false)]
    [InlineData(Checked + ", read_text('x')", false)]
    [InlineData(Checked + ", 's3://lake/x.csv'", false)]
    [InlineData(Checked + ", bucket_inventory('lake')", false)]
    [InlineData(Checked + "WHERE current_setting('threads') > 0", false)]
    [InlineData(Checked + "; SELECT 1", false)]
    [InlineData(Checked + ") UNION (SELECT 1", false)]
    [InlineData("""SELECT 1 FROM t, w, "@objects".a, "t@1@@" """, false)]
    [InlineData("FROM t", false)]
    public async Task An_edited_text_must_pass_the_check_with_the_same_sources(string edited, bool isSafe)
    {
        EditCheck check = new(Checked, AskAsync);
        Exception? failure = await Record.ExceptionAsync(() => check.DemandSafeAsync(edited, default));
        Assert.Equal(isSafe ? null : typeof(TableException), failure?.GetType());
    }

    [Fact]
    public Task A_text_that_cannot_be_parsed_is_refused_even_if_the_statement_names_nothing() =>
        Assert.ThrowsAsync<TableException>(
            () => new EditCheck("SELECT 1", AskAsync).DemandSafeAsync("SELECT (", default));

    [Theory]
    [InlineData("$€$ a $€$", "$€$ a $€$")]
    [InlineData("$😀1$ ' $😀1$ b", "$😀1$ ' $😀1$", "b")]
    [InlineData("a€$x$ 1a$x$", "a€$x$", "1a$x$")]
    [InlineData("a\u00A0b\u200Bc\u2028d", "a", "b", "c\u2028d")]
    [InlineData("e'a'\n'\\'b' c", "e'a'\n'\\'b'", "c")]
    public void Tokens_end_where_they_end_for_DuckDB(string sql, params string[] expected) =>
        Assert.Equal(expected, SqlTokens.Split(sql).Select(token => token.Value));

    [Fact]
    public async Task A_dollar_quote_with_any_tag_is_not_edited()
    {
        const string Text = "$1 ? 1.23456789012345678901234e5";
        Assert.Equal($"{Text},False", await tables.ReadAsync($"SELECT $€${Text}$€$ a, 6 = $1 b", "5.6"));
    }

    [Fact]
    public async Task A_parameter_that_gets_a_cast_stays_a_parameter()
    {
        const string Compare = "SELECT 6 = $1 a, DATE '2024-01-01' < $2 b, 16777216::FLOAT = $3 c";
        Assert.Equal("False,True,False", await tables.ReadAsync(Compare, "5.6", "2024-01-01 10:00:00", 16777217));
        StatementText text = new("SELECT $2, $1", [JsonElement.Parse("1"), JsonElement.Parse("\"2024-01-01 1' x\"")]);
        text.Replace(1, text.FindConstant(1)!.FindReplacement(new PlanType("DATE", 0, 0), true, _ => { })!);
        Assert.Equal("SELECT  CAST(CAST($1 AS VARCHAR) AS TIMESTAMP) , $2", text.Build().Sql);
    }

    [Fact]
    public async Task Many_uses_of_a_parameter_are_bounded()
    {
        static string Use(int count) =>
            $"SELECT 6 = '5.6' a, 'x' IN ({string.Join(',', Enumerable.Repeat("$1", count))}) b";
        Assert.Equal("False,False", await tables.ReadAsync(Use(300), new string('y', 10_000)));
        TableException failure =
            await Assert.ThrowsAsync<TableException>(() => tables.ReadAsync(Use(21_000), new string('y', 100)));
        Assert.Contains("All uses of the parameters", failure.Message);
    }

    [Fact]
    public async Task The_smallest_value_of_a_union_is_found_in_the_branch_with_the_narrower_integer()
    {
        await tables.RunAsync(
            "CREATE TABLE wide AS SELECT 4294967296 AS x FROM range(2)",
            "CREATE TABLE narrow AS SELECT 5 AS x",
            "CREATE VIEW mixed AS SELECT x FROM wide UNION ALL SELECT x FROM narrow");
        const string Union = "(SELECT x FROM wide UNION ALL SELECT x FROM narrow)";
        Assert.Equal("5 4294967296", await tables.ReadAsync($"{Union} ORDER BY x LIMIT 2"));
        Assert.Equal("5 4294967296", await tables.ReadAsync("FROM mixed ORDER BY x LIMIT 2"));
        Assert.Contains("TOP_N", await tables.ReadAsync("EXPLAIN SELECT x FROM wide ORDER BY timestamp LIMIT 1"));
    }

    private static Task<IReadOnlyList<string>> AskAsync(string sql, CancellationToken cancellationToken)
    {
        using DuckDBConnection connection = new("DataSource=:memory:;threads=1");
        connection.Open();
        using DuckDBCommand command = connection.CreateCommand();
        command.CommandText = sql;
        return Task.FromResult<IReadOnlyList<string>>([$"{command.ExecuteScalar()}"]);
    }
}
