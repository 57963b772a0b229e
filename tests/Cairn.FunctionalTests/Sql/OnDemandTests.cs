using Cairn.Tables;
using Cairn.Tables.Catalog;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>A worker reads the files of tables through the node, piece by piece.</summary>
public sealed class OnDemandTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private const string Sums = "SELECT count(*), sum(n), sum(hash(noise)) FROM ";

    [Fact]
    public async Task A_scan_continues_although_its_local_copies_keep_disappearing()
    {
        await CreateAsync("evicted", days: 12, rowsPerDay: 100);
        DirectoryInfo folder = Directory.CreateTempSubdirectory("cairn-demand-");
        await using (SqlTables node = new(tables.Bucket, options => options with { CacheBytes = 1, Folder = folder.FullName }))
        {
            int copies = 0;
            tables.Bucket.BeforeCopy = () => Array.ForEach(
                Interlocked.Increment(ref copies) % 7 == 0 && copies < 60 ? folder.GetFiles("*.parquet", SearchOption.AllDirectories) : [],
                file => file.Delete());
            string answer = await node.ReadAsync(Sums + "evicted");
            tables.Bucket.BeforeCopy = null;
            Assert.Equal(await tables.ReadAsync(Sums + "evicted"), answer);
        }

        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_file_that_vanishes_during_a_statement_is_named()
    {
        string[] others = tables.Bucket.Keys("tables/");
        await CreateAsync("vanishing", days: 2, rowsPerDay: 100);
        await using SqlTables node = new(tables.Bucket, options => options);
        Assert.Equal("200", await node.ReadAsync("SELECT count(*) FROM vanishing"));

        string lost = tables.Bucket.Keys("tables/").Except(others).First(key => key.EndsWith(".parquet", StringComparison.Ordinal));
        await tables.Bucket.DeleteAsync(lost, default);
        Assert.Contains(lost, await node.RefuseAsync(Sums + "vanishing", TableError.Damaged), StringComparison.Ordinal);
        Assert.Equal("201", await node.ReadAsync("SELECT count(*) + 1 FROM vanishing"));
    }

    [Fact]
    public async Task A_canceled_statement_does_not_wait_for_its_reads()
    {
        await CreateAsync("held", days: 2, rowsPerDay: 100);
        await using SqlTables node = new(tables.Bucket, options => options);
        Assert.Equal("200", await node.ReadAsync("SELECT count(*) FROM held"));

        using CancellationTokenSource cancellation = new();
        (tables.Bucket.HoldsCopies, tables.Bucket.BeforeCopy) = (true, cancellation.Cancel);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => node.Service.Queries.QueryAsync(new(Sums + "held", TableAccess.Full), cancellation.Token));
        (tables.Bucket.HoldsCopies, tables.Bucket.BeforeCopy) = (false, null);
        Assert.Equal(await tables.ReadAsync(Sums + "held"), await node.ReadAsync(Sums + "held"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_worker_that_cannot_read_on_demand_gets_whole_files(bool readsOnDemand)
    {
        string table = $"whole_{readsOnDemand}";
        await CreateAsync(table, days: 3, rowsPerDay: 500);
        await tables.RunAsync($"DELETE FROM {table} WHERE n = 1");
        List<string> warnings = [];
        await using SqlTables node = new(tables.Bucket, options => options with { ReadsOnDemand = readsOnDemand, Warn = warnings.Add });

        long before = tables.Bucket.CopiedBytes;
        Assert.Equal("1124249", await node.ReadAsync($"SELECT sum(n) FROM {table}"));
        Assert.Equal(readsOnDemand, tables.Bucket.CopiedBytes - before < 1 << 20);
        Assert.Empty(warnings);
    }

    /// <summary>A row takes 2 KB in its file.</summary>
    private Task CreateAsync(string table, int days, int rowsPerDay) => tables.RunAsync(
        $"CREATE TABLE {table} AS SELECT to_timestamp(n // {rowsPerDay} * 86400) AS timestamp, n, "
        + $"unhex(string_agg(sha256(n || '.' || i), '')) AS noise FROM range({days * rowsPerDay}) a(n), range(64) b(i) GROUP BY n");
}
