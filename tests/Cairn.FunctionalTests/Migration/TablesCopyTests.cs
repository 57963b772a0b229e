using System.Text;
using System.Text.Json.Nodes;
using Cairn.Backup;
using Cairn.Backup.Files;
using Cairn.Backup.Format;
using Cairn.Cli.Backup;
using Cairn.Cli.Backup.Buckets;
using Cairn.Cli.Mirror;
using Cairn.Cli.Remote;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Hosting;
using Cairn.Hosting;
using Cairn.Migration;
using Cairn.Migration.Runs;
using Cairn.Migration.Servers;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Queries;
using Cairn.Tables.Rows;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation.Tables;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.FunctionalTests.Migration;

/// <summary>Copies a tables bucket whose table is flushed between a listing and the read of its root.</summary>
/// <remarks>The table lives in memory, and each change is published to the source. ConsistentCopyTests tries more moments.</remarks>
public sealed class TablesCopyTests(S3Server server, OldStore old) : IClassFixture<OldStore>, IAsyncLifetime, IMigrationObserver
{
    private readonly string _bucket = $"lake-{Guid.NewGuid():N}";
    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-tables-copy-").FullName;
    private readonly MemoryBucket _memory = new(TimeProvider.System);
    private readonly Dictionary<string, string> _published = [];
    private readonly List<Finding> _findings = [];
    private readonly S3Client _source = new(Connect(old.Server.Address));
    private readonly S3Client _target = new(Connect(server.Address));
    private TableService _tables = null!;
    private int _rowCount;
    private int _racesLeft;
    private int _isArmed;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private BucketArchive Archive => new(new FolderFiles(_folder), new BackupKey(new byte[32]), _bucket);

    public async ValueTask InitializeAsync()
    {
        _tables = new(PartsOf(_memory));
        await _source.CreateBucketAsync(_bucket, Token);
        await FlushRowAsync();
        old.Handler = RaceAsync;
    }

