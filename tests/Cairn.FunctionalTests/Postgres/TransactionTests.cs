using Cairn.FunctionalTests.Hosting;
using Cairn.TestRunner;
using Npgsql;
using Xunit;
using static Cairn.FunctionalTests.Postgres.WireClient;

namespace Cairn.FunctionalTests.Postgres;

[StartFirst]
public sealed class TransactionTests(S3Server server)
{
    private const string Create = "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 10), (2, 20)";
    private const string Rows = "SELECT id, n FROM t ORDER BY id";

    [Fact]
    public async Task A_block_sees_its_own_changes_and_commits_them_with_one_snapshot()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync(), other = await node.ConnectAsync();
        await db.RunAsync(Create);
        await db.RunAsync("BEGIN; INSERT INTO t VALUES (3, 30), (4, 40); UPDATE t SET n = n + 1 WHERE id IN (1, 3)");
        await db.RunAsync("DELETE FROM t WHERE id IN (2, 4); ALTER TABLE t ADD COLUMN s text");
        await db.RunAsync("SAVEPOINT a; UPDATE t SET s = 'lost'; SAVEPOINT b; DROP TABLE t");
        await db.RunAsync("FROM t").FailsWithAsync("42P01");
        await db.RunAsync("ROLLBACK TO a; UPDATE t SET s = 'x' WHERE id = 3; RELEASE a");
        Assert.Equal([1, 10, 2, 20], await other.ReadAsync(Rows));
        await other.RunAsync("INSERT INTO t VALUES (5, 50)");
        await node.Tables.CallAsync("POST /api/v1/data/write", "{'table':'t','data':{'id':'6','payload':{'n':60}}}");
        Assert.Equal([1, 11, 3, 31, 5, 50, 6, 60], await db.ReadAsync(Rows));
        await db.RunAsync("COMMIT");
        Assert.Equal([1, 11, 3, 31, 5, 50, 6, 60], await other.ReadAsync(Rows));
        Assert.Equal([3, "x"], await other.ReadAsync("SELECT id, s FROM t WHERE s IS NOT NULL"));

