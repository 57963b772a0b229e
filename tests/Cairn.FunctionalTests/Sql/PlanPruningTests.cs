using Cairn.Tables;
using Cairn.Tables.Catalog;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>A table with a file for each of 60 days answers as one that has the same rows in a single file.</summary>
public sealed class PlanPruningTests(SqlTables tables) : IClassFixture<SqlTables>, IAsyncLifetime
{
    private const string Rows = "n, 'k' || lpad(n::TEXT, 3, '0') AS k, (DATE '2024-03-01' - n::INT // 2) AS d, "
        + "TIMESTAMP '2024-03-01 12:00' - to_hours(12 * n) AS local";

    public async ValueTask InitializeAsync()
    {
        const string Time = "TIMESTAMPTZ '2024-03-01 12:00' - to_hours(12 * n)";
        await tables.RunAsync(
            $"CREATE TABLE IF NOT EXISTS days AS SELECT {Time} AS timestamp, {Time} AS t, {Rows} FROM range(120) r(n)",
            $"CREATE TABLE IF NOT EXISTS whole AS SELECT {Time} AS t, {Rows} FROM range(120) r(n)",
            "CREATE TABLE IF NOT EXISTS kinds AS SELECT 3 AS n, 'three' AS label",
            "CREATE OR REPLACE VIEW days_view AS SELECT t AS moment, n FROM days",
            "CREATE OR REPLACE VIEW whole_view AS SELECT t AS moment, n FROM whole");
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [InlineData("FROM # WHERE t > now() - INTERVAL 1 DAY", 0)]
    [InlineData("FROM # WHERE t < now()", 60)]
    [InlineData("FROM # WHERE t >= TIMESTAMPTZ '2024-03-02' - INTERVAL 2 DAY", 2)]
    [InlineData("FROM # WHERE t >= '2024-03-01T00:00:00+13:00'", 2)]
    [InlineData("FROM # WHERE t::DATE = '2024-02-10'", 1)]
    [InlineData("FROM # WHERE t::DATE > '2024-02-28'", 3)]
    [InlineData("FROM # WHERE t::DATE <= '2024-01-03'", 2)]
    [InlineData("FROM # WHERE t::DATE BETWEEN '2024-02-10' AND '2024-02-11'", 2)]
    [InlineData("FROM # WHERE t::DATE < 'infinity'", 60)]
    [InlineData("FROM # WHERE t::DATE <> '2024-02-10'", 60)]
    [InlineData("FROM # WHERE hour(t) = 12", 60)]
    [InlineData("FROM # WHERE local > TIMESTAMPTZ '2024-02-29 12:00'", 2)]
    [InlineData("FROM # WHERE d = DATE '2024-02-01' + 1", 1)]
    [InlineData("FROM # WHERE k >= 'k' || 118", 1)]
    [InlineData("FROM # WHERE n < 2 + 1 OR n > 117", 60)]
    [InlineData("FROM # WHERE n::TEXT < '2'", 60)]
    [InlineData("FROM # WHERE n < 'nan'::DOUBLE", 60)]
    [InlineData("FROM #_view WHERE moment > '2024-03-01'", 1)]
    [InlineData("FROM # JOIN kinds USING (n) WHERE #.n = 3", 2)]
    [InlineData("FROM # LEFT JOIN (FROM # WHERE n < 2) b USING (n)", 60)]
    [InlineData("FROM (FROM # WHERE n < 1 + 1 UNION ALL FROM # WHERE n > 117 + 1)", 3)]
    [InlineData("FROM (FROM # ORDER BY t DESC LIMIT 5) WHERE n > 2", 60)]
    [InlineData("FROM (SELECT n, row_number() OVER (ORDER BY t) AS place FROM #) WHERE n < 4 AND place > 117", 60)]
    [InlineData("FROM # WHERE n = (SELECT max(n) FROM #)", 60)]
    public async Task The_plan_leaves_out_only_files_without_an_effect(string from, int files)
    {
        string sql = $"SELECT count(*), sum(n), min(n) {from}";
        Assert.Equal(await tables.ReadAsync(sql.Replace("#", "whole")), await tables.ReadAsync(sql.Replace("#", "days")));
        Assert.Equal(files, (await tables.Service.Queries.EstimateAsync(new(sql.Replace("#", "days"), TableAccess.Full), default)).Files);
    }

    [Fact]
    public async Task A_query_opens_only_the_files_that_its_plan_needs()
    {
        await using SqlTables cold = new(tables.Bucket, options => options with { CacheBytes = 1 });
        long[] copied = new long[2];
        foreach ((int index, string where) in ((string[])["t::DATE = '2024-02-10'", "n % 2 = 0"]).Index())
        {
            long before = tables.Bucket.CopiedBytes;
            await cold.ReadAsync($"SELECT sum(n) FROM days WHERE {where}");
            copied[index] = tables.Bucket.CopiedBytes - before;
        }

        Assert.InRange(copied[0], 1, copied[1] / 50);
    }

    [Fact]
    public async Task A_failure_keeps_its_cause_and_leaves_the_worker_in_order()
    {
        await tables.ReadAsync("SELECT count(*) FROM kinds");
        Assert.Contains("'k000'", await tables.RefuseAsync("SELECT k::INT FROM days WHERE n < 0 + 1"), StringComparison.Ordinal);
        Assert.Equal(7, (await Assert.ThrowsAsync<TableException>(() => tables.AskAsync("SELECT absent FROM days"))).Position);
        Assert.Equal("0 1", await tables.ReadAsync("SELECT n FROM days ORDER BY timestamp DESC LIMIT 2"));
        Assert.Equal("1", await tables.ReadAsync("SELECT count(*) + 0 FROM kinds"));
    }
}
