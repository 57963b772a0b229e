using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>SQL and the REST catalog share their views, namespaces, branches and tags.</summary>
public sealed class CatalogTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private const string Views = "namespaces/default/views";

    private readonly OtherEngine _engine = tables.Other;

    [Fact]
    public async Task An_engine_replaces_renames_and_drops_a_view_of_SQL()
    {
        const string Rename = "{'source':{'namespace':['default'],'name':'v'},'destination':{'namespace':['default'],'name':'w'}}";
        await tables.RunAsync("CREATE VIEW v AS SELECT 1 AS n");
        string id = $"{(await _engine.CallAsync(200, "GET", $"{Views}/v"))["metadata"]!["view-uuid"]}";
        await _engine.CallAsync(404, "GET", $"{OtherEngine.Tables}/v");
        await _engine.CallAsync(409, "POST", Views, Creation("v", "SELECT 2 AS n"));
        await _engine.CallAsync(409, "POST", $"{Views}/v", Replacement($"{Guid.Empty}", "SELECT 2 AS n", "duckdb"));
        Assert.DoesNotContain("SELECT 1", $"{await _engine.CallAsync(200, "POST", $"{Views}/v", Replacement(id, "SELECT 3 n", "spark"))}");
        Assert.Contains("dialect spark", await tables.RefuseAsync("FROM v"));
        Assert.Equal("BIGINT", await tables.ReadAsync("SELECT data_type FROM information_schema.columns WHERE table_name = 'v'"));

        JsonNode replaced = await _engine.CallAsync(200, "POST", $"{Views}/v", Replacement(id, "SELECT 2 AS n", "duckdb"));
        Assert.Equal([2, 3], replaced["metadata"]!["versions"]!.AsArray().Select(version => (int)version!["version-id"]!));
        await _engine.CallAsync(204, "POST", "views/rename", Rename);
        Assert.Equal("2", await tables.ReadAsync("FROM w"));
        await _engine.CallAsync(404, "HEAD", $"{Views}/v");
        await _engine.CallAsync(204, "DELETE", $"{Views}/w");
        await tables.RefuseAsync("FROM w", TableError.NotFound);
    }

    [Fact]
    public async Task A_view_from_the_catalog_has_the_checks_and_permissions_of_SQL()
    {
        OtherEngine limited = _engine with { Access = new("user", (_, _, table) => table != "secret") };
        await tables.RunAsync("CREATE TABLE secret (n BIGINT)");
        await limited.CallAsync(403, "POST", Views, Creation("shown", "SELECT n FROM secret"));
        await _engine.CallAsync(400, "POST", Views, Creation("shown", "SELECT 1 AS n FROM duckdb_settings()"));
        await _engine.CallAsync(400, "POST", Views, Creation("shown", "SELECT 1 AS other"));
        await _engine.CallAsync(400, "POST", Views, Creation("shown", "SELECT n FROM secret", "sales"));
        await _engine.CallAsync(200, "POST", Views, Creation("shown", "SELECT n FROM secret"));
        await _engine.CallAsync(200, "POST", $"{Views}/shown", "{'updates':[{'action':'remove-properties','removals':['cairn.reads']}]}");

        Assert.Contains("shown", $"{await _engine.CallAsync(200, "GET", Views)}");
        Assert.DoesNotContain("shown", $"{await limited.CallAsync(200, "GET", Views)}");
        Assert.DoesNotContain("secret", $"{await limited.CallAsync(403, "GET", $"{Views}/shown")}");
        await limited.CallAsync(403, "POST", $"{Views}/shown", "{}");
    }

    [Fact]
    public async Task A_nested_namespace_is_distinct_from_a_table_with_the_same_path()
    {
        await tables.RunAsync(
            "CREATE TABLE a.b AS SELECT 1 AS n",
            "CREATE TABLE \"a.b\".c AS SELECT 2 AS n",
            "UPDATE \"a.b\".c SET n = 3",
            "CREATE VIEW \"a.x.y\".deep AS SELECT n FROM \"A.b\".c");
        Assert.Equal("1,3", await tables.ReadAsync("SELECT b.n, deep.n AS m FROM a.b, \"a.x.y\".deep"));
        Assert.Contains("quotes", await tables.RefuseAsync("FROM a.b.c"));
        await tables.RefuseAsync("DROP SCHEMA \"a.x\"", TableError.Conflict);

        static async Task<string> ListAsync(OtherEngine engine) =>
            (await engine.CallAsync(200, "GET", "namespaces?parent=a"))["namespaces"]!.ToJsonString();
        OtherEngine limited = _engine with { Access = new("user", (_, space, table) => (space, table) is ("a.b", "c")) };
        Assert.Equal("""[["a","b"],["a","x"]]""", await ListAsync(_engine));
        Assert.Equal("""[["a","b"]]""", await ListAsync(limited));
        await limited.CallAsync(200, "GET", "namespaces/a\u001Fb/tables/c");
        await limited.CallAsync(403, "GET", "namespaces/a/tables/b");
        await limited.CallAsync(403, "GET", "namespaces/a\u001Fx");
    }

    [Fact]
    public async Task A_tag_keeps_its_columns_and_a_branch_has_the_current_ones()
    {
        await tables.RunAsync(
            "CREATE TABLE t AS SELECT 1 AS n, 0 AS tag",
            "ALTER TABLE t CREATE TAG \"v1.0\"",
            "INSERT INTO t (n) VALUES (2)",
            "ALTER TABLE t CREATE BRANCH \"V1.0\"",
            "ALTER TABLE t DROP tag",
            "ALTER TABLE t RENAME COLUMN n TO m");
        await tables.WriteAsync("t", "x now {'m':4}");
        Assert.Equal("1,2,4", await tables.ReadAsync("SELECT max(a.n), max(b.m), max(c.m) "
            + "FROM t a AT (VERSION => 'v1.0'), t b AT (VERSION => 'V1.0'), t c AT (VERSION => 'main')"));
        await tables.RefuseAsync("ALTER TABLE t DROP BRANCH main");
        await tables.RefuseAsync("ALTER TABLE t CREATE TAG early AS OF VERSION 0");
        await tables.RefuseAsync("ALTER TABLE t CREATE TAG \"v1.0\"", TableError.Exists);
        await tables.RunAsync("ALTER TABLE t DROP TAG \"v1.0\"");
        Assert.Contains("no branch or tag", await tables.RefuseAsync("FROM t AT (VERSION => 'v1.0')"));
    }

    private static string Version(string sql, string dialect, string space) =>
        $"'view-version':{{'version-id':1,'schema-id':-1,'timestamp-ms':1,'summary':{{}},'default-namespace':['{space}'],"
        + $"'representations':[{{'type':'sql','sql':'{sql}','dialect':'{dialect}'}}]}}";

    private static string Creation(string name, string sql, string space = "default") =>
        $"{{'name':'{name}','schema':{OtherEngine.Schema},{Version(sql, "duckdb", space)},'properties':{{}}}}";

    private static string Replacement(string id, string sql, string dialect) =>
        $"{{'requirements':[{{'type':'assert-view-uuid','uuid':'{id}'}}],"
        + $"'updates':[{{'action':'add-schema','schema':{OtherEngine.Schema}}},"
        + $"{{'action':'add-view-version',{Version(sql, dialect, "default")}}},"
        + "{'action':'set-current-view-version','view-version-id':-1}]}";
}
