using Cairn.FunctionalTests.Hosting;
using Npgsql;
using Xunit;

namespace Cairn.FunctionalTests.Postgres;

public sealed class RebuiltModelTests(S3Server server)
{
    [Fact]
    public async Task Cascade_drops_the_views_from_before_a_rename_and_the_new_table_has_its_comments()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync("""
            CREATE TABLE t (n int); CREATE VIEW stale AS SELECT n FROM t; CREATE VIEW nested AS SELECT n FROM stale;
            CREATE VIEW replaced AS SELECT n FROM t; COMMENT ON VIEW replaced IS 'a view'
            """);
        await db.RunAsync("""
            BEGIN; CREATE TABLE fresh (n int); ALTER TABLE t RENAME TO backup; ALTER TABLE fresh RENAME TO t;
            COMMENT ON COLUMN cairn."default".t.n IS 'it''s'; COMMIT
            """);
        await db.RunAsync("BEGIN; COMMENT ON TABLE t IS 'undone'; ROLLBACK");
        await db.RunAsync("ALTER VIEW stale RENAME TO moved; CREATE OR REPLACE VIEW replaced AS SELECT n FROM t");
        await db.RunAsync("DROP TABLE backup RESTRICT").FailsWithAsync("2BP01");
        await db.RunAsync("DROP TABLE backup CASCADE");
        Assert.Equal(["replaced", "a view", "t", "it's"], await db.ReadAsync(
            "SELECT relname, concat(obj_description(oid), col_description(oid, 1)) FROM pg_class ORDER BY 1"));
    }
}
