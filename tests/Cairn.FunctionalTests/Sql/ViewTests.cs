using Cairn.Tables;
using Cairn.Tables.Catalog;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

public sealed class ViewTests(SqlTables tables) : IClassFixture<SqlTables>
{
    [Fact]
    public async Task A_view_follows_the_rows_and_keeps_its_columns()
    {
        await tables.WriteAsync("readings", "a 2024-01-01 {'n':1}", "b 2024-01-01 {'n':2}");
        await tables.RunAsync("create view high as from readings where n > 1 -- note", "create view total (s) as select sum(n) from high");
        Assert.Equal("{'s':2}", await tables.AskAsync("from total"));
        await tables.WriteAsync("readings", "c 2024-01-02 {'n':3,'added':true}");
        await tables.AssertBeforeAndAfterFlushAsync("readings", "from total", "{'s':5}");
        Assert.Equal("c,2024-01-02T00:00:00Z,3", await tables.ReadAsync("from high where id = 'c'"));
        await tables.RunAsync("create or replace view high as from readings where id = 'c'");
        Assert.Equal("{'s':3}", await tables.AskAsync("from total"));
        Assert.Equal("s,DOUBLE,YES,,,", await tables.ReadAsync("describe total"));

        // The condition in the view must not narrow the other reference to the table.
        Assert.Equal("3", await tables.ReadAsync("select count(*) from high, readings"));
        Assert.Equal("2", await tables.ReadAsync("delete from readings where id not in (select id from high)"));
        await tables.RunAsync("drop view high", "drop view if exists high");
        await tables.RefuseAsync("from total", TableError.NotFound);
    }

    [Fact]
    public async Task The_names_in_a_view_do_not_depend_on_the_query_that_uses_it()
    {
        await tables.RunAsync(
            "create table twin as select 1 n", "create table other.twin as select 2 n", "create view other.v as from twin");
        Assert.Equal("1,2,3", await tables.ReadAsync("with twin as (select 3 n) select v.n, o.n, w.n from other.v, other.twin o, twin w"));
        Assert.Equal("other,v,view", await tables.ReadAsync("show views from other"));
    }

    [Fact]
    public async Task A_view_and_its_query_can_read_different_snapshots()
    {
        await tables.RunAsync("create table aging as select 1 n", "update aging set n = 2");
        long[] ids = [.. (await tables.Service.Definitions.DescribeAsync("aging", default)).Snapshots.Select(snapshot => snapshot.Id)];
        await tables.RunAsync($"create view young as from aging at (version => {ids[0]})");
        Assert.Equal("2,1", await tables.ReadAsync($"select aging.n, young.n from aging at (version => {ids[1]}), young"));
        await tables.RefuseAsync($"from young at (version => {ids[1]})");
        await tables.RunAsync("update aging set n = 3", $"insert into aging select n * 1.5e0 + 2.5 from aging at (version => {ids[0]})");
        Assert.Equal("3 4", await tables.ReadAsync("select n from aging order by n"));
    }

    [Fact]
    public async Task A_name_belongs_to_either_a_table_or_a_view()
    {
        await tables.RunAsync("create table solid (n int)", "create view lone.v as from solid", "create view above as from lone.v");
        await tables.RefuseAsync("create or replace view solid as select 1", TableError.Exists);
        await tables.RefuseAsync("create view above as select 1", TableError.Exists);
        await tables.RefuseAsync("create table above (n int)", TableError.Exists);
        await tables.RefuseAsync("alter table solid rename to above", TableError.Exists);
        await tables.RefuseAsync("drop view if exists solid", TableError.NotFound);
        await tables.RefuseAsync("drop table if exists above", TableError.NotFound);
        await tables.RefuseAsync("insert into above values (1)", TableError.NotFound);
        await tables.RefuseAsync("drop schema lone", TableError.Conflict);
        await tables.RefuseAsync("create or replace view lone.v as from above");
        Assert.Equal(TableError.Exists, (await Assert.ThrowsAsync<TableException>(() => tables.WriteAsync("above", "a - {}"))).Error);
        Assert.Empty(await tables.Service.Definitions.ListAsync("above", TableAccess.Full, default));
        await tables.RunAsync("from above", "drop view above", "create table above (n int)");
    }
}
