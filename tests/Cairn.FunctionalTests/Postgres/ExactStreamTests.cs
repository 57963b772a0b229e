using Cairn.FunctionalTests.Hosting;
using Npgsql;
using Xunit;

namespace Cairn.FunctionalTests.Postgres;

public sealed class ExactStreamTests(S3Server server)
{
    private const string Write = "POST /v1/data";

    [Fact]
    public async Task A_table_from_the_port_shares_its_counter_and_its_defaults_with_the_row_API()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync("SET cairn.postgres_semantics = on");
        await db.RunAsync("CREATE TABLE t (id serial PRIMARY KEY, n int NOT NULL DEFAULT 1, seen date DEFAULT now())");
        await db.RunAsync("CREATE TABLE u (who text DEFAULT current_user)").FailsWithAsync("0A000");
        await node.Tables.ExpectAsync(400, Write, "{'table':'t','payload':{'n':null}}");
        await node.Tables.CallAsync(Write, "{'table':'t','id':'5','payload':{}}");
        await db.RunAsync("INSERT INTO t (n) VALUES (2)");

        await db.RunAsync("BEGIN ISOLATION LEVEL REPEATABLE READ; FROM t");
        Assert.Equal("7", (string?)(await node.Tables.CallAsync(Write, "{'table':'t','payload':{'n':3}}"))["id"]);
        await db.RunAsync("INSERT INTO t (n) VALUES (4)").FailsWithAsync("40001");
        await db.RunAsync("ROLLBACK");
        Assert.Equal([5, 1, 6, 2, 7, 3], await db.ReadAsync("SELECT id, n FROM t WHERE seen IS NOT NULL ORDER BY id"));
        Assert.Equal(
            ["1", "now()"], await db.ReadAsync("SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef ORDER BY adnum"));
    }
}
