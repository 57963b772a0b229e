using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Queries;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>DROP with several names, CASCADE or RESTRICT, and the other options with which tools tidy up.</summary>
public sealed class CascadeTests(SqlTables tables) : IClassFixture<SqlTables>
{
    [Fact]
    public async Task Cascade_drops_and_names_the_views_that_depend_on_a_table()
    {
        await tables.RunAsync(
            "create table a.t (n int)", "create table a.u (n int)", "create view a.near as from a.t, a.u u(m)",
            "create view a2.far as from a.near", "create view a.apart as from a.u");
        Assert.Equal(
            ["CASCADE dropped the view a2.far.", "CASCADE dropped the view a.near."],
            await RunAsync("drop table if exists a.missing, a.t, a.t cascade", TableAccess.Full));
        Assert.Equal("apart u", await ListAsync("a", "a2"));

        await tables.RunAsync("drop table a.u restrict", "drop table if exists a.u cascade");
        Assert.Equal("apart", await ListAsync("a"));
    }

    [Fact]
    public async Task Cascade_drops_the_contents_of_a_schema_and_the_views_that_depend_on_them()
    {
        await tables.RunAsync(
            "create schema b", "create table b.t (n int)", "create view b.v as from b.t", "create table b2.t (n int)",
            "create view b3.v as from b.v", "create table b3.stays (n int)");
        Assert.Equal(4, (await RunAsync("drop schema b, b2 cascade", TableAccess.Full)).Count);
        Assert.Equal("stays", await ListAsync("b", "b2", "b3"));
        await tables.RefuseAsync("drop schema b cascade", TableError.NotFound);
    }

    [Theory]
    [InlineData("drop table @.t, @.missing", TableError.NotFound)]
    [InlineData("drop table if exists @.t, @.v cascade", TableError.NotFound)]
    [InlineData("drop view @.v, @.t", TableError.NotFound)]
    [InlineData("drop schema @_empty, @", TableError.Conflict)]
    [InlineData("drop schema @ restrict", TableError.Conflict)]
    [InlineData("drop schema @, missing cascade", TableError.NotFound)]
    [InlineData("drop schema @, \"default\" cascade", TableError.Invalid)]
    [InlineData("drop table @.t cascade restrict", TableError.Invalid)]
    [InlineData("drop table @.t, cascade, ", TableError.Invalid)]
    public async Task A_statement_that_is_refused_drops_nothing(string template, TableError error)
    {
        string space = $"s{Guid.NewGuid():N}";
        await tables.RunAsync(
            $"create table {space}.t (n int)", $"create view {space}.v as from {space}.t",
            $"create schema {space}_empty");
        await tables.RefuseAsync(template.Replace("@", space), error);
        Assert.Equal("t v", await ListAsync(space));
        await tables.RunAsync($"drop schema {space}_empty");
    }

    [Fact]
    public async Task A_nested_namespace_is_dropped_only_by_its_own_name()
    {
        await tables.RunAsync("create table c.t (n int)", "create table \"c.eu\".u (n int)");
        await tables.RefuseAsync("drop schema c cascade", TableError.Conflict);
        Assert.Equal("t u", await ListAsync("c", "c.eu"));
        await tables.RunAsync("drop schema c, \"c.eu\" cascade");
        Assert.Equal("", await ListAsync("c", "c.eu"));
    }

    [Theory]
    [InlineData("drop table @.t cascade")]
    [InlineData("drop schema @ cascade")]
    public async Task Cascade_needs_the_permission_for_each_drop_and_reveals_no_hidden_name(string template)
    {
        string space = $"s{Guid.NewGuid():N}";
        string sql = template.Replace("@", space);
        await tables.RunAsync(
            $"create table {space}.t (n int)", $"create view {space}.hidden as from {space}.t",
            $"create view {space}.over_hidden as from {space}.hidden", $"create view {space}.shown as from {space}.t");
        static TableAccess Keeping(string kept) => new("user", (action, _, table) =>
            (action, table) != (TableAction.Drop, kept) && (action, table) != (TableAction.Read, "hidden"));

        foreach (string kept in new[] { "hidden", "over_hidden", "shown" })
        {
            TableException refused = await Assert.ThrowsAsync<TableException>(() => RunAsync(sql, Keeping(kept)));
            Assert.Equal(TableError.Forbidden, refused.Error);
            Assert.Equal(kept == "shown", refused.Message.Contains(kept));
            Assert.Equal("hidden over_hidden shown t", await ListAsync(space));
        }

        List<string> warnings = await RunAsync(sql, Keeping(""));
        Assert.Contains($"CASCADE dropped the view {space}.shown.", warnings);
        Assert.Contains("CASCADE dropped 2 other tables or views.", warnings);
        Assert.DoesNotContain("hidden", string.Concat(warnings));
        Assert.Equal("", await ListAsync(space));
    }

    [Fact]
    public async Task A_damaged_view_blocks_no_cascade()
    {
        await tables.RunAsync("create table d.t (n int)");
        await tables.Bucket.PutAsync("_cairn/names/d/broken", "view {"u8.ToArray(), default, default);
        await tables.RunAsync("drop table d.t cascade", "drop schema d cascade");
        Assert.Equal("", await ListAsync("d"));
    }

    [Fact]
    public async Task If_exists_ignores_only_a_missing_table()
    {
        await tables.RunAsync(
            "alter table if exists e.t add column m int", "alter table if exists e.t rename to u",
            "alter view if exists e.t rename to u", "create table e.t as select 1 n",
            "alter table if exists e.t rename to u");
        await tables.RefuseAsync("alter table if exists e.u drop column missing", TableError.NotFound);
        await tables.RefuseAsync("alter view if exists e.u rename to v", TableError.NotFound);
        Assert.Equal("1", await tables.ReadAsync("truncate table e.u restart identity cascade"));
    }

    private Task<string> ListAsync(params string[] spaces) => tables.ReadAsync(
        "select table_name from information_schema.tables "
        + $"where table_schema in ('{string.Join("', '", spaces)}') order by 1");

    private async Task<List<string>> RunAsync(string sql, TableAccess access)
    {
        List<string> warnings = [];
        await tables.Service.Queries.QueryAsync(new QueryRequest(sql, access) { Warn = warnings.Add }, default);
        return warnings;
    }
}
