using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Npgsql;
using Xunit;

namespace Cairn.FunctionalTests.Postgres;

public sealed class SearchPathTests(S3Server server)
{
    [Fact]
    public async Task Every_statement_follows_the_path_and_a_view_keeps_its_tables()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection plain = await node.ConnectAsync();
        await using NpgsqlConnection db = await node.ConnectAsync(settings: "Search Path=missing,sales,default");
        await plain.RunAsync(
            "CREATE SCHEMA sales; CREATE TABLE t AS SELECT 1 AS n; CREATE VIEW old AS SELECT n FROM t");
        Assert.Equal([1, "sales"], await db.ReadAsync("SELECT n, current_schema() FROM t"));
        await db.RunAsync(
            "CREATE TABLE t AS SELECT n + 1 AS n FROM t; CREATE VIEW v AS SELECT t.n + old.n AS n FROM t, old");
        await db.RunAsync("UPDATE t SET n = n + $1 * (SELECT max(n) FROM t)", 4);
        Assert.Equal([10, 1, 11], await db.ReadAsync("SELECT t.n, old.n, v.n FROM t, old, v"));
        Assert.Equal([1, 11], await plain.ReadAsync("SELECT t.n, v.n FROM t, sales.v"));
        Assert.Equal([10], await plain.ReadAsync("SELECT cairn.sales.t.n FROM \"cairn\".\"sales\".\"t\""));
        Assert.Equal(
            ["\"default\".t", "old", "t", "v"],
            await db.ReadAsync("SELECT oid::regclass::text AS name FROM pg_class ORDER BY name"));
        await db.RunAsync("DROP VIEW v; DROP TABLE t");
        Assert.Equal([1], await db.ReadAsync("SELECT n FROM t"));

