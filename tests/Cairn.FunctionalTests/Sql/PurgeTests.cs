using System.Text;
using Cairn.Tables;
using Cairn.Tables.Storage;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>ALTER TABLE … PURGE leaves nothing of deleted rows in the bucket.</summary>
public sealed class PurgeTests : IAsyncDisposable
{
    private readonly SqlTables _tables = new(
        new MemoryBucket(TimeProvider.System), options => options, new TableOptions { NodeId = "test", UnindexedRows = 8 });

    [Fact]
    public async Task Deleted_and_replaced_rows_are_gone_when_it_returns()
    {
        await _tables.RunAsync(
            "CREATE TABLE t (id VARCHAR PRIMARY KEY, timestamp TIMESTAMPTZ, name VARCHAR)",
            "INSERT INTO t SELECT n::VARCHAR, to_timestamp(n % 2 * 86400), if(n < 2, 'secret', 'plain') FROM range(100) r(n)");
        await _tables.Service.CompactAsync("t", default);
        string[] before = [.. _tables.Bucket.Keys("tables/").Where(IsParquet), .. _tables.Bucket.Keys(StoreKeys.Keys)];
        await _tables.RunAsync("DELETE FROM t WHERE id = '0'");
        await _tables.WriteAsync("t", "1 1970-01-02T00:00:00Z {'name':'plain'}");

        await _tables.RunAsync("ALTER TABLE t PURGE");

        Assert.Equal("99,plain", await _tables.ReadAsync("SELECT count(*), max(name) FROM t"));
        Assert.Empty(_tables.Bucket.Keys("").Intersect(before));
        Assert.DoesNotContain(_tables.Bucket.Keys("tables/"), key => key.EndsWith("-deletes.parquet", StringComparison.Ordinal));
        foreach (string key in _tables.Bucket.Keys(""))
        {
            string content = Encoding.Latin1.GetString((await _tables.Bucket.ReadAsync(key, default))!.Content);
            Assert.DoesNotContain("secret", content, StringComparison.Ordinal);
        }

        await _tables.RunAsync("INSERT INTO t VALUES ('0', now(), 'again')", "ALTER TABLE t PURGE");
        Assert.Equal("100", await _tables.ReadAsync("SELECT count(*) FROM t"));
    }

    [Fact]
    public async Task A_tag_that_keeps_old_rows_is_named()
    {
        await _tables.RunAsync("CREATE TABLE t AS SELECT 1 AS n", "ALTER TABLE t CREATE TAG audit", "DELETE FROM t");
        Assert.Contains("'audit'", await _tables.RefuseAsync("ALTER TABLE t PURGE"), StringComparison.Ordinal);

        await _tables.RunAsync("ALTER TABLE t DROP TAG audit", "ALTER TABLE t PURGE");
        Assert.DoesNotContain(_tables.Bucket.Keys("tables/"), IsParquet);
    }

    [Fact]
    public async Task A_path_in_the_metadata_does_not_let_it_delete_another_tables_file()
    {
        await _tables.RunAsync("CREATE TABLE other AS SELECT 1 AS n");
        string foreign = _tables.Bucket.Keys("tables/").Single(IsParquet);
        await _tables.RunAsync("CREATE TABLE t AS SELECT 2 AS n");
        long snapshot = (long)(await _tables.Other.LoadAsync("t"))["current-snapshot-id"]!;
        await _tables.Other.UpdateAsync(
            "t", $"{{'action':'set-statistics','statistics':{{'snapshot-id':{snapshot},'statistics-path':'s3://tables/{foreign}'}}}}");

        await _tables.RunAsync("DELETE FROM t", "ALTER TABLE t PURGE");
        Assert.Equal([foreign], _tables.Bucket.Keys("tables/").Where(IsParquet));
    }

    [Fact]
    public async Task A_table_without_rows_can_be_purged()
    {
        await _tables.RunAsync("CREATE TABLE t (n INTEGER)", "ALTER TABLE t PURGE", "INSERT INTO t (n) VALUES (1)");
        Assert.Equal("1", await _tables.ReadAsync("SELECT n FROM t"));
    }

    public ValueTask DisposeAsync() => _tables.DisposeAsync();

    private static bool IsParquet(string key) => key.EndsWith(".parquet", StringComparison.Ordinal);
}