        // The other three are the first transaction, the other session's INSERT and the flush.
        Assert.Equal(4, await node.CountSnapshotsAsync("t"));
    }

    [Fact]
    public async Task A_rollback_an_error_and_a_lost_connection_undo_everything()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync(Create);
        await db.RunAsync("BEGIN; DELETE FROM t; ALTER TABLE t RENAME TO u; ROLLBACK");
        await db.RunAsync("BEGIN; DROP TABLE t; CREATE TABLE t (s text)");
        await CopyTests.WriteAsync(db, "COPY t (s) FROM STDIN", "a\nb\n");
        Assert.Equal(["b"], await db.ReadAsync("DELETE FROM t WHERE s > 'a' RETURNING s"));
        await db.RunAsync("ROLLBACK; BEGIN READ ONLY; DELETE FROM t").FailsWithAsync("25006");
        await db.RunAsync("ROLLBACK");
        await db.RunAsync("DROP TABLE t; CREATE TABLE t (a nonsense)").FailsWithAsync("0A000");
        await db.RunAsync("INSERT INTO t VALUES (3, 0); INSERT INTO t VALUES (3, 0)").FailsWithAsync("23505");
        using (WireClient client = await SignInAsync(node))
        {
            Assert.Equal("C 42P01 ZI", await client.CallAsync(Query("DELETE FROM t; FROM missing")));
            Assert.Equal("C C 42P01 ZE", await client.CallAsync(Query("BEGIN; DELETE FROM t; FROM missing")));
            Assert.Equal("C ZI", await client.CallAsync(Query("COMMIT")));
            Assert.Equal("C C ZT", await client.CallAsync(Query("BEGIN; DELETE FROM t")));
        }

        Assert.Equal(2, await db.RunAsync("UPDATE t SET n = n"));
        Assert.Equal([1, 10, 2, 20], await db.ReadAsync(Rows));
        Assert.Equal(2, await node.CountSnapshotsAsync("t"));
    }

    [Theory]
    [InlineData("DROP TABLE t; CREATE TABLE t (n text); INSERT INTO t (n) VALUES ('new')", "t")]
    [InlineData("CREATE TABLE u AS SELECT 'new' AS n; ALTER TABLE t RENAME TO v; ALTER TABLE u RENAME TO t", "t v")]
    public async Task A_table_is_replaced_at_once(string script, string names)
    {
        const string Names = "SELECT tablename FROM pg_tables WHERE schemaname = 'default' ORDER BY 1";
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync(), other = await node.ConnectAsync();
        await db.RunAsync(Create);
        db.Notice += (_, notice) => Assert.DoesNotContain("atomic", notice.Notice.MessageText);
        foreach (string end in new[] { "ROLLBACK", "COMMIT" })
        {
            await db.RunAsync($"BEGIN; {script}");
            Assert.Equal(["new"], await db.ReadAsync("SELECT n FROM t"));
            Assert.Equal(names.Split(' '), await db.ReadAsync(Names));
            Assert.Equal([1, 10, 2, 20], await other.ReadAsync(Rows));
            Assert.Equal(["t"], await other.ReadAsync(Names));
            await db.RunAsync(end);
        }

        Assert.Equal(["new"], await other.ReadAsync("SELECT n FROM t"));
        Assert.Equal(names.Split(' '), await other.ReadAsync(Names));
    }

    [Fact]
    public async Task Only_changes_of_the_same_row_key_or_definition_conflict()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection first = await node.ConnectAsync(), second = await node.ConnectAsync();
        await first.RunAsync(Create);
        await RaceAsync("INSERT INTO t VALUES (3, 30)", "INSERT INTO t VALUES (4, 40)");
        await RaceAsync("INSERT INTO t VALUES (5, 0)", "INSERT INTO t VALUES (5, 50)").FailsWithAsync("40001");
        await RaceAsync("UPDATE t SET n = 11 WHERE id = 1", "UPDATE t SET n = 21 WHERE id = 2");
        await RaceAsync("UPDATE t SET n = 0 WHERE id = 3", "DELETE FROM t WHERE id = 3").FailsWithAsync("40001");
        await RaceAsync("ALTER TABLE t ADD COLUMN a int", "ALTER TABLE t ADD COLUMN b int").FailsWithAsync("40001");
        await RaceAsync("CREATE TABLE u (a int)", "CREATE TABLE u (b int)").FailsWithAsync("40001");
        await RaceAsync("INSERT INTO u (b) VALUES (1)", "DROP TABLE u").FailsWithAsync("40001");
        Assert.Equal([1, 11, 2, 21, 4, 40, 5, 50], await first.ReadAsync(Rows));

        await first.RunAsync("SET cairn.postgres_semantics = on; CREATE TABLE s (key serial PRIMARY KEY, n int)");
        await RaceAsync("INSERT INTO s (n) VALUES (1); INSERT INTO s (n) VALUES (2)", "INSERT INTO s (n) VALUES (3)");
        Assert.Equal([3L], await first.ReadAsync("SELECT count(DISTINCT key) FROM s"));

        async Task RaceAsync(string inBlock, string between)
        {
            await first.RunAsync($"BEGIN; {inBlock}");
            await second.RunAsync(between);
            await first.RunAsync("COMMIT");
        }
    }

    [Fact]
    public async Task Writers_of_one_row_take_turns_and_lose_no_update()
    {
        const string Increment = "UPDATE t SET n = n + 1 WHERE id = 1";
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync(Create);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(async number =>
        {
            await using NpgsqlConnection writer = await node.ConnectAsync();
            for (int round = 0; round < 3; round++)
            {
                await writer.RunAsync(number % 2 == 0 ? Increment : $"BEGIN; {Increment}; COMMIT");
            }
        }));
        Assert.Equal([1, 22, 2, 20], await db.ReadAsync(Rows));
    }

    [Fact]
    public async Task Repeatable_read_keeps_a_table_as_it_was_first_read()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync(), other = await node.ConnectAsync();
        await db.RunAsync(Create);
        await node.Tables.CallAsync("POST /api/v1/data/write", "{'table':'t','data':{'id':'3','payload':{'n':30}}}");
        await db.RunAsync("START TRANSACTION ISOLATION LEVEL REPEATABLE READ; SAVEPOINT a");
        Assert.Equal([1, 10, 2, 20, 3, 30], await db.ReadAsync(Rows));
        await other.RunAsync("UPDATE t SET n = 0");
        await node.Tables.CallAsync("POST /api/v1/data/write", "{'table':'t','data':{'id':'4','payload':{'n':40}}}");
        await db.RunAsync("SET TRANSACTION ISOLATION LEVEL READ COMMITTED").FailsWithAsync("25001");
        await db.RunAsync("ROLLBACK TO a; UPDATE t SET n = n + 1 WHERE id = 1");
        Assert.Equal([1, 11, 2, 20, 3, 30], await db.ReadAsync(Rows));
        await db.RunAsync("COMMIT").FailsWithAsync("40001");

        await db.RunAsync("BEGIN ISOLATION LEVEL REPEATABLE READ; FROM t");
        await other.RunAsync("DROP TABLE t");
        Assert.Equal([1, 0, 2, 0, 3, 0, 4, 40], await db.ReadAsync(Rows));
        await db.RunAsync("COMMIT; BEGIN ISOLATION LEVEL SERIALIZABLE").FailsWithAsync("0A000");
    }

    [Fact]
    public async Task Repeatable_read_sees_the_log_of_a_table_whose_first_use_changes_its_definition()
    {
        const string Begin = "BEGIN ISOLATION LEVEL REPEATABLE READ";
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync(Create);
        await WriteRowAsync(node, 3);
        await db.RunAsync($"{Begin}; ALTER TABLE t RENAME TO old; CREATE TABLE t AS FROM old; DROP TABLE old; COMMIT");
        Assert.Equal([3L], await db.ReadAsync("SELECT count(*) FROM t"));
        await WriteRowAsync(node, 4);
        await db.RunAsync($"{Begin}; ALTER TABLE t SET (reject_misfits = true); DELETE FROM t; COMMIT");
        Assert.Empty(await db.ReadAsync(Rows));

        await db.RunAsync("CREATE TABLE u (n int)");
        await db.RunAsync($"{Begin}; DROP TABLE t, u; CREATE TABLE t (n int); COMMIT");
    }

    [Fact]
    public async Task A_table_that_was_copied_is_not_dropped_with_rows_that_the_copy_lacks()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync(), other = await node.ConnectAsync();
        await db.RunAsync(Create);
        await RebuildAsync(() => other.RunAsync("INSERT INTO t VALUES (3, 30)")).FailsWithAsync("40001");
        await RebuildAsync(() => WriteRowAsync(node, 4)).FailsWithAsync("40001");
        await RebuildAsync(() => Task.CompletedTask);
        Assert.Equal([4L], await db.ReadAsync("SELECT count(*) FROM t"));

        await db.RunAsync("BEGIN; DROP TABLE t; CREATE TABLE t (n int)");
        await WriteRowAsync(node, 6);
        await db.RunAsync("COMMIT").FailsWithAsync("40001");

        // TRUNCATE flushes the row in the log, which the copy already has.
        await db.RunAsync("BEGIN; CREATE TEMP TABLE kept AS FROM t; TRUNCATE t; INSERT INTO t FROM kept; COMMIT");

        // A table that is rotated without a copy keeps the row under its new name.
        await db.RunAsync("BEGIN; ALTER TABLE t RENAME TO rotated; CREATE TABLE t (n int)");
        await WriteRowAsync(node, 7);
        await db.RunAsync("COMMIT");
        Assert.Equal([6L], await db.ReadAsync("SELECT count(*) FROM rotated"));

        // A DROP of several tables commits by itself, and is checked all the same.
        await db.RunAsync("BEGIN; CREATE TEMP TABLE copied AS FROM t");
        await WriteRowAsync(node, 8);
        await db.RunAsync("DROP TABLE t, rotated").FailsWithAsync("40001");
        await db.RunAsync("ROLLBACK");

        // As in PostgreSQL, a query alone does not protect a table from the transaction's own DROP.
        await db.RunAsync("BEGIN; FROM t");
        await WriteRowAsync(node, 5);
        await db.RunAsync("DROP TABLE t; COMMIT");

        async Task RebuildAsync(Func<Task> between)
        {
            await db.RunAsync("ROLLBACK");
            await db.RunAsync("BEGIN; ALTER TABLE t RENAME TO old; CREATE TABLE t AS FROM old");
            await between();
            await db.RunAsync("DROP TABLE old; COMMIT");
        }
    }

    [Fact]
    public async Task The_last_statement_of_a_query_is_not_acknowledged_if_the_commit_fails()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection other = await node.ConnectAsync();
        await other.RunAsync(Create);
        using WireClient client = await SignInAsync(node);
        await client.SendAsync(Query("INSERT INTO t VALUES (3, 0); COPY t (id, n) FROM STDIN"));
        Assert.Equal('C', (await client.ReadAsync()).Type);
        Assert.Equal('G', (await client.ReadAsync()).Type);
        await other.RunAsync("INSERT INTO t VALUES (3, 30)");
        Assert.Equal("40001 ZI", await client.CallAsync(Message("c")));
    }

    [Fact]
    public async Task A_block_that_cannot_be_atomic_commits_with_a_warning_and_never_claims_a_rollback()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync(), other = await node.ConnectAsync();
        await db.RunAsync("CREATE TABLE a (n int); CREATE TABLE b (n int)");
        List<string> warnings = [];
        db.Notice += (_, notice) => warnings.Add(notice.Notice.MessageText);
        await db.RunAsync(
            "BEGIN; SAVEPOINT s; INSERT INTO a VALUES (1); INSERT INTO b VALUES (2); INSERT INTO b VALUES (3)");
        Assert.Contains("ROLLBACK cannot undo", Assert.Single(warnings));
        Assert.Equal([1, 2, 3], await other.ReadAsync("SELECT n FROM a UNION ALL SELECT n FROM b ORDER BY 1"));
        await db.RunAsync("ROLLBACK TO s").FailsWithAsync("0A000");
        await db.RunAsync("COMMIT").FailsWithAsync("0A000");
        await db.RunAsync("BEGIN; CREATE VIEW v AS SELECT n FROM a; ROLLBACK").FailsWithAsync("0A000");
        Assert.Contains(
            "not rolled back", await db.RunAsync("DROP TABLE a, b CASCADE; FROM v").FailsWithAsync("42P01"));
        Assert.Empty(
            await other.ReadAsync("SELECT table_name FROM information_schema.tables WHERE table_schema = 'default'"));
    }

    [Fact]
    public async Task An_idle_transaction_ends_with_its_connection_at_the_limit()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using WireClient client = await SignInAsync(node);
        Assert.Equal("C C ZT", await client.CallAsync(Query("SET idle_in_transaction_session_timeout = 50; BEGIN")));
        Assert.Equal("25P03 closed", await client.CallAsync());
    }

    private static async Task WriteRowAsync(PostgresNode node, int id) => await node.Tables.CallAsync(
        "POST /api/v1/data/write", $"{{'table':'t','data':{{'id':'{id}','payload':{{'n':0}}}}}}");
}
