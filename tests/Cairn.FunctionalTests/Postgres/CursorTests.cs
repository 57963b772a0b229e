using System.Text;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.TablesApi.Postgres.Sessions;
using Npgsql;
using Xunit;
using static Cairn.FunctionalTests.Postgres.WireClient;

namespace Cairn.FunctionalTests.Postgres;

public sealed class CursorTests(S3Server server)
{
    [Fact]
    public async Task A_cursor_moves_in_both_directions_over_rows_of_any_size()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync(
            "DECLARE c CURSOR WITH HOLD FOR SELECT n::int, repeat('x', n * $1) FROM range(1, 10) AS t(n) ORDER BY n",
            9000);
        (string Sql, string Rows)[] steps =
        [
            ("FETCH c", "1"), ("FETCH 2 FROM c", "2 3"), ("FETCH 0 IN c", "3"), ("FETCH PRIOR c", "2"),
            ("FETCH BACKWARD 5 c", "1"), ("FETCH NEXT c", "1"), ("FETCH LAST c", "9"), ("FETCH -3 c", "8 7 6"),
            ("FETCH RELATIVE -2 c", "4"), ("FETCH ABSOLUTE -2 c", "8"), ("FETCH ALL c", "9"), ("FETCH c", ""),
            ("FETCH BACKWARD c", "9"), ("MOVE BACKWARD ALL c", ""), ("FETCH FORWARD 1 c", "1"), ("MOVE 6 c", ""),
            ("FETCH c", "8"), ("FETCH ABSOLUTE 10 c", ""), ("FETCH FIRST c", "1"),
        ];
        foreach ((string sql, string rows) in steps)
        {
            Assert.Equal((sql, rows), (sql, string.Join(' ', (await db.ReadAsync(sql)).OfType<int>())));
        }

        await db.RunAsync("CLOSE c");
        await db.RunAsync("FETCH c").FailsWithAsync("34000");
    }

    [Fact]
    public async Task A_cursor_ends_with_its_transaction_unless_that_commits_and_it_is_held()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using WireClient client = await SignInAsync(node);
        const string Both = "BEGIN; DECLARE a CURSOR FOR FROM range(3); DECLARE b CURSOR WITH HOLD FOR FROM range(3)";
        Assert.Equal("25P01 ZI", await client.CallAsync(Query("DECLARE a CURSOR FOR SELECT 1")));
        Assert.Equal("C C C C 34000 ZI", await client.CallAsync(Query($"{Both}; ROLLBACK; FETCH b")));
        Assert.Equal("C C C C 34000 ZI", await client.CallAsync(Query($"{Both}; COMMIT; FETCH a")));
        Assert.Equal("C C T D C ZI", await client.CallAsync(Query("BEGIN; ROLLBACK; FETCH b")));
        Assert.Equal("42P03 ZI", await client.CallAsync(Query("DECLARE B CURSOR WITH HOLD FOR SELECT 1")));
        Assert.Equal(
            "1 2 D s D C ZI", await client.CallAsync(Parse("FETCH ALL b"), Bind(), Execute(rows: 1), Execute(), Sync));
        Assert.Equal("C 34000 ZI", await client.CallAsync(Query("CLOSE ALL; CLOSE b")));
        Assert.Equal("0A000 ZI", await client.CallAsync(Query("DECLARE d CURSOR WITH HOLD FOR DELETE FROM t")));

        // FETCH and MOVE also read a portal, which cannot scroll.
        Assert.Equal("C ZT", await client.CallAsync(Query("BEGIN")));
        Assert.Equal(
            "1 2 D s ZT", await client.CallAsync(Parse("FROM range(4)"), Bind("p"), Execute("p", rows: 1), Sync));
        Assert.Equal("C T D C 55000 ZE", await client.CallAsync(Query("MOVE 2 p; FETCH ALL p; MOVE ABSOLUTE 1 p")));
        IEnumerable<string> many =
            Enumerable.Range(0, SessionState.MaxPortals + 1).Select(n => $"DECLARE c{n} CURSOR FOR SELECT 1");
        Assert.EndsWith("C 54000 ZI", await client.CallAsync(Query($"ROLLBACK; {string.Join(';', many)}")));
    }

    [Fact]
    public async Task A_cursor_keeps_its_rows_but_not_its_permission()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using TestUser root = TestUser.Root(server);
        string policy = TestUser.NewName("policy");
        await GrantAsync("t");
        using TestUser user = await TestUser.AddAsync(server, policy);
        await using NpgsqlConnection owner = await node.ConnectAsync(),
            db = await node.ConnectAsync(user.AccessKey, user.SecretKey);
        await owner.RunAsync("CREATE TABLE t AS SELECT range::int AS n FROM range(3)");
        await db.RunAsync("DECLARE c BINARY NO SCROLL CURSOR WITH HOLD FOR SELECT n FROM t ORDER BY n");
        await owner.RunAsync("DELETE FROM t WHERE true");
        Assert.Equal([0], await db.ReadAsync("FETCH c"));
        await GrantAsync("other");
        await db.RunAsync("FETCH c").FailsWithAsync("42501");
        await db.RunAsync("MOVE ALL c").FailsWithAsync("42501");

        Task GrantAsync(string table) => root.Admin.PutPolicyAsync(policy, Encoding.UTF8.GetBytes($$"""
            {"Statement":[{"Effect":"Allow","Action":"s3tables:GetTableData",
            "Resource":"arn:aws:s3tables:::bucket/*/table/default/{{table}}"}]}
            """), default);
    }
}
