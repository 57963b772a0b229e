using Cairn.FunctionalTests.Hosting;
using Npgsql;
using Xunit;

namespace Cairn.FunctionalTests.Postgres;

public sealed class RecursionTests(S3Server server)
{
    // The body of the query r(n), and the rows or the SQLSTATE with which PostgreSQL 16 responds.
    private static readonly (string Body, string Outcome)[] Cases =
    [
        ("SELECT 1 UNION ALL SELECT max(n) + 1 FROM r", "42P19"),
        ("SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 3 GROUP BY n HAVING count(*) > 0", "42P19"),
        ("SELECT 1 UNION ALL SELECT * FROM (SELECT min(n) FROM r JOIN (SELECT 1) o(k) ON true) s", "42P19"),
        ("SELECT 1 UNION ALL SELECT (SELECT max(n)) FROM r", "42P19"),
        ("SELECT 1 UNION ALL (SELECT 2 FROM r ORDER BY count(*))", "42P19"),
        ("SELECT 1 UNION ALL SELECT (SELECT n + 1 FROM r)", "42P19"),
        ("SELECT 1 UNION ALL SELECT 2 WHERE EXISTS (SELECT 1 FROM r)", "42P19"),
        ("SELECT 1 UNION ALL SELECT 2 WHERE 1 IN (SELECT n FROM r)", "42P19"),
        ("SELECT 1 UNION ALL SELECT k FROM (SELECT 1) o(k) LEFT JOIN r ON n = k", "42P19"),
        ("SELECT 1 UNION ALL SELECT k FROM r RIGHT JOIN (SELECT 1) o(k) ON n = k", "42P19"),
        ("SELECT 1 UNION ALL SELECT k FROM r FULL JOIN (SELECT 1) o(k) ON n = k", "42P19"),
        ("SELECT 1 UNION ALL (SELECT 2 EXCEPT SELECT n FROM r)", "42P19"),
        ("SELECT 1 UNION ALL (SELECT n FROM r EXCEPT ALL SELECT 2)", "42P19"),
        ("SELECT 1 UNION ALL SELECT n FROM r INTERSECT ALL SELECT 1", "42P19"),
        ("SELECT 1 UNION ALL SELECT a.n FROM r a, r b", "42P19"),
        ("SELECT 1 UNION ALL (SELECT n FROM r UNION ALL SELECT n FROM r)", "42P19"),
        ("SELECT 1 UNION ALL SELECT n FROM r UNION ALL SELECT n FROM r", "42P19"),
        ("SELECT 1 UNION ALL SELECT n FROM r UNION ALL SELECT 2", "42P19"),
        ("SELECT 1 UNION ALL SELECT n FROM r EXCEPT SELECT 2", "42P19"),
        ("SELECT n FROM r UNION ALL SELECT 1", "42P19"),
        ("SELECT n FROM r", "42P19"),
        ("SELECT 1 INTERSECT SELECT n FROM r", "42P19"),
        ("WITH x AS (SELECT n FROM r) SELECT 1 UNION ALL SELECT n FROM x", "42P19"),
        ("SELECT 1 UNION ALL SELECT n + 1 FROM r ORDER BY 1", "0A000"),
        ("SELECT 1 UNION ALL SELECT n + 1 FROM r LIMIT 3", "0A000"),
        ("SELECT 1 UNION ALL SELECT n + 1 FROM r OFFSET 1", "0A000"),
        ("SELECT 1 UNION ALL SELECT n + 1 FROM r FOR UPDATE", "0A000"),
        ("SELECT 1 UNION ALL SELECT n FROM b), b(n) AS (SELECT 1 UNION ALL SELECT n FROM r", "0A000"),
        ("SELECT 1 UNION ALL SELECT n + 0.1 FROM r WHERE n < 3", "42804"),
        ("SELECT date '2024-01-01' UNION ALL SELECT n + interval '1 hour' FROM r WHERE n < '2024-01-02'", "42804"),
        ("SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 3", "1 2 3"),
        ("(SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 3)", "1 2 3"),
        ("(SELECT 1) UNION ALL (SELECT n + 1 FROM r WHERE n < 3 ORDER BY n LIMIT 1)", "1 2 3"),
        ("SELECT 1 UNION SELECT 2 UNION ALL SELECT n + 2 FROM r WHERE n < 3", "1 2 3 4"),
        ("SELECT 1 EXCEPT SELECT 2 UNION ALL SELECT n + 1 FROM r WHERE n < 3", "1 2 3"),
        ("SELECT max(k) FROM (VALUES (1)) o(k) UNION ALL SELECT n + (SELECT max(k) FROM (VALUES (1)) o(k)) FROM r WHERE n < 3",
            "1 2 3"),
        ("SELECT 1 UNION ALL SELECT max(n) + 1 FROM (SELECT n FROM r) s HAVING max(n) < 3", "1 2 3"),
        ("SELECT 1 UNION ALL SELECT max(n) OVER () + 1 FROM r WHERE n < 3", "1 2 3"),
        ("SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 3 GROUP BY n", "1 2 3"),
        ("SELECT 1 UNION ALL SELECT n + 1 FROM r LEFT JOIN (SELECT 1) o(k) ON n = k WHERE n < 3", "1 2 3"),
        ("SELECT 1 UNION ALL SELECT n + 1 FROM (SELECT 1) o(k) RIGHT JOIN r ON n = k WHERE n < 3", "1 2 3"),
        ("SELECT 1 UNION ALL SELECT m FROM r, LATERAL (SELECT max(n + k) FROM (VALUES (1)) o(k)) s(m) WHERE n < 3",
            "1 2 3"),
        ("SELECT 1 UNION ALL (SELECT n + 1 FROM r EXCEPT SELECT 4)", "1 2 3"),
        ("SELECT 1 UNION ALL SELECT n + 1 FROM r INTERSECT SELECT 2", "1 2"),
        ("SELECT 1 UNION ALL (WITH x AS (SELECT n FROM r) SELECT a.n + b.n FROM x a, x b WHERE a.n < 3)", "1 2 4"),
        ("SELECT 1 UNION ALL (WITH r(n) AS (SELECT 2) SELECT max(a.n) FROM r a, r b)", "1 2"),
        ("(WITH r(n) AS (SELECT 1) SELECT n FROM r) UNION ALL SELECT n + 1 FROM r WHERE n < 3", "1 2 3"),
        ("WITH x(k) AS (SELECT 1) SELECT k FROM x UNION ALL SELECT n + k FROM r, x WHERE n < 3", "1 2 3"),
        ("WITH x(k) AS (SELECT 1) (SELECT k FROM x UNION ALL SELECT n + k FROM r, x WHERE n < 3)", "1 2 3"),
        ("SELECT 1 UNION ALL SELECT count(*) FROM (VALUES (1), (2)) o(k)", "1 2"),
        ("SELECT 8 UNION ALL SELECT n / 2 FROM r WHERE n > 2", "2 4 8"),
        ("SELECT 1.0 UNION ALL SELECT n + 1 FROM r WHERE n < 3", "1.0 2.0 3.0"),
        ("SELECT 1 UNION ALL SELECT n + length('a') FROM r WHERE n < 3", "1 2 3"),
    ];

    [Theory]
    [InlineData("off")]
    [InlineData("on")]
    public async Task A_recursive_query_has_the_rows_or_the_error_of_PostgreSQL(string semantics)
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync($"SET cairn.postgres_semantics = {semantics}");

        // A misplaced reference must not read this table instead.
        await db.RunAsync("CREATE TABLE r (n int)");
        foreach ((string body, string outcome) in Cases)
        {
            Assert.Equal((body, outcome), (body, await RunAsync(db, body)));
        }
    }

    private static async Task<string> RunAsync(NpgsqlConnection db, string body)
    {
        try
        {
            return string.Join(' ', await db.ReadAsync($"WITH RECURSIVE r(n) AS ({body}) SELECT n::text FROM r ORDER BY r.n"));
        }
        catch (PostgresException failure)
        {
            return failure.SqlState;
        }
    }
}
