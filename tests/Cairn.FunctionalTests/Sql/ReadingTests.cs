using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Import.Samples;
using Cairn.Sql.Engine;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Queries;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.TestSupport.Simulation.Tables;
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
            await tables.Service.FlushAsync("days", default);
        }

        Assert.Equal(files, (await tables.Service.Queries.EstimateAsync(new(sql, TableAccess.Full), default)).Files);
        Assert.Equal($"{{'n':{count}}}", await tables.AskAsync(sql));
    }

    [Theory]
    [InlineData("id = cast($1 as varchar)", "b", 1)]
    [InlineData("n = cast($1 as bigint)", "2", 1)]
    [InlineData("n = cast($1 as integer)", 1.6, 2)]
    [InlineData("timestamp >= cast($1 as timestamptz)", "2024-01-02T00:00:00Z", 1)]
    [InlineData("timestamp >= cast($1 as date)", "2024-01-02T13:00:00Z", 2)]
    public async Task Files_are_left_out_through_a_cast_of_a_parameter(string condition, object value, int files)
    {
        await tables.RunAsync("create table if not exists casts as from "
            + "(values ('a', timestamp '2024-01-01', 1), ('b', timestamp '2024-01-02', 2)) v(id, timestamp, n)");
        string sql = $"select id from casts where {condition}";
        QueryRequest request = new(sql, TableAccess.Full) { Parameters = [JsonSerializer.SerializeToElement(value)] };
        Assert.Equal(files, (await tables.Service.Queries.EstimateAsync(request, default)).Files);
        Assert.Equal("b", await tables.ReadAsync(sql, value));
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
        QueryRequest count = new("select count(*) n from counted", TableAccess.Full);
        await tables.WriteAsync("counted", "a - {}");
        Assert.False((await tables.Service.Queries.QueryAsync(count, default)).IsCached);
        Assert.True((await tables.Service.Queries.QueryAsync(count, default)).IsCached);
        await tables.WriteAsync("counted", "b - {}");
        await tables.AssertBeforeAndAfterFlushAsync("counted", count.Sql, "{'n':2}");
        await tables.WriteAsync("counted", "c - {}");
        Assert.Equal("{'n':3}", await tables.AskAsync(count.Sql));
        Assert.NotEqual(await tables.AskAsync("select random() from counted"), await tables.AskAsync("select random() from counted"));
    }

    [Fact]
    public async Task Pages_have_every_row_once_and_say_where_they_end()
    {
        QueryRequest request = new("select i, repeat('x', 40) from range(100001) t(i) order by i desc", TableAccess.Full) { Limit = 7777 };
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
    public async Task A_result_that_fails_after_many_rows_is_an_error_and_not_a_shorter_result()
    {
        QueryRequest request = new("SELECT (CASE WHEN i < 500000 THEN '1' ELSE 'late' END)::INT FROM range(600000) t(i)", TableAccess.Full);
        TableException failure = await Assert.ThrowsAsync<TableException>(
            () => tables.Service.Queries.ExportAsync(request, ResultFormat.Csv, default));
        Assert.Equal(TableError.Invalid, failure.Error);
        Assert.StartsWith("Conversion error: Could not convert string 'late'", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_repeated_statement_follows_the_columns_of_its_table()
    {
        const string Sql = "select * exclude (id, timestamp) from growing order by id";
        await tables.WriteAsync("growing", "a - {'n':1}");
        Assert.Equal("{'n':1}", await tables.AskAsync(Sql));
        await tables.WriteAsync("growing", "b - {'m':'x'}");
        Assert.Equal("{'n':1,'m':null} {'n':null,'m':'x'}", await tables.AskAsync(Sql));
    }

    [Fact]
    public async Task A_page_does_not_wait_for_the_end_of_its_result() =>
        Assert.StartsWith("{'i':0} {'i':1}", await tables.AskAsync("FROM range(1000000000000) t(i); /* a /* b */ ; */ -- c's"));

    [Fact]
    public async Task The_time_limit_holds_while_files_are_fetched()
    {
        await using SqlEngine engine = new(new() { QueryTimeout = TimeSpan.FromMilliseconds(10) }, new MemoryBucket(TimeProvider.System)
        {
            HoldsCopies = true,
        }, CsvDetection.DetectAsync);
        DataFile file = new("s3://tables/tables/t/data/a.parquet", 1, 100);
        QueryJob job = new(new("FROM t", [], null, true), [new TableScan("t", [FixedColumns.Id], [new(file, [])], [], false)], []);
        TableException failure = await Assert.ThrowsAsync<TableException>(() => engine.QueryAsync(job, default));
        Assert.Equal((TableError.Stopped, true), (failure.Error, failure.Message.Contains("fetched", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task An_error_names_its_place_and_explain_shows_the_plan()
    {
        await tables.WriteAsync("placed", "a - {'n':1}");
        Assert.Equal(12, (await Assert.ThrowsAsync<TableException>(() => tables.AskAsync("select from from"))).Position);
        Assert.Equal(10, (await Assert.ThrowsAsync<TableException>(() => tables.AskAsync("select n, m from placed"))).Position);
        Assert.Equal(13, (await Assert.ThrowsAsync<TableException>(() => tables.AskAsync("select 'ä😀', m from placed"))).Position);
        Assert.Equal(TableError.NotFound, (await Assert.ThrowsAsync<TableException>(() => tables.AskAsync("from absent"))).Error);
        Assert.Contains("AGGREGATE", await tables.AskAsync("explain select sum(n) from placed"), StringComparison.Ordinal);
        Assert.Contains("'column_name':'n'", await tables.AskAsync("describe placed; -- all"), StringComparison.Ordinal);
    }
}
