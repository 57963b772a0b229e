using System.Text;
using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Queries;
using Cairn.Tables.Writing;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>What a query leaves out to be quick never changes its answer.</summary>
public sealed class ReadingTests(SqlTables tables) : IClassFixture<SqlTables>
{
    [Theory]
    [InlineData("select count(*) n from days where timestamp >= '2024-01-02'", 2, 2)]
    [InlineData("select count(*) n from days d where timestamp '2024-01-02 12:00:00' >= d.timestamp and id > 'a'", 2, 1)]
    [InlineData("select count(*) n from days where timestamp between date '2024-01-02' and date '2024-01-03'", 1, 1)]
    [InlineData("select count(*) n from days where id = 'c'", 1, 1)]
    [InlineData("select count(*) n from days where id = 'c' or id = 'a'", 3, 2)]
    [InlineData("select count(*) n from days where timestamp >= '2024-01-02 13:00:00'::date", 3, 2)]
    [InlineData("select count(*) n from days t(x, y, id) where id = 'z'", 3, 3)]
    [InlineData("select count(*) + (select count(*) from days) n from days where id = 'a'", 3, 4)]
    [InlineData("with days as (select 'z' as id from days) select count(*) n from days where id = 'z'", 3, 3)]
    public async Task Files_are_left_out_only_where_no_row_can_match(string sql, int files, int count)
    {
        if (await tables.Service.Definitions.CreateAsync("days", new(), [], true, default))
        {
            await tables.WriteAsync(
                "days", "a 2024-01-01T12:00Z {'v':'z'}", "b 2024-01-02T12:00Z {'v':'z'}", "c 2024-01-03T12:00Z {'v':'z'}");
            await tables.Service.FoldAsync("days", default);
        }

        Assert.Equal(files, (await tables.Service.Queries.EstimateAsync(new(sql), default)).Files);
        Assert.Equal($"{{'n':{count}}}", await tables.AskAsync(sql));
    }

    [Fact]
    public async Task Of_a_large_file_another_node_fetches_only_the_columns_that_it_reads()
    {
        Random random = new(1);
        IEnumerable<RowInput> rows = Enumerable.Range(0, 4000).Select(n => new RowInput(
            $"r{n}", DateTimeOffset.UnixEpoch,
                Encoding.UTF8.GetBytes($"{{\"noise\":\"{random.GetHexString(3000)}\",\"n\":{n},\"k\":{n % 3}}}")));
        await tables.Service.Loads.LoadAsync("wide", [], rows.ToAsyncEnumerable(), default);
        await using SqlTables other = new(tables.Bucket, options => options with { CacheBytes = 1 });
        long before = tables.Bucket.CopiedBytes;
        Assert.Equal("{'s':2664667}", await other.AskAsync("select sum(n) s from wide where k = 1"));
        Assert.InRange(tables.Bucket.CopiedBytes - before, 1, 1 << 20);
        Assert.Equal("{'c':4000}", await other.AskAsync("select count(*) c from wide"));
        Assert.Equal("{'c':4000}", await other.AskAsync("select count(*) c from wide w where length(w::text) > 3000"));
    }

    [Fact]
    public async Task A_cached_answer_ends_with_the_next_row()
    {
        QueryRequest count = new("select count(*) n from counted");
        await tables.WriteAsync("counted", "a - {}");
        Assert.False((await tables.Service.Queries.QueryAsync(count, default)).IsCached);
        Assert.True((await tables.Service.Queries.QueryAsync(count, default)).IsCached);
        await tables.WriteAsync("counted", "b - {}");
        await tables.AssertBeforeAndAfterFoldAsync("counted", count.Sql, "{'n':2}");
        await tables.WriteAsync("counted", "c - {}");
        Assert.Equal("{'n':3}", await tables.AskAsync(count.Sql));
        Assert.NotEqual(await tables.AskAsync("select random() from counted"), await tables.AskAsync("select random() from counted"));
    }

    [Fact]
    public async Task Pages_have_every_row_once_and_say_where_they_end()
    {
        QueryRequest request = new("select i, repeat('x', 40) from range(100001) t(i) order by i desc") { Limit = 7777 };
        List<long> seen = [];
        TableException end = await Assert.ThrowsAsync<TableException>(async () =>
        {
            for (string? cursor = ""; cursor is not null;)
            {
                QueryPage page = await tables.Service.Queries.QueryAsync(request with { Cursor = cursor }, default);
                seen.AddRange(page.Rows.Select(row => (long)JsonNode.Parse(row.Span)!["i"]!));
                cursor = page.NextCursor;
            }
        });
        Assert.Contains("jsonl", end.Message, StringComparison.Ordinal);
        Assert.Equal(Enumerable.Range(1, TableLimits.PagedRows).Select(i => (long)i).Reverse(), seen);
    }

    [Fact]
    public async Task An_error_names_its_place_and_explain_shows_the_plan()
    {
        await tables.WriteAsync("placed", "a - {'n':1}");
        Assert.Equal(12, (await Assert.ThrowsAsync<TableException>(() => tables.AskAsync("select from from"))).Position);
        Assert.Equal(10, (await Assert.ThrowsAsync<TableException>(() => tables.AskAsync("select n, m from placed"))).Position);
        Assert.Equal(TableError.NotFound, (await Assert.ThrowsAsync<TableException>(() => tables.AskAsync("from absent"))).Error);
        Assert.Contains("AGGREGATE", await tables.AskAsync("explain select sum(n) from placed"), StringComparison.Ordinal);
        Assert.Contains("'column_name':'n'", await tables.AskAsync("describe placed; -- all"), StringComparison.Ordinal);
    }
}
