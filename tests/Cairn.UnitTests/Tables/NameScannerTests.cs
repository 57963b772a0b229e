using System.Text;
using Cairn.Tables;
using Cairn.Tables.Names;
using Cairn.Tables.Syntax;
using Xunit;

namespace Cairn.UnitTests.Tables;

public sealed class NameScannerTests
{
    [Theory]
    [InlineData("SELECT a, b FROM t, s.u x JOIN \"V\" ON f(a, b), w WHERE a IN (FROM y) ORDER BY a, b", "t s.u v w y")]
    [InlineData("FROM (t JOIN (u CROSS JOIN v) USING (a, b)), LATERAL (SELECT a, b FROM w), range(3), unnest([a, b])",
        "t u v w")]
    [InlineData(
        "SELECT extract(year FROM a), trim(FROM b), a IS NOT DISTINCT FROM b, 1 AS from, x.from, c FROM t", "t")]
    [InlineData("SELECT substring((SELECT a FROM t) FROM b) FROM u GROUP BY a, b UNION TABLE v", "t u v")]
    [InlineData("WITH t AS (FROM t), u(a) AS MATERIALIZED (FROM t, v) SELECT a, b FROM t, u, s.u", "t v s.u")]
    [InlineData("WITH RECURSIVE t(n) AS (FROM t UNION ALL FROM t, u) FROM t", "t u")]
    [InlineData("FROM (WITH t AS (SELECT 1) FROM t), t, unnest(a) WITH ORDINALITY AS u(a, b), u", "t u")]
    [InlineData(
        "SELECT a::timestamp WITH TIME ZONE, b FROM x: t, 'u', ONLY v AT (VERSION => 1), (VALUES (a), (b))", "t u v")]
    [InlineData(
        "FROM t PIVOT (sum(a) FOR b IN (c, d)), u JOIN v ON CASE WHEN a THEN b END, (PIVOT w ON a, b)", "t u v w")]
    [InlineData("INSERT INTO t (a, b) WITH t AS (FROM u) FROM t "
        + "ON CONFLICT (id) DO UPDATE SET a = 1, b = 2 RETURNING a, b", "t u")]
    [InlineData("UPDATE ONLY t SET a = 1, b = (SELECT 1 FROM u) FROM v, w WHERE true", "t u v w")]
    [InlineData("DELETE FROM t USING u JOIN v USING (a), w RETURNING a, b", "t u v w")]
    [InlineData("MERGE INTO t USING u ON a WHEN MATCHED THEN UPDATE SET a = 1, b = 2 "
        + "WHEN NOT MATCHED THEN INSERT (a) VALUES (b)", "t u")]
    [InlineData("CREATE OR REPLACE VIEW t (a, b) AS FROM u", "+t u")]
    [InlineData("CREATE TABLE IF NOT EXISTS t WITH (sort_by = 'a', b = 1) AS TABLE u", "+t u")]
    [InlineData("CREATE TEMP TABLE t AS SELECT a FROM t", "t")]
    [InlineData("DROP VIEW IF EXISTS t, cairn.s.u CASCADE", "t cairn.s.u")]
    [InlineData("ALTER TABLE t RENAME TO u", "t")]
    [InlineData("CREATE INDEX i ON t (a, b)", "t")]
    [InlineData("TRUNCATE t", "t")]
    [InlineData("COPY t (a, b) FROM stdin", "t")]
    [InlineData("COPY (FROM t) TO 's3://b/k' WITH (FORMAT csv, HEADER)", "t")]
    [InlineData("EXPLAIN SUMMARIZE t", "t")]
    [InlineData("DESC t", "t")]
    [InlineData("SHOW COLUMNS FROM t", "t")]
    [InlineData("SHOW TABLES FROM s", "")]
    [InlineData("DROP SCHEMA s", "")]
    public void Tables_are_found_wherever_a_statement_can_name_them(string sql, string expected)
    {
        IEnumerable<string> found =
            NameScanner.Scan(sql)
                .Select(name => (name.Use == NameUse.Created ? "+" : "") + string.Join('.', name.Names));
        Assert.Equal(expected, string.Join(' ', found));
    }

    [Theory]
    [InlineData(
        "WITH RECURSIVE t(n) USING KEY (n) AS (FROM u UNION FROM t) SELECT cairn.s.t.n FROM t, x: 'v' JOIN (a.b) ON c")]
    [InlineData("CREATE OR REPLACE TEMP TABLE IF NOT EXISTS t AS TABLE u")]
    [InlineData("DROP TABLE IF EXISTS ONLY a, b.c")]
    public void Damaged_statements_are_scanned_and_left_for_the_parser_to_refuse(string sql) => Mutations.Run(
        Encoding.UTF8.GetBytes(sql),
        bytes =>
        {
            string damaged = Encoding.UTF8.GetString(bytes);
            Assert.All(NameScanner.Scan(damaged), name => Assert.NotEmpty(name.Names));
            _ = new SqlReader(damaged);
        },
        failure => failure is TableException,
        "(", ")", ".", ",", "'", "\"", " WITH ", " AS ", " FROM ");

    [Theory]
    [InlineData("", "")]
    [InlineData("\"$user\", public", "ann public")]
    [InlineData(" Sales ,\"a.b\",pg_catalog,\"no, way\",sales", "sales a.b")]
    [InlineData("a b", null)]
    [InlineData("a,", null)]
    [InlineData("\"a", null)]
    public void A_path_keeps_the_names_that_can_be_namespaces(string text, string? expected) =>
        Assert.Equal(expected, SearchPath.Parse(text, "Ann") is { } path ? string.Join(' ', path.Namespaces) : null);
}
