using System.Text.Json.Nodes;
using Cairn.Backup;
using Cairn.Backup.Files;
using Cairn.Backup.Format;
using Cairn.Cli.Backup;
using Cairn.Cli.Backup.Buckets;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.Hosting;
using Cairn.Tables.Catalog;
using Cairn.Tables.Queries;
using Cairn.Tables.Rows;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;
using Cairn.TablesApi.Stores;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Migration;

/// <summary>Restores a tables bucket in place, while its table is flushed at the worst moment.</summary>
public sealed class LiveTablesRestoreTests(S3Server server) : IAsyncLifetime
{
    private readonly string _bucket = $"lake-{Guid.NewGuid():N}";
    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-live-restore-").FullName;
    private readonly S3Client _client = new(Connect(server));
    private readonly AdminClient _admin = new(Connect(server));
    private TableService _tables = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private BucketArchive Archive => new(new FolderFiles(_folder), new BackupKey(new byte[32]), _bucket);

    private IBucket Bucket => new RemoteBucket(_client, _admin, _bucket, _ => { });

    private S3TableStore Store => new(_client, _bucket);

    /// <summary>The backup has one row in a file and one in the log.</summary>
    public async ValueTask InitializeAsync()
    {
        await _client.CreateBucketAsync(_bucket, Token);
        _tables = Open(Store);
        await WriteAsync("flushed");
        await _tables.FlushAsync("t", Token);
        await WriteAsync("logged");
        await new BucketBackup(Bucket, Archive, "test", DateTimeOffset.UtcNow, new(_ => { })).RunAsync(mustList: false, Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _tables.DisposeAsync();
        _client.Dispose();
        _admin.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData(StoreKeys.Tables)]
    [InlineData(StoreKeys.Roots)]
    public async Task A_flush_does_not_commit_a_row_that_the_restore_has_removed(string prefixOfNextPut)
    {
        await WriteAsync("newer");
        await using TableService flusher = Open(HookStore(prefixOfNextPut, () => RestoreAsync(Bucket)));

        await flusher.FlushAsync("t", Token);

        Assert.Equal(["flushed", "logged"], await ReadIdsAsync());
    }

    [Fact]
    public async Task A_stalled_flush_does_not_take_the_restored_root_for_the_one_that_it_has_read()
    {
        await WriteAsync("newer");
        await using TableService stalled = Open(HookStore(StoreKeys.Roots, async () =>
        {
            await _tables.FlushAsync("t", Token);
            await RestoreAsync(Bucket);
        }));

        await stalled.FlushAsync("t", Token);

        Assert.Equal(["flushed", "logged"], await ReadIdsAsync());
    }

    [Fact]
    public async Task A_second_restore_writes_nothing()
    {
        await _tables.FlushAsync("t", Token);
        Assert.NotEqual(0, await RestoreAsync(Bucket));
        Assert.Equal(0, await RestoreAsync(Bucket));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restored_log_object_outlives_a_flush_under_the_newer_root(bool flushesOverItsGap)
    {
        await _tables.FlushAsync("t", Token);
        IBucket bucket = CallHook.Wrap(Bucket, StoreKeys.Roots, WriteAndFlushAsync);

        await RestoreAsync(flushesOverItsGap ? CallHook.Wrap(bucket, StoreKeys.Roots, WriteAndFlushAsync, "DeleteAsync") : bucket);

        Assert.Equal(["flushed", "logged"], await ReadIdsAsync());

        async Task WriteAndFlushAsync()
        {
            await WriteAsync("meanwhile");
            await _tables.FlushAsync("t", Token);
        }
    }

    [Fact]
    public async Task A_flush_does_not_pass_over_a_gap_that_was_filled_meanwhile()
    {
        string key = Assert.Single(await Bucket.ListCurrentKeysAsync(StoreKeys.Log, Token));
        byte[] content = (await Store.ReadAsync(key, Token))!.Content;
        await WriteAsync("newer");
        await Store.DeleteAsync(key, Token);
        await using TableService flusher =
            Open(HookStore(StoreKeys.Tables, () => Store.PutAsync(key, content, PutCondition.None, Token)));

        await flusher.FlushAsync("t", Token);

        Assert.Equal(["flushed", "logged", "newer"], await ReadIdsAsync());
    }

    [Theory]
    [InlineData(StoreKeys.Log)]
    [InlineData(StoreKeys.Tables)]
    public async Task Late_deletes_do_not_damage_a_restored_table(string prefix)
    {
        string[] saved = await Bucket.ListCurrentKeysAsync(prefix, Token);
        await Store.DeleteAsync((await Bucket.ListCurrentKeysAsync(StoreKeys.Tables, Token))[^1], Token);

        await RestoreAsync(CallHook.Wrap(Bucket, StoreKeys.Tables, () => Task.WhenAll(saved.Select(key => Store.DeleteAsync(key, Token)))));

        Assert.Equal(["flushed", "logged"], await ReadIdsAsync());
    }

    [Fact]
    public async Task A_table_that_is_dropped_after_its_restore_gets_no_files_back()
    {
        await RestoreAsync(CallHook.Wrap(
            Bucket, StoreKeys.Roots, () => _tables.Definitions.DropAsync("t", cascade: true, Token), "ListCurrentKeysAsync"));

        Assert.Empty(await Bucket.ListCurrentKeysAsync(StoreKeys.Roots, Token));
        Assert.Empty(await Bucket.ListCurrentKeysAsync(StoreKeys.Tables, Token));
    }

    [Fact]
    public async Task The_removal_of_a_dropped_table_stops_once_the_table_is_restored()
    {
        await using TableService remover = Open(HookStore(StoreKeys.Keys, () => RestoreAsync(Bucket), method: "ListAsync"));

        await remover.Definitions.DropAsync("t", cascade: true, Token);

        Assert.Equal(["flushed", "logged"], await ReadIdsAsync());
    }

    private static S3ClientOptions Connect(S3Server server) =>
        new() { Endpoint = server.Address, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey };

    private static TableService Open(ITableStore store)
    {
        SystemEntropy entropy = new();
        return new(new(store, new ModelEngine(store, entropy), new() { NodeId = "n" }, TimeProvider.System, entropy, new PoolWork()));
    }

    private ITableStore HookStore(string prefix, Func<Task> action, string method = "PutAsync") =>
        CallHook.Wrap<ITableStore>(Store, prefix, action, method);

    private async Task WriteAsync(string id) =>
        await _tables.Writes.WriteAsync("t", [new RowInput(id, null, "{\"n\":1}"u8.ToArray())], null, Token);

    /// <returns>The number of objects that were written.</returns>
    private async Task<long> RestoreAsync(IBucket bucket)
    {
        BackupProgress progress = new(_ => { });
        await new BucketRestore(Archive, bucket, new() { IsApplied = true, MayRemove = true }, progress)
            .RunAsync((await Archive.FindNewestRunAsync(Token))!, Token);
        Assert.Equal(0, progress.FailureCount);
        return progress.VersionCount;
    }

    private async Task<IEnumerable<string>> ReadIdsAsync()
    {
        QueryPage page = await _tables.Queries.QueryAsync(new("SELECT * FROM t", TableAccess.Full) { Limit = 1000 }, Token);
        return page.Rows.Select(row => (string)JsonNode.Parse(row.Span)!["id"]!).Order(StringComparer.Ordinal);
    }
}
