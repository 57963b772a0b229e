using Cairn.FunctionalTests.Hosting;
using Npgsql;
using Xunit;

namespace Cairn.FunctionalTests.Postgres;

/// <summary>The interop suite compares the operators and functions with PostgreSQL on random documents.</summary>
public sealed class JsonTests(S3Server server)
{
    [Fact]
    public async Task A_jsonb_column_stays_a_value_in_views_copies_and_changes()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync("SET cairn.postgres_semantics = on");
        await db.RunAsync("CREATE TABLE t (k int PRIMARY KEY, doc json)");
        await db.RunAsync("""INSERT INTO t VALUES (1, '{"b":1.50,"a":2}')""");
        await db.RunAsync("ALTER TABLE t ALTER doc TYPE jsonb");
        await db.RunAsync("CREATE VIEW shown AS SELECT * FROM t GROUP BY k");
        await db.RunAsync("CREATE TABLE copied AS SELECT * FROM shown");

        // The text is outside the bounds of the file, which must be read nevertheless.
        const string Where = """WHERE doc = '{"a":2,"b":1.5}'""";
        string[] statements =
        [
            $"SELECT doc FROM \"default\".T {Where}",
            $"SELECT doc FROM shown {Where} GROUP BY doc",
            $"SELECT DISTINCT doc FROM copied {Where}",
            $"UPDATE t SET doc = doc || '{{}}' {Where} RETURNING doc",
            $"DELETE FROM copied {Where} RETURNING doc",
        ];
        foreach (string statement in statements)
        {
            string found = string.Concat(await db.ReadAsync(statement));
            Assert.Equal((statement, """{"a": 2, "b": 1.50}"""), (statement, found));
        }
    }

    [Fact]
    public async Task Text_counts_as_json_and_keeps_the_paths_of_DuckDB()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        const string From = """FROM (VALUES ('{"n":0.10,"l":[1,2]}')) t(attrs)""";
        Assert.Equal(
            ["0.10", "[1,2]", "2", true, true, 2, "3"],
            await db.ReadAsync(
                "SELECT attrs->>'n', attrs->'l', attrs->>'$.l[1]', attrs @> '{\"n\": 0.1}', (attrs->'l'->0) = 1, "
                + "jsonb_array_length(attrs->'l'), {'a': 3}->>'a' " + From));
        await db.ReadAsync($"SELECT attrs->>$1 {From}", "$.n").FailsWithAsync("0A000");
        await db.ReadAsync($"SELECT attrs->'l'->>'/0' {From}").FailsWithAsync("0A000");
        Assert.Equal(["NaN"], await db.ReadAsync("""SELECT '{"nan": NaN,}'::text->>'nan'"""));
    }
}