    public async ValueTask DisposeAsync()
    {
        await _tables.DisposeAsync();
        _source.Dispose();
        _target.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    void IMigrationObserver.OnPlan(MigrationPlan plan) => _findings.Clear();

    void IMigrationObserver.OnProgress(MigrationProgress progress)
    {
    }

    void IMigrationObserver.OnFinding(Finding finding) => _findings.Add(finding);

    [Fact]
    public async Task Each_backup_run_restores_a_readable_table_also_by_its_time()
    {
        _racesLeft = 1;
        BackupRun first = await BackUpAsync(DateTimeOffset.UtcNow.AddMinutes(-2), failures: 0);
        await FlushRowAsync();
        _racesLeft = 1;
        await BackUpAsync(DateTimeOffset.UtcNow.AddMinutes(-1), failures: 0);

        Assert.Equal(0, await RestoreAsync(time: null));
        Assert.Equal(4, await CountRowsAsync());
        Assert.Equal(0, await RestoreAsync(first.Time));
        Assert.Equal(2, await CountRowsAsync());
    }

    [Fact]
    public async Task A_table_that_outruns_every_attempt_fails_the_run_and_its_restore()
    {
        BackupRun calm = await BackUpAsync(DateTimeOffset.UtcNow.AddMinutes(-2), failures: 0);
        old.Handler = async context =>
        {
            // Each listing of the log begins an attempt. A table that is replaced always calls for another one.
            if (context.Request.Query["prefix"].ToString() is var prefix && context.Request.Query.ContainsKey("versions")
                && (prefix.StartsWith(StoreKeys.Log, StringComparison.Ordinal) || prefix == "_cairn/roots"))
            {
                await _tables.Definitions.DropAsync("t", cascade: true, Token);
                await FlushRowAsync();
            }

            await old.ForwardAsync(context);
        };

        await BackUpAsync(DateTimeOffset.UtcNow.AddMinutes(-1), failures: null);

        Assert.NotEqual(0, await RestoreAsync(time: null));
        Assert.Equal(0, await RestoreAsync(calm.Time));
        Assert.Equal(1, await CountRowsAsync());
    }

    /// <summary>The restore lists a piece of the import and finds the root unchanged. Its deletes arrive after the commit.</summary>
    [Fact]
    public async Task An_import_that_overlaps_a_restore_leaves_a_readable_table()
    {
        await using TableService loader = new(PartsOf(_memory) with { WriterBytes = 1 << 20 });
        await BackUpAsync(DateTimeOffset.UtcNow.AddMinutes(-1), failures: 0);

        await loader.Loads.LoadAsync("t", [], ReadRowsAsync("n", RestoreInPlaceAsync), Token);
        await ApplyRemovalsAsync();

        Assert.Equal(_rowCount, await CountRowsAsync(_memory));
    }

    [Fact]
    public async Task An_import_fails_if_a_restore_takes_its_new_column_away()
    {
        await using TableService loader = new(PartsOf(_memory) with { WriterBytes = 1 << 20 });
        await BackUpAsync(DateTimeOffset.UtcNow.AddMinutes(-1), failures: 0);

        TableException refusal =
            await Assert.ThrowsAsync<TableException>(() => loader.Loads.LoadAsync("t", [], ReadRowsAsync("added", UndoAsync), Token));

        Assert.Equal(TableError.Conflict, refusal.Error);
        Assert.Equal(1, await CountRowsAsync(_memory));

        async Task UndoAsync()
        {
            await RestoreInPlaceAsync();
            await ApplyRemovalsAsync();
            await (await DownloadAsync(_source)).MirrorAsync(_memory, removes: false);
        }
    }

    [Fact]
    public async Task A_restore_removes_newer_tables_and_the_metadata_of_the_commits_that_it_undoes()
    {
        await BackUpAsync(DateTimeOffset.UtcNow.AddMinutes(-1), failures: 0);
        string[] saved = _memory.Keys(StoreKeys.Tables);
        await _tables.Writes.WriteAsync("newer", [new RowInput("1", null, "{\"n\":1}"u8.ToArray())], null, Token);
        await _tables.FlushAsync("newer", Token);
        await FlushRowAsync();

        await RestoreInPlaceAsync();

        MemoryBucket restored = await DownloadAsync(_source);
        Assert.Single(restored.Keys(StoreKeys.Tables).Select(key => key.Split('/')[1]).Distinct());
        Assert.DoesNotContain(restored.Keys(StoreKeys.Tables).Except(saved), key => TableRoot.VersionOf(key) > 0);
        Assert.Equal(1, await CountRowsAsync(restored));
    }

    /// <summary>Another engine writes the files of a new table first, and commits its root last.</summary>
    [Fact]
    public async Task A_restore_keeps_the_files_of_a_table_in_creation_but_not_those_that_an_interrupted_restore_has_left()
    {
        await BackUpAsync(DateTimeOffset.UtcNow.AddMinutes(-1), failures: 0);
        string[] roots = _memory.Keys(StoreKeys.Roots);
        await _tables.Writes.WriteAsync("newer", [new RowInput("1", null, "{\"n\":1}"u8.ToArray())], null, Token);
        await _tables.FlushAsync("newer", Token);
        string removedRoot = Assert.Single(_memory.Keys(StoreKeys.Roots).Except(roots));
        await _memory.DeleteAsync(removedRoot, Token);
        string staged = $"{StoreKeys.FolderOf($"{Guid.NewGuid()}")}data/a.parquet";
        await _memory.PutAsync(staged, new byte[1], PutCondition.None, Token);

        await RestoreInPlaceAsync();

        MemoryBucket restored = await DownloadAsync(_source);
        Assert.Contains(staged, restored.Keys(StoreKeys.Tables));
        Assert.Empty(restored.Keys(StoreKeys.FolderOf(removedRoot[StoreKeys.Roots.Length..])));
    }

    [Fact]
    public async Task A_migration_under_writes_leaves_a_readable_table_and_can_be_continued()
    {
        _racesLeft = 2;
        Assert.False((await MigrateAsync()).IsComplete);
        Assert.Equal(3, await CountRowsAsync());

        await FlushRowAsync();
        Assert.True((await MigrateAsync()).IsComplete, string.Join('\n', _findings));
        Assert.Equal(4, await CountRowsAsync());
    }

    [Fact]
    public async Task A_mirror_names_the_commands_that_copy_tables_consistently()
    {
        await _target.CreateBucketAsync(_bucket, Token);
        using StringWriter output = new();
        using BucketMirror mirror = new(new S3Location(_source, _bucket, ""), new S3Location(_target, _bucket, ""), new(), output);

        await mirror.CompareAsync(Token);

        Assert.Single(output.ToString().Split('\n'), line => line.Contains("cairn backup or cairn migrate", StringComparison.Ordinal));
    }

    private static S3ClientOptions Connect(Uri address) =>
        new() { Endpoint = address, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey };

    private static TableServiceParts PartsOf(MemoryBucket bucket)
    {
        SystemEntropy entropy = new();
        return new(bucket, new ModelEngine(bucket, entropy), new() { NodeId = "n" }, TimeProvider.System, entropy, new PoolWork());
    }

    private async Task RaceAsync(HttpContext context)
    {
        if (context.Request.Query.ContainsKey("encoding-type") && context.Request.Query["prefix"].ToString().Length == 0)
        {
            _isArmed = 1;
        }
        else if (context.Request.Path.Value!.Contains(StoreKeys.Roots, StringComparison.Ordinal)
            && Interlocked.Exchange(ref _isArmed, 0) == 1 && _racesLeft-- > 0)
        {
            await FlushRowAsync();
        }

        await old.ForwardAsync(context);
    }

    private async Task FlushRowAsync()
    {
        await _tables.Writes.WriteAsync("t", [new RowInput($"{++_rowCount}", null, "{\"n\":1}"u8.ToArray())], null, Token);
        await _tables.FlushAsync("t", Token);
        await PublishAsync();
    }

    /// <summary>Yields more rows than one piece holds, and ends with an action once a piece has been stored.</summary>
    private async IAsyncEnumerable<RowInput> ReadRowsAsync(string column, Func<Task> end)
    {
        for (int row = 0; row < 300; row++)
        {
            yield return new RowInput($"{++_rowCount}".PadLeft(100, '0'), null, Encoding.UTF8.GetBytes($"{{\"{column}\":1}}"));
        }

        await Waiting.UntilAsync(() => Task.FromResult(_memory.Keys(StoreKeys.Tables).Count(IsData) < 2 ? "No piece is stored." : null));
        await end();

        static bool IsData(string key) => key.EndsWith(".parquet", StringComparison.Ordinal);
    }

    private async Task RestoreInPlaceAsync()
    {
        await PublishAsync();
        Assert.Equal(0, await RestoreAsync(time: null, isInPlace: true));
    }

    private async Task ApplyRemovalsAsync() =>
        await _memory.DeleteAllAsync(_published.Keys.Except((await DownloadAsync(_source)).Keys("")), Token);

    private async Task PublishAsync()
    {
        string[] keys = [.. _memory.Keys("")];
        foreach (string key in keys.OrderDescending(StringComparer.Ordinal))
        {
            if (await _memory.ReadAsync(key, Token) is { } stored && _published.GetValueOrDefault(key) != stored.ETag)
            {
                await _source.PutObjectAsync(_bucket, key, stored.Content, Token);
                _published[key] = stored.ETag;
            }
        }

        foreach (string key in _published.Keys.Except(keys).ToArray())
        {
            await _source.DeleteObjectAsync(_bucket, key, Token);
            _published.Remove(key);
        }
    }

    /// <param name="start">The time of the run.</param>
    /// <param name="failures">The expected number of failures, or null for any but zero.</param>
    private async Task<BackupRun> BackUpAsync(DateTimeOffset start, long? failures)
    {
        using S3Client proxy = new(Connect(old.Proxy));
        using AdminClient admin = new(Connect(old.Server.Address));
        BackupProgress progress = new(_ => { });
        BackupRun run = await new BucketBackup(new RemoteBucket(proxy, admin, _bucket, progress.Tell), Archive, "test", start, progress)
            .RunAsync(mustList: false, Token);
        Assert.Equal(failures ?? Math.Max(1, progress.FailureCount), progress.FailureCount);
        return run;
    }

    /// <returns>The number of failures.</returns>
    private async Task<long> RestoreAsync(DateTimeOffset? time, bool isInPlace = false)
    {
        using AdminClient admin = new(Connect(isInPlace ? old.Server.Address : server.Address));
        BackupProgress progress = new(_ => { });
        RestoreOptions options = new() { Time = time, IsApplied = true, MayRemove = true };
        await new BucketRestore(Archive, new RemoteBucket(isInPlace ? _source : _target, admin, _bucket, progress.Tell), options, progress)
            .RunAsync((await Archive.FindNewestRunAsync(Token))!, Token);
        return progress.FailureCount;
    }

    private async Task<MigrationReport> MigrateAsync()
    {
        MigrationOptions options = new() { Buckets = [_bucket], RetryDelay = TimeSpan.Zero };
        using S3Source source = new(Connect(old.Proxy), options);
        return await Migrator.RunAsync(source, Connect(server.Address), options, this, Token);
    }

    private async Task<int> CountRowsAsync() => await CountRowsAsync(await DownloadAsync(_target));

    private async Task<MemoryBucket> DownloadAsync(S3Client client)
    {
        MemoryBucket copy = new(TimeProvider.System);
        await foreach (S3ListedObject listed in new S3Location(client, _bucket, "").ListAsync(Token))
        {
            using S3Object found = await client.GetObjectAsync(_bucket, listed.Key, range: null, Token);
            byte[] content = new byte[listed.Size];
            await found.Content.ReadExactlyAsync(content, Token);
            await copy.PutAsync(listed.Key, content, PutCondition.None, Token);
        }

        return copy;
    }

    private static async Task<int> CountRowsAsync(MemoryBucket copy)
    {
        await using TableService restored = new(PartsOf(copy));
        QueryPage page = await restored.Queries.QueryAsync(new("SELECT * FROM t", TableAccess.Full) { Limit = 1000 }, Token);
        Assert.Distinct(page.Rows.Select(row => (string)JsonNode.Parse(row.Span)!["id"]!));
        return page.Rows.Count;
    }
}
