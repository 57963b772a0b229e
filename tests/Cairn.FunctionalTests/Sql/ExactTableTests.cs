using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Queries;
using Cairn.Tables.Service;
using Cairn.Tables.Transactions;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>
/// Tables that are created with PostgreSQL's semantics, and therefore have only their declared columns.
/// </summary>
public sealed class ExactTableTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private readonly PostgresDialect _session = new(tables);

    [Fact]
    public async Task A_table_has_only_its_declared_columns()
    {
        await _session.RunAsync(
            "CREATE TABLE sizes (k int, size int)",
            "INSERT INTO sizes VALUES (1, 10), (1, 10), (2, 20)",
            "CREATE TABLE colors AS SELECT 1 AS k, 'red' AS color",
            "CREATE INDEX ix_sizes_k ON sizes (k)");
        Assert.Equal("1,10,red", await _session.ReadAsync("SELECT DISTINCT * FROM sizes NATURAL JOIN colors"));
        Assert.Equal(["k", "color"], await _session.ListColumnsAsync("colors"));
        Assert.Contains("no indexes", Assert.Single(_session.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Columns_named_id_and_timestamp_are_ordinary()
    {
        await _session.RunAsync(
            "CREATE TABLE plain (id double precision NULL, \"timestamp\" text, file_index int, file_row_number int)",
            "INSERT INTO plain VALUES (1.5, 'noon', 7, 8), (NULL, NULL, 1, 2), (1.5, 'again', 3, 4)",
            "INSERT INTO plain (file_index) VALUES (5)",
            "UPDATE plain SET id = 2 WHERE \"timestamp\" = 'again'",
            "DELETE FROM plain WHERE file_index = 1");
        Assert.Equal(
            "2,again,3,4 ,,5, 1.5,noon,7,8", await _session.ReadAsync("SELECT * FROM plain ORDER BY file_index"));
        await _session.RunAsync("ALTER TABLE plain DROP id, RENAME \"timestamp\" TO id, ADD \"timestamp\" timestamptz");
        Assert.Equal("noon,7,8,", await _session.ReadAsync("SELECT * FROM plain WHERE id = 'noon'"));
    }

    [Fact]
    public async Task A_composite_key_is_enforced_by_every_statement()
    {
        await _session.RunAsync(
            "CREATE TABLE stock (n int, \"Shop\" text, item int, CONSTRAINT pk PRIMARY KEY (item, \"Shop\"))",
            "INSERT INTO stock VALUES (0, 'a', 1), (0, 'a', 2), (0, 'b', 1)");
        foreach (string duplicate in (string[])
        [
            "INSERT INTO stock VALUES (0, 'a', 1)",
            "INSERT INTO stock VALUES (0, 'c', 1), (0, 'c', 1)",
            "UPDATE stock SET item = 1 WHERE item = 2",
            "INSERT INTO stock VALUES (0, 'a', 2) ON CONFLICT (item, \"Shop\") DO UPDATE SET item = 1",
            "MERGE INTO stock USING (SELECT 2 AS old) s ON item = old WHEN MATCHED THEN UPDATE SET item = 1",
            "MERGE INTO stock USING (SELECT 9 AS m) s ON n = m WHEN NOT MATCHED THEN INSERT VALUES (m, 'b', 1)",
        ])
        {
            await _session.RefuseAsync(duplicate, SqlCondition.UniqueViolation);
        }

        await _session.RefuseAsync("INSERT INTO stock (item) VALUES (5)", SqlCondition.NotNullViolation);
        await _session.RefuseAsync(
            "INSERT INTO stock VALUES (0, 'a', 1) ON CONFLICT (item) DO NOTHING", SqlCondition.InvalidColumnReference);
        await _session.RefuseAsync("ALTER TABLE stock DROP item", SqlCondition.NotSupported);
        await _session.RunAsync(
            "UPDATE stock SET item = item + 1",
            "INSERT INTO stock VALUES (5, 'a', 2), (6, 'c', 2) ON CONFLICT (\"Shop\", item) DO UPDATE SET "
                + "n = excluded.n",
            "INSERT INTO stock VALUES (7, 'a', 2), (8, 'd', 2), (8, 'd', 2) ON CONFLICT DO NOTHING",
            "ALTER TABLE stock RENAME item TO article");
        Assert.Equal("5,a,2 0,a,3 0,b,2 6,c,2 8,d,2", await _session.ReadAsync("SELECT * FROM stock ORDER BY 2, 3"));
        await _session.RefuseAsync("INSERT INTO stock VALUES (0, 'a', 2)", SqlCondition.UniqueViolation);
    }

    [Fact]
    public async Task A_key_is_checked_in_files_of_which_only_some_columns_are_fetched()
    {
        await _session.RunAsync("CREATE TABLE large (noise text, k int PRIMARY KEY, n int)");
        await tables.RunAsync(
            "INSERT INTO large SELECT sha256(i::text) || md5(i::text), i, -i FROM range(120000) t(i)");
        await using SqlTables cold = new(tables.Bucket, options => options with { CacheBytes = 1 });
        await cold.RefuseAsync("INSERT INTO large (k) VALUES (7)", TableError.Exists);
        await cold.RefuseAsync(
            "MERGE INTO large USING (SELECT 1 AS m) s ON n = m WHEN NOT MATCHED THEN INSERT (k) VALUES (7)",
            TableError.Exists);
    }

    [Fact]
    public async Task A_serial_key_never_repeats_a_number()
    {
        await _session.RunAsync(
            "CREATE TABLE people (name text, id SERIAL NOT NULL, PRIMARY KEY (id))",
            "INSERT INTO people VALUES ('a', DEFAULT), ('b', DEFAULT)",
            "DELETE FROM people WHERE id = 2",
            "INSERT INTO people (name) VALUES ('c'), ('d') ON CONFLICT DO NOTHING");
        Assert.Equal("a,1 c,3 d,4", await _session.ReadAsync("SELECT * FROM people ORDER BY id"));
        await Task.WhenAll(
            Enumerable.Range(0, 3).Select(_ => _session.ReadAsync("INSERT INTO people (name) SELECT 'e'")));
        Assert.Equal("5 6 7", await _session.ReadAsync("SELECT id FROM people WHERE name = 'e' ORDER BY id"));
        Assert.Equal(",8", await _session.ReadAsync("INSERT INTO people DEFAULT VALUES RETURNING *"));
    }

    [Fact]
    public async Task Compaction_and_a_restore_keep_the_rows_and_the_key()
    {
        await _session.RunAsync(
            "CREATE TABLE merged (\"The Key\" int PRIMARY KEY, tags text[]) WITH (sort_by = 'The Key')");
        await _session.RunAsync(
            [.. Enumerable.Range(0, 8).Select(n => $"INSERT INTO merged VALUES ({8 - n}, ARRAY['x'])")]);
        await _session.RunAsync("DELETE FROM merged WHERE \"The Key\" > 2");
        await tables.Service.CompactAsync("merged", default);
        TableDescription compacted = await tables.Service.Definitions.DescribeAsync("merged", default);
        Assert.Equal((1, 2), (compacted.Statistics.Files, compacted.Statistics.Rows));

        string backup = (await tables.Service.Backups.BackUpAsync(default)).Name;
        await _session.RunAsync("ALTER TABLE merged DROP tags", "TRUNCATE merged", "DROP TABLE merged");
        await tables.Service.Restores.RestoreAsync(
            new() { BackupFile = backup, Overwrites = true, Patterns = ["merged"] }, default);
        Assert.Equal("1,[\"x\"] 2,[\"x\"]", await _session.ReadAsync("SELECT * FROM merged"));
        await _session.RefuseAsync("INSERT INTO merged VALUES (1)", SqlCondition.UniqueViolation);
    }

    [Fact]
    public async Task A_key_that_a_restore_brings_back_conflicts_with_an_open_transaction()
    {
        await _session.RunAsync("CREATE TABLE revived (k int PRIMARY KEY)", "INSERT INTO revived VALUES (1), (2)");
        string backup = (await tables.Service.Backups.BackUpAsync(default)).Name;
        await _session.RunAsync("DELETE FROM revived WHERE k = 1");
        await using TableSession open = tables.Service.OpenSession();
        QueryRequest insert = new("INSERT INTO revived VALUES (1)", TableAccess.Full);
        (await open.ExecuteAsync(insert, default)).Dispose();
        await tables.Service.Restores.RestoreAsync(
            new() { BackupFile = backup, Overwrites = true, Patterns = ["revived"] }, default);
        TableException refused = await Assert.ThrowsAsync<TableException>(() => open.CommitAsync(insert, default));
        Assert.Equal(SqlCondition.SerializationFailure, refused.Condition);
        Assert.Equal("1 2", await _session.ReadAsync("SELECT k FROM revived ORDER BY k"));
    }

    [Theory]
    [InlineData("CREATE TABLE gated (n int)", true)]
    [InlineData("CREATE TABLE gated (\"a b\" int)", false)]
    [InlineData("CREATE TABLE gated AS SELECT [1] AS n", false)]
    [InlineData("ALTER TABLE old ADD t time", false)]
    [InlineData("ALTER TABLE old ADD d numeric", false)]
    [InlineData("ALTER TABLE old RENAME n TO \"N\"", true)]
    public async Task What_an_older_node_would_misread_needs_the_new_wire_version(string sql, bool hasSemantics)
    {
        TableServiceParts parts =
            new(tables.Bucket, tables.Engine, new() { NodeId = "mixed" }, TimeProvider.System, tables, tables);
        await using TableService mixed =
            new(parts with { AllowPostgresTablesAsync = (_, _) => new("Upgrade all nodes.") });
        QueryRequest request =
            new("CREATE TABLE IF NOT EXISTS old (n smallint, f float(53), j jsonb, s varchar(9))", TableAccess.Full);
        await mixed.Queries.QueryAsync(request, default);
        request = request with
        {
            Sql = sql,
            Dialect = new() { IsPostgres = hasSemantics, HasPostgresSemantics = hasSemantics },
        };
        TableException refused =
            await Assert.ThrowsAsync<TableException>(() => mixed.Queries.QueryAsync(request, default));
        Assert.Equal("Upgrade all nodes.", refused.Message);
    }

    [Fact]
    public async Task Without_the_setting_a_statement_that_depends_on_the_added_columns_gets_a_warning()
    {
        PostgresDialect released = new(tables, hasSemantics: false);
        await released.RunAsync("CREATE TABLE complete (id text, \"timestamp\" timestamptz)", "SELECT * FROM complete");
        Assert.Empty(released.Warnings);
        await released.RunAsync("CREATE TABLE added (n int)");
        Assert.Equal(["n", "id", "timestamp"], await released.ListColumnsAsync("added"));
        await released.RunAsync(
            "SELECT count(*), max(n) FROM added", "INSERT INTO added VALUES (1)", "UPDATE added SET n = 2");
        Assert.Single(released.Warnings);
        foreach (string sql in (string[])["SELECT * FROM added", "SELECT 1 FROM added a NATURAL JOIN added b"])
        {
            released.Warnings.Clear();
            await released.RunAsync(sql);
            Assert.Contains("id and timestamp", Assert.Single(released.Warnings), StringComparison.Ordinal);
        }
    }
}
