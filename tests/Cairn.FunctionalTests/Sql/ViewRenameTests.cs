using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Service;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

public sealed class ViewRenameTests(SqlTables tables) : IClassFixture<SqlTables>
{
    [Fact]
    public async Task The_statements_of_dbt_replace_a_table_or_a_view_with_either_and_keep_its_dependents()
    {
        await tables.RunAsync("create view dbt.x as select -1 n", "create view dbt.above as select n from dbt.x");
        string former = "view";
        foreach ((int round, string kind) in new[] { "view", "table", "table", "view" }.Index())
        {
            await tables.RunAsync(
                $"create {kind} dbt.x__dbt_tmp as select {round} n",
                "alter table dbt.x rename to x__dbt_backup",
                "alter table dbt.x__dbt_tmp rename to x",
                $"drop {former} if exists dbt.x__dbt_backup cascade");
            Assert.Equal($"{round}", await tables.ReadAsync("from dbt.above"));
            former = kind;
        }

        Assert.Equal("dbt,above,view dbt,x,view", await tables.ReadAsync("show tables from dbt"));
    }

    [Fact]
    public async Task A_rename_replaces_nothing()
    {
        await tables.RunAsync(
            "create view a.v as select 1 n", "create view a.w as select 1 n", "create table a.t (n int)");
        foreach (string taken in new[] { "v", "w", "t" })
        {
            await tables.RefuseAsync($"alter view a.v rename to {taken}", TableError.Exists);
        }

        await tables.RefuseAsync("alter view a.t rename to u", TableError.NotFound);
        await tables.RefuseAsync("alter view a.missing rename to u", TableError.NotFound);
        await tables.RefuseAsync("alter view a.v add column m int");
        await tables.RunAsync("alter view a.v set schema b");
        Assert.Equal("1", await tables.ReadAsync("from b.v"));
        await tables.RefuseAsync("from a.v", TableError.NotFound);
    }

    [Fact]
    public async Task A_rename_that_is_interrupted_between_its_writes_can_be_repeated()
    {
        const string Rename = "alter view c.v rename to w";
        await tables.RunAsync("create view c.v as select 1 n");
        await Assert.ThrowsAsync<OperationCanceledException>(
            () => RunAsync(Rename, "c/v", () => throw new OperationCanceledException()));
        Assert.Equal("1,1", await tables.ReadAsync("select v.n, w.n m from c.v, c.w"));
        await tables.RunAsync(Rename);
        Assert.Equal("c,w,view", await tables.ReadAsync("show views from c"));
    }

    [Fact]
    public async Task Renames_in_opposite_directions_do_not_lose_the_view()
    {
        await tables.RunAsync("create view d.v as select 1 n");
        TableException refused = await Assert.ThrowsAsync<TableException>(
            () => RunAsync("alter view d.v rename to w", "d/v", () => tables.RunAsync("alter view d.w rename to v")));
        Assert.Equal(TableError.Conflict, refused.Error);
        Assert.Equal("d,v,view", await tables.ReadAsync("show views from d"));
    }

    /// <summary>Runs a statement on another node, and an action just before that node writes a name.</summary>
    private async Task RunAsync(string sql, string name, Func<Task> action)
    {
        InterceptedBucket bucket =
            new(tables.Bucket, key => key == $"_cairn/names/{name}" ? action() : Task.CompletedTask);
        await using TableService other =
            new(new(bucket, tables.Engine, new() { NodeId = "other" }, TimeProvider.System, tables, tables));
        await other.Queries.QueryAsync(new(sql, TableAccess.Full), default);
    }
}
