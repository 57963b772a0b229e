using Cairn.Tables.Catalog;
using Cairn.Tables.Queries;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>The rows that RETURNING gives.</summary>
public sealed class ReturnedRowTests(SqlTables tables) : IClassFixture<SqlTables>
{
    [Fact]
    public async Task Each_statement_returns_the_rows_as_they_are_stored()
    {
        await new PostgresDialect(tables)
            .RunAsync("CREATE TABLE items (k int PRIMARY KEY, \"The Price\" numeric(5,1), j json)");
        Assert.Equal(
            "{'k':2,'The Price':1.3,'j':[1]} {'k':1,'The Price':2.0,'j':null}",
            await tables.AskAsync("INSERT INTO items VALUES (2, 1.26, '[1]'), ($1, 2, NULL) RETURNING *", 1));
        Assert.Equal(
            "{'k':2,'twice':4.6}",
            await tables.AskAsync(
                "UPDATE items i SET \"The Price\" = 2.3 WHERE k = 2 RETURNING i.k, 2 * \"The Price\" AS twice"));
        Assert.Equal(
            "3", await tables.ReadAsync("INSERT INTO items VALUES (2), (3) ON CONFLICT DO NOTHING RETURNING items.k"));
        Assert.Equal("2,2.3,[1]", await tables.ReadAsync("DELETE FROM items WHERE k = 2 RETURNING *"));
        Assert.Equal("", await tables.ReadAsync("DELETE FROM items WHERE k = 2 RETURNING *"));
        Assert.Equal("1 3", await tables.ReadAsync("SELECT k FROM items ORDER BY k"));
    }

    [Fact]
    public async Task Generated_values_are_returned_and_further_pages_have_a_cursor()
    {
        await tables.RunAsync("CREATE TABLE events (n int)");
        Assert.Equal(
            await tables.AskAsync("INSERT INTO events VALUES (0) RETURNING *"), await tables.AskAsync("FROM events"));
        QueryRequest request = new("INSERT INTO events FROM range(3) RETURNING n", TableAccess.Full) { Limit = 2 };
        QueryPage first = await tables.Service.Queries.QueryAsync(request, default);
        QueryPage second = await tables.Service.Queries.QueryAsync(request with { Cursor = first.NextCursor }, default);
        Assert.Equal(("insert", 2, 1), (first.Kind, first.Rows.Count, second.Rows.Count));
        Assert.Equal("4", await tables.ReadAsync("SELECT count(*) FROM events"));
    }

    [Theory]
    [InlineData("UPDATE kept SET s = 'b' RETURNING s::int", "Conversion")]
    [InlineData("DELETE FROM kept RETURNING error('stop ' || s)", "stop a")]
    [InlineData("DELETE FROM kept RETURNING $1", "neither parameters")]
    [InlineData("DELETE FROM kept RETURNING (SELECT count(*) FROM kept)", "other tables")]
    [InlineData("DELETE FROM kept RETURNING (SELECT count(*) FROM 's3://lake/a.csv')", "other tables")]
    [InlineData("DELETE FROM kept RETURNING (SELECT count(*) FROM glob('*'))", "glob")]
    [InlineData("INSERT INTO kept SELECT 'b' FROM range(100001) RETURNING s", "too large")]
    public async Task Nothing_is_committed_if_the_clause_fails(string sql, string reason)
    {
        await tables.RunAsync("CREATE TABLE IF NOT EXISTS kept AS SELECT 'a' AS s");
        Assert.Contains(reason, await tables.RefuseAsync(sql), StringComparison.Ordinal);
        Assert.Equal("a", await tables.ReadAsync("SELECT s FROM kept"));
    }
}
