using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Storage;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>The key index makes work cheaper, and changes no answer even if it is outdated, damaged or missing.</summary>
public sealed class KeyIndexTests : IAsyncDisposable
{
    private static readonly TableOptions Eager = new() { NodeId = "test", UnindexedRows = 8, UnindexedFiles = 2 };

    private readonly SqlTables _tables = new(new MemoryBucket(TimeProvider.System), options => options, Eager);

    [Theory]
    [InlineData(1, "VARCHAR", "ключ'")]
    [InlineData(2, "BIGINT", "-1")]
    public async Task A_keyed_table_agrees_with_a_dictionary(int seed, string type, string prefix)
    {
        Random random = new(seed);
        SortedDictionary<string, int> expected = new(StringComparer.Ordinal);
        await _tables.RunAsync($"CREATE TABLE t (id {type} PRIMARY KEY, timestamp TIMESTAMPTZ, n INTEGER)");
        int indexedSteps = 0;
        for (int step = 0; step < 45; step++)
        {
            string[] keys = [.. Enumerable.Range(0, 12).Select(_ => $"{prefix}{random.Next(80)}")];
            await _tables.WriteAsync("t", [.. keys.Select(key => $"{key} 2030-01-0{random.Next(1, 4)}T00:00:00Z {{'n':{step}}}")]);
            Array.ForEach(keys, key => expected[key] = step);
            await DisturbAsync(random, expected);
            indexedSteps += _tables.Bucket.Keys(StoreKeys.Keys).Length > 0 ? 1 : 0;

            Assert.Equal(
                string.Join(' ', expected.Select(row => $"{row.Key},{row.Value}")),
                await _tables.ReadAsync("SELECT id, n FROM t ORDER BY id::VARCHAR"));
            string sought = $"{prefix}{random.Next(80)}";
            Assert.Equal(
                expected.TryGetValue(sought, out int value) ? $"{value}" : "",
                await _tables.ReadAsync($"SELECT n FROM t WHERE id = {SqlText.Text(sought)}"));
        }

        Assert.InRange(indexedSteps, 20, 45);
    }

    [Fact]
    public async Task A_flush_reads_no_file_that_the_index_rules_out()
    {
        await CreateIndexedAsync();
        await using SqlTables node = new(_tables.Bucket, options => options, Eager);
        await DeleteDataFilesAsync();
        await node.WriteAsync("t", "new 2030-01-01T00:00:00Z {'n':1}");
        await node.Service.FlushAsync("t", default);
        Assert.Equal("1", await node.ReadAsync("SELECT n FROM t WHERE id = 'new'"));
    }

    [Theory]
    [InlineData("VARCHAR", "'k' || n")]
    [InlineData("CHAR(9)", "n || ' '")]
    [InlineData("SMALLINT", "n + 0.0")]
    [InlineData("NUMERIC(9, 2)", "n / 4")]
    [InlineData("UUID", "upper(md5(n::VARCHAR))::UUID")]
    [InlineData("TIMESTAMPTZ", "DATE '2030-01-01' + n::INTEGER")]
    public async Task An_insert_reads_only_the_files_that_hold_its_keys(string type, string key)
    {
        string Insert(int first, int end) => $"INSERT INTO t SELECT {key}, n FROM range({first}, {end}) r(n)";
        await RunExactAsync($"CREATE TABLE t (k {type} PRIMARY KEY, n INTEGER)");
        await _tables.RunAsync(Insert(0, 300), "DELETE FROM t WHERE n = 7");
        await _tables.Service.CompactAsync("t", default);
        await _tables.RunAsync("DELETE FROM t WHERE n = 8", Insert(7, 9));
        await _tables.RefuseAsync(Insert(299, 302), TableError.Exists);
        await _tables.RefuseAsync(Insert(8, 9), TableError.Exists);
        await _tables.RefuseAsync("UPDATE t SET k = (SELECT k FROM t WHERE n = 2) WHERE n = 1", TableError.Exists);
        await _tables.RunAsync("UPDATE t SET k = k WHERE n = 1");
        await _tables.RunAsync("ALTER TABLE t PURGE");

        // The footers stay readable, and the rows do not. The purge has indexed all files.
        string[] files = [.. _tables.Bucket.Keys("tables/").Where(name => name.EndsWith(".parquet", StringComparison.Ordinal))];
        foreach (string file in files)
        {
            byte[] content = [.. (await _tables.Bucket.ReadAsync(file, default))!.Content];
            content.AsSpan(4, 20).Clear();
            await _tables.Bucket.PutAsync(file, content, PutCondition.None, default);
        }

        await using SqlTables node = new(_tables.Bucket, options => options, Eager);
        await node.RunAsync(Insert(300, 302));
        await Assert.ThrowsAnyAsync<Exception>(() => node.ReadAsync("SELECT max(k::VARCHAR) FROM t"));
    }

