using System.Text;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Npgsql;
using Xunit;

namespace Cairn.FunctionalTests.Postgres;

public sealed class TemporaryTableTests(S3Server server)
{
    [Fact]
    public async Task A_temporary_table_is_private_hides_a_table_and_is_not_the_one_table_of_a_block()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync(), other = await node.ConnectAsync();
        await db.RunAsync("CREATE TABLE t AS SELECT 1 AS n");
        await db.RunAsync("CREATE TEMP TABLE t AS SELECT n + 1 AS n FROM t");
        await other.RunAsync("FROM pg_temp.t").FailsWithAsync("42P01");
        await other.RunAsync("CREATE LOCAL TEMPORARY TABLE IF NOT EXISTS pg_temp.t (n text)");
        Assert.Equal([2, 1], await db.ReadAsync("SELECT a.n, b.n FROM t AS a, \"default\".t AS b"));
        Assert.Equal(["t"], await db.ReadAsync("SELECT tablename FROM pg_tables WHERE schemaname = 'pg_temp'"));
        await db.RunAsync(
            "BEGIN; UPDATE t SET n = 3; INSERT INTO \"default\".t (n) SELECT n FROM t; DROP TABLE t; ROLLBACK");
        await db.RunAsync("INSERT INTO \"default\".t (n) SELECT n FROM t");
        await db.RunAsync("ALTER TABLE t RENAME TO u");
        Assert.Equal([1, 2], await db.ReadAsync("SELECT n FROM t ORDER BY n"));
        await db.RunAsync("CREATE VIEW v AS FROM u").FailsWithAsync("0A000");
        await db.RunAsync("ALTER TABLE u SET SCHEMA other").FailsWithAsync("0A000");
        await db.RunAsync("CREATE TEMP TABLE other.u (n int)").FailsWithAsync("42P16");
        await db.RunAsync("ALTER TABLE t SET SCHEMA pg_temp").FailsWithAsync("0A000");
        await node.Tables.ExpectAsync(400, "POST /api/v1/query", """{"sql":"CREATE TEMP TABLE u (n int)"}""");
        await node.Tables.ExpectAsync(
            400, "POST /api/v1/data/write", "{'table':'pg_temp.u','data':{'payload':{'n':1}}}");
        await db.RunAsync("DISCARD TEMP");
        await db.RunAsync("FROM u").FailsWithAsync("42P01");
    }

    [Theory]
    [InlineData("DROP TABLE IF EXISTS s.tmp, tmp, s.a, s.b CASCADE")]
    [InlineData("BEGIN; DROP TABLE s.a, tmp, s.b; COMMIT")]
    public async Task One_DROP_removes_temporary_and_ordinary_tables(string drop)
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync("CREATE SCHEMA s; CREATE TABLE s.a (n int); CREATE TABLE s.b (n int)");
        await db.RunAsync("CREATE TEMP TABLE tmp (n int)");
        await db.RunAsync("DROP SCHEMA s").FailsWithAsync("2BP01");
        await db.RunAsync(drop);
        Assert.Empty(await db.ReadAsync("SELECT tablename FROM pg_tables WHERE schemaname IN ('s', 'pg_temp')"));
    }

    [Fact]
    public async Task ON_COMMIT_drops_or_empties_a_table()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync("BEGIN; CREATE TEMP TABLE a ON COMMIT DROP AS SELECT 1 AS n");
        await db.RunAsync("CREATE TEMP TABLE b (n int) ON COMMIT DELETE ROWS; INSERT INTO b SELECT n FROM a");
        await db.RunAsync("CREATE TEMP TABLE c ON COMMIT PRESERVE ROWS AS SELECT n FROM b; COMMIT");
        await db.RunAsync("FROM a").FailsWithAsync("42P01");
        Assert.Equal([1], await db.ReadAsync("SELECT n FROM b UNION ALL SELECT n FROM c"));
    }

    [Fact]
    public async Task Temporary_tables_and_commits_need_the_permissions_of_that_moment()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using TestUser root = TestUser.Root(server);
        string policy = TestUser.NewName("policy");
        await GrantAsync("default/t");
        using TestUser user = await TestUser.AddAsync(server, policy);
        await using NpgsqlConnection db = await node.ConnectAsync(user.AccessKey, user.SecretKey);
        await db.RunAsync("CREATE TEMP TABLE t (n int)").FailsWithAsync("42501");
        await db.RunAsync("CREATE TABLE t (n int)");
        await db.RunAsync("BEGIN; INSERT INTO t VALUES (1)");
        await GrantAsync("pg_temp/*");
        await db.RunAsync("COMMIT").FailsWithAsync("42501");
        await db.RunAsync("CREATE TEMP TABLE u AS SELECT 1 AS n; FROM u");
        Assert.Equal(0, await node.CountSnapshotsAsync("t"));

        Task GrantAsync(string tables) => root.Admin.PutPolicyAsync(policy, Encoding.UTF8.GetBytes($$"""
            {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3tables:*",
            "Resource":"arn:aws:s3tables:::bucket/*/table/{{tables}}"}]}
            """), default);
    }
}
