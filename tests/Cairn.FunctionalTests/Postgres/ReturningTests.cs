using Cairn.FunctionalTests.Hosting;
using Npgsql;
using Xunit;
using static Cairn.FunctionalTests.Postgres.WireClient;

namespace Cairn.FunctionalTests.Postgres;

/// <summary>The messages of a statement with RETURNING.</summary>
public sealed class ReturningTests(S3Server server)
{
    [Fact]
    public async Task The_statement_runs_once_and_only_when_it_is_executed()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync("SET cairn.postgres_semantics = on");
        await db.RunAsync("CREATE TABLE t (id serial PRIMARY KEY, n int)");
        Assert.Equal([1, 7, 2, 8], await db.ReadAsync("INSERT INTO t (n) VALUES ($1), (8) RETURNING *", 7));
        Assert.Equal(2, await db.RunAsync("UPDATE t SET n = 0 RETURNING id"));

        using WireClient client = await SignInAsync(node);
        byte[] insert = Parse("INSERT INTO t (n) VALUES (1), (2) RETURNING *");
        byte[] describe = Message("D", "P"u8.ToArray(), "");
        Assert.Equal("1 2 T ZI", await client.CallAsync(insert, Bind(), describe, Sync));
        Assert.Equal("1 2 T D s D C C ZI", await client.CallAsync(
            insert, Bind(), describe, Execute(rows: 1), Execute(), Execute(), Sync));
        Assert.Equal("T C ZI", await client.CallAsync(Query("DELETE FROM t WHERE n = 9 RETURNING n")));

        // A driver would repeat this statement, so it must not have been committed.
        Assert.Equal("1 2 T ZI", await client.CallAsync(insert, Bind(), describe, Sync));
        await db.RunAsync("ALTER TABLE t ADD m int");
        Assert.Equal("2 0A000 ZI", await client.CallAsync(Bind(), Execute(), Sync));
        Assert.Equal("T D D D D C ZI", await client.CallAsync(Query("DELETE FROM t RETURNING id")));
    }
}