        await db.RunAsync("SET search_path = pg_catalog");
        await db.RunAsync("FROM t").FailsWithAsync("42P01");
        await db.RunAsync("CREATE TABLE u (n int)").FailsWithAsync("3F000");
        await db.RunAsync("SET search_path = \"$user\", public; CREATE TABLE t AS SELECT 3 AS n");
        Assert.Equal([1, 3], await plain.ReadAsync("SELECT a.n, b.n FROM t a, public.t b"));
    }

    /// <summary>
    /// DuckDB's parser decides what a name means on the default path, so it is the reference for the other one.
    /// </summary>
    [Fact]
    public async Task Random_queries_read_the_same_tables_in_another_schema()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection plain = await node.ConnectAsync();
        await using NpgsqlConnection db = await node.ConnectAsync(settings: "Search Path=sales");
        await plain.RunAsync("CREATE VIEW t AS SELECT 1 AS n; CREATE VIEW u AS SELECT 100 AS n; "
            + "CREATE VIEW sales.t AS SELECT -1 AS n; CREATE VIEW sales.u AS SELECT -100 AS n");
        Random random = new(1);
        for (int round = 0; round < 25; round++)
        {
            string sql = $"SELECT sum(n)::int FROM ({Query(3)})";
            Assert.True(-(int)(await plain.ReadAsync(sql))[0] == (int)(await db.ReadAsync(sql))[0], sql);
        }

        string Name() => random.GetItems(["t", "u", "T", "\"u\""], 1)[0];

        string Source(int depth) => random.Next(2) == 0 ? Name() : $"({Query(depth - 1)})";

        string Query(int depth) => (depth == 0 ? 0 : random.Next(1, 7)) switch
        {
            0 => random.GetItems(["FROM ", "TABLE ", "SELECT n FROM "], 1)[0] + Name(),
            1 => $"WITH t AS ({Query(depth - 1)}), u AS ({Query(depth - 1)}) FROM {Source(depth)}",
            2 => $"WITH {Name()}(n) AS ({Query(depth - 1)}) SELECT a.n + b.n AS n "
                + $"FROM {Source(depth)} a, {Source(depth)} b",
            3 => $"({Query(depth - 1)}) UNION ALL ({Query(depth - 1)})",
            4 => $"SELECT t.n + u.n AS n FROM ({Source(depth)} t "
                + $"JOIN {Source(depth)} AS u ON t.n IS DISTINCT FROM NULL)",
            5 => $"SELECT n + (SELECT min(abs(n)) * min(sign(n)) FROM {Source(depth)}) AS n "
                + $"FROM {Source(depth)} ORDER BY n, n",
            _ => $"SELECT b.n FROM range(1), LATERAL ({Query(depth - 1)}) b WHERE extract(year FROM current_date) > 0",
        };
    }

    [Fact]
    public async Task A_cursor_keeps_its_tables_when_the_path_changes()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync(settings: "Search Path=sales");
        await db.RunAsync("CREATE TABLE sales.t AS SELECT 1 AS n");
        await db.RunAsync("BEGIN; DECLARE c CURSOR FOR SELECT n FROM t; SET search_path = other");
        Assert.Equal([1], await db.ReadAsync("FETCH c"));
    }

    [Fact]
    public async Task A_temporary_table_precedes_the_path_in_statements_and_in_the_catalog()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync(settings: "Search Path=sales");
        await db.RunAsync("CREATE TABLE sales.t AS SELECT 1 AS n; CREATE TEMP TABLE t AS SELECT n + 1 AS n FROM t");
        Assert.Equal([2, 1], await db.ReadAsync("SELECT a.n, b.n FROM t a, sales.t b"));
        Assert.Equal(["t"], await db.ReadAsync(
            "SELECT relpersistence FROM pg_class WHERE pg_table_is_visible(oid) "
            + "AND relname ~ '^t$' COLLATE pg_catalog.default"));
    }

    [Fact]
    public async Task A_namespace_can_have_the_name_of_the_database()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync("CREATE TABLE cairn.cairn.t AS SELECT 1 AS n");
        Assert.Equal([1], await db.ReadAsync("SELECT cairn.t.n FROM cairn.t"));
    }

    [Fact]
    public async Task Names_and_privileges_reveal_nothing_about_a_table_that_the_caller_may_not_read()
    {
        const string Privileges = """
            SELECT has_table_privilege('t', 'select'), has_table_privilege(current_user, 'shown.t', 'INSERT, UPDATE'),
                has_table_privilege('hidden.t', 'select'), has_table_privilege('hidden.inbox', 'insert'),
                has_table_privilege('hidden.inbox', 'delete'), has_schema_privilege('shown', 'create'), current_schema()
            """;
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using TestUser user = await TestUser.AddWithAsync(
            server, $"{Allow("GetTableData", "shown/*")},{Allow("PutTableData", "hidden/inbox")}");
        await using NpgsqlConnection root = await node.ConnectAsync();
        await using NpgsqlConnection db =
            await node.ConnectAsync(user.AccessKey, user.SecretKey, "Search Path=hidden,shown");
        await root.RunAsync("CREATE TABLE shown.t AS SELECT 1 AS n");
        List<object> before = await ObserveAsync();
        await root.RunAsync(
            "CREATE TABLE hidden.t AS SELECT 2 AS n; CREATE TABLE hidden.u (n int); CREATE TABLE hidden.inbox (n int)");
        Assert.Equal(before, await ObserveAsync());
        Assert.Equal([1, true, false, false, true, false, false, "shown"], before[..8]);
        Assert.Equal(1, await db.RunAsync("INSERT INTO inbox (n) VALUES (1)"));
        Assert.Equal(["t", "SELECT"],
            await db.ReadAsync("SELECT table_name, privilege_type FROM information_schema.table_privileges"));
        await db.RunAsync("SELECT has_table_privilege('other', 't', 'select')").FailsWithAsync("0A000");

        async Task<List<object>> ObserveAsync() =>
        [
            .. await db.ReadAsync("SELECT n FROM t"),
            .. await db.ReadAsync(Privileges),
            await db.RunAsync("FROM u").FailsWithAsync("42P01"),
            await db.RunAsync("DELETE FROM t WHERE true").FailsWithAsync("42501"),
        ];
    }

    [Fact]
    public async Task Settings_last_as_long_as_in_PostgreSQL()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync("BEGIN; SET search_path TO Sales, 'Old', \"select\"; SET LOCAL statement_timeout = 90000");
        Assert.Equal(["sales, \"Old\", \"select\"", "90s"], await ReadAsync("search_path", "statement_timeout"));
        await db.RunAsync("COMMIT; BEGIN; SET search_path = other; ROLLBACK");
        Assert.Equal(["sales, \"Old\", \"select\"", "0"], await ReadAsync("search_path", "statement_timeout"));
        Assert.Equal(
            ["a'b", "on"],
            await db.ReadAsync("SELECT pg_catalog.set_config($1, $2, false), set_config('jit', 'TRUE', $3) AS j",
                "app.id", "a'b", true));
        Assert.Equal(["a'b", "off"], await ReadAsync("app.id", "jit"));
        await db.RunAsync("RESET ALL");
        Assert.Equal(["\"default\""], await db.ReadAsync("SHOW search_path"));
        Assert.Equal([DBNull.Value], await db.ReadAsync("SELECT current_setting('app.id', true)"));
        await db.RunAsync("SELECT set_config('jit', 'on', false) WHERE false").FailsWithAsync("0A000");
        await db.RunAsync("SELECT set_config('cairn.other', 'on', false)").FailsWithAsync("42704");
        await db.RunAsync("SET statement_timeout = 'soon'").FailsWithAsync("22023");
        await db.RunAsync("SET session_authorization = other").FailsWithAsync("0A000");

        Task<List<object>> ReadAsync(string first, string second) =>
            db.ReadAsync("SELECT current_setting($1), current_setting($2)", first, second);
    }

    private static string Allow(string action, string table) =>
        $$"""
        {"Effect":"Allow","Action":"s3tables:{{action}}","Resource":"arn:aws:s3tables:::bucket/*/table/{{table}}"}
        """;
}