    [Fact]
    public async Task A_damaged_index_is_not_trusted_and_is_built_again()
    {
        await CreateIndexedAsync();
        string run = Assert.Single(_tables.Bucket.Keys(StoreKeys.Keys));
        byte[] intact = (await _tables.Bucket.ReadAsync(run, default))!.Content;
        foreach (int offset in Enumerable.Range(0, 6).Select(part => (part * intact.Length / 6) + 9))
        {
            byte[] damaged = [.. intact];
            damaged[offset] ^= 1;
            await _tables.Bucket.PutAsync(run, damaged, PutCondition.None, default);
            await using SqlTables node = new(_tables.Bucket, options => options, Eager);
            await node.WriteAsync("t", [.. Enumerable.Range(0, 300).Select(n => $"k{n} 2030-01-01T00:00:00Z {{'n':{offset}}}")]);
            Assert.Equal($"300,{offset}", await node.ReadAsync("SELECT count(*), min(n) FROM t"));
        }

        await using SqlTables owner = new(_tables.Bucket, options => options, Eager);
        await owner.Service.FlushAsync("t", default);
        await owner.Service.CompactAsync("t", default);
        Assert.DoesNotContain(run, _tables.Bucket.Keys(StoreKeys.Keys));
        Assert.Equal("300", await owner.ReadAsync("SELECT count(*) FROM t"));
    }

    [Theory]
    [InlineData("NUMERIC(4, 4)", "NUMERIC(6, 4)", "n / 1000")]
    [InlineData("NUMERIC(5, 4)", "NUMERIC(30, 4)", "n / 1000")]
    [InlineData("INTEGER", "BIGINT", "n")]
    public async Task A_widened_key_stays_unique(string type, string wider, string key)
    {
        await RunExactAsync($"CREATE TABLE t (k {type} PRIMARY KEY, n INTEGER)");
        await _tables.RunAsync($"INSERT INTO t SELECT {key}, n FROM range(300) r(n)");
        await _tables.Service.CompactAsync("t", default);
        await RunExactAsync($"ALTER TABLE t ALTER COLUMN k TYPE {wider}");

        await _tables.RefuseAsync($"INSERT INTO t SELECT {key}, n FROM range(7, 8) r(n)", TableError.Exists);
    }

    [Fact]
    public async Task A_purge_deletes_a_run_that_it_cannot_read()
    {
        await CreateIndexedAsync();
        await _tables.RunAsync("DELETE FROM t WHERE n = 7");
        string run = Assert.Single(_tables.Bucket.Keys(StoreKeys.Keys));
        _tables.Bucket.Unreadable.Add(run);
        await using SqlTables node = new(_tables.Bucket, options => options, Eager);

        await node.RunAsync("ALTER TABLE t PURGE");

        Assert.DoesNotContain(run, _tables.Bucket.Keys(StoreKeys.Keys));
    }

    [Fact]
    public async Task A_merge_drops_a_run_that_has_lost_its_data()
    {
        await CreateIndexedAsync();
        string run = Assert.Single(_tables.Bucket.Keys(StoreKeys.Keys));
        _tables.Bucket.Unreadable.Add(run);
        for (int day = 3; day < 6; day++)
        {
            await _tables.RunAsync($"INSERT INTO t SELECT '{day} ' || n, to_timestamp({day} * 86400), n FROM range(300) r(n)");
            await _tables.Service.CompactAsync("t", default);
        }

        Assert.DoesNotContain(run, _tables.Bucket.Keys(StoreKeys.Keys));
        await _tables.RefuseAsync("INSERT INTO t VALUES ('k7', now(), 1)", TableError.Exists);
    }

    public ValueTask DisposeAsync() => _tables.DisposeAsync();

    private async Task RunExactAsync(string sql) => await _tables.Service.Queries.QueryAsync(
        new(sql, TableAccess.Full) { Dialect = new SqlDialect { IsPostgres = true, HasPostgresSemantics = true } }, default);

    private async Task CreateIndexedAsync()
    {
        await _tables.RunAsync(
            "CREATE TABLE t (id VARCHAR PRIMARY KEY, timestamp TIMESTAMPTZ, n INTEGER)",
            "INSERT INTO t SELECT 'k' || n, to_timestamp(n % 3 * 86400), n FROM range(300) r(n)");
        await _tables.Service.CompactAsync("t", default);
    }

    private Task DeleteDataFilesAsync() => _tables.Bucket.DeleteAllAsync(
        _tables.Bucket.Keys("tables/").Where(key => key.EndsWith(".parquet", StringComparison.Ordinal)), default);

    private async Task DisturbAsync(Random random, SortedDictionary<string, int> expected)
    {
        int choice = random.Next(10);
        await (choice < 7 ? _tables.Service.FlushAsync("t", default) : Task.CompletedTask);
        if (choice < 3)
        {
            await _tables.Service.CompactAsync("t", default);
        }
        else if (choice == 3)
        {
            string key = expected.Keys.ElementAt(random.Next(expected.Count));
            await _tables.RunAsync($"DELETE FROM t WHERE id = {SqlText.Text(key)}");
            expected.Remove(key);
        }
        else if (choice == 4 && random.Next(3) == 0)
        {
            await _tables.Bucket.DeleteAllAsync(_tables.Bucket.Keys(StoreKeys.Keys).Take(1), default);
        }
    }
}
