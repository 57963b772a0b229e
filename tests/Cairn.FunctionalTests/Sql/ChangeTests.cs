using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Rows;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Updates, deletes, unique ids and compaction on real Parquet files.</summary>
public sealed class ChangeTests(SqlTables tables) : IClassFixture<SqlTables>
{
    [Fact]
    public async Task Update_and_delete_change_the_rows_that_match_in_files_and_log()
    {
        await tables.WriteAsync("prices", "a 2024-01-01 {'n':1,'t':'x'}", "b 2024-01-01 {'n':2,'t':'where'}", "c 2024-01-02 {'n':3}");
        await tables.Service.FlushAsync("prices", default);
        await tables.WriteAsync("prices", "d 2024-01-02 {'n':4}");
        Assert.Equal("{'count':2}", await tables.AskAsync("update prices p set n=-n * $1, t = 'a, where' -- c\n where p.n in (1, 4);", 10));
        Assert.Equal("{'count':1}", await tables.AskAsync("DELETE FROM prices WHERE n = (select max(n) from prices)"));
        Assert.Equal("{'count':0}", await tables.AskAsync("delete from prices where id = 'c'"));
        Assert.Equal(
            "{'id':'a','n':-10,'t':'a, where'} {'id':'b','n':2,'t':'where'} {'id':'d','n':-40,'t':'a, where'}",
            await tables.AskAsync("select id, n, t from prices order by id"));
        Assert.Equal(2, await tables.Service.Changes.DeleteAsync("prices", ["a", "d", "nobody"], default));
        Assert.Equal(1, (await tables.Service.Definitions.DescribeAsync("prices", default)).Statistics.Rows);
    }

    [Theory]
    [InlineData("update guarded set id = null")]
    [InlineData("update guarded set timestamp = 'infinity'")]
    [InlineData("update guarded set n = 'text'")]
    [InlineData("update guarded set nothing = 1")]
    [InlineData("delete from guarded where true) union all (select 1")]
    [InlineData("delete from guarded using guarded g union all select 0, 0 from guarded h")]
    [InlineData("delete from guarded wher n = 2")]
    [InlineData("delete from guarded; select 1")]
    [InlineData("delete from guarded where id in (from read_text('input.json'))")]
    public async Task A_change_that_is_wrong_changes_nothing(string sql)
    {
        await tables.WriteAsync("guarded", "a - {'n':1}");
        string before = await tables.AskAsync("from guarded order by all");
        Assert.Equal(TableError.Invalid, (await Assert.ThrowsAsync<TableException>(() => tables.AskAsync(sql))).Error);
        Assert.Equal(before, await tables.AskAsync("from guarded order by all"));
    }

    [Fact]
    public async Task A_partial_update_keeps_the_other_values_and_the_timestamp()
    {
        await tables.WriteAsync("people", "a 2024-01-01 {'name':'Ann','age':30,'far':1e300}", "b 2024-01-01 {'name':'Bo'}");
        await tables.Service.Changes.UpdateAsync("people", new("a", null, """{"Age":31,"town":"Ulm"}"""u8.ToArray()), true, default);
        await tables.Service.Changes.UpdateAsync("people", new("b", null, """{"age":5}"""u8.ToArray()), false, default);
        Assert.Equal(
            "{'id':'a','timestamp':'2024-01-01T00:00:00Z','name':'Ann','age':31,'far':1e+300,'town':'Ulm'} "
            + "{'id':'b','timestamp':'2024-01-01T00:00:00Z','name':null,'age':5,'far':null,'town':null}",
            await tables.AskAsync("from people order by id"));
        Assert.Null(await tables.Service.Changes.FindAsync("people", "c", default));
    }

    [Fact]
    public async Task With_unique_ids_the_last_row_counts_wherever_the_others_lie()
    {
        await tables.Service.Definitions.CreateAsync("latest", new() { HasUniqueIds = true }, [], false, default);
        await tables.WriteAsync("latest", "a 2024-01-05 {'n':1}", "b - {'n':1}", "a 2024-01-01 {'n':2}");
        await tables.AssertBeforeAndAfterFlushAsync("latest", "select id, n from latest order by id", "{'id':'a','n':2} {'id':'b','n':1}");
        await tables.WriteAsync("latest", "a - {'n':3}");
        await tables.WriteAsync("latest", "a - {'n':4}");
        await tables.AssertBeforeAndAfterFlushAsync("latest", "select id from latest where n < 4", "{'id':'b'}");
        await tables.Service.Loads.LoadAsync(
            "latest", [], new RowInput[] { new("b", null, """{"n":9}"""u8.ToArray()) }.ToAsyncEnumerable(), default);
        Assert.Equal("{'n':4} {'n':9}", await tables.AskAsync("select n from latest order by id"));
    }

    [Fact]
    public async Task Compaction_leaves_one_file_with_the_same_rows()
    {
        for (int file = 0; file < 8; file++)
        {
            await tables.WriteAsync("small", $"a{file} 2024-01-01 {{'n':{file},'c{file}':true}}", $"b{file} 2024-01-01 {{'n':-1}}");
            await tables.Service.FlushAsync("small", default);
        }

        Assert.Equal("{'count':3}", await tables.AskAsync("delete from small where id in ('b2', 'a5', 'b5')"));
        string before = await tables.AskAsync("from small order by id");
        Assert.Equal(8, await tables.Service.CompactAsync("small", default));
        Assert.Equal(before, await tables.AskAsync("from small order by id"));
        TableStatistics after = (await tables.Service.Definitions.DescribeAsync("small", default)).Statistics;
        Assert.Equal((13, 1), (after.Rows, after.Files));

        await tables.AskAsync("delete from small");
        Assert.Equal(1, await tables.Service.CompactAsync("small", default));
        Assert.Equal(0, (await tables.Service.Definitions.DescribeAsync("small", default)).Statistics.Files);
    }
}
