using System.Runtime.CompilerServices;
using Cairn.Backup;
using Cairn.Backup.Files;
using Cairn.Backup.Format;
using Cairn.Backup.Runs;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Cluster.Transport;
using Cairn.FunctionalTests.Sessions;
using Cairn.Objects;
using Cairn.Objects.Backups;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Cairn.StoreBackup;
using Cairn.StoreBackup.Format;
using Cairn.StoreBackup.Restoring;
using Cairn.StoreBackup.Saving;
using Cairn.StoreBackup.Schedule;
using Cairn.TestSupport.Simulation;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cairn.FunctionalTests.Recovery;

/// <summary>Faults and guards of whole-store backups. DisasterRecoveryTests covers clusters, identities, locks and tables.</summary>
public sealed class StoreBackupTests : IAsyncLifetime
{
    private const int LargeBytes = (2 * ExactCopies.BlockBytes) + 1;

    private readonly string _root = Directory.CreateTempSubdirectory("cairn-recovery-").FullName;
    private readonly WatchedFiles _files;
    private readonly BucketArchive _archive;
    private SmallStore _old = null!;
    private SmallStore _new = null!;

    public StoreBackupTests()
    {
        _files = new WatchedFiles(new FolderFiles($"{_root}/backup"));
        _archive = new BucketArchive(_files, new BackupKey(new byte[32]), BucketArchive.WholeStore);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _old = await SmallStore.StartAsync($"{_root}/old");
        _new = await SmallStore.StartAsync($"{_root}/new");
        await _old.PutAsync("abc", "small");
    }

    public async ValueTask DisposeAsync()
    {
        await _old.DisposeAsync();
        await _new.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task Unparsable_bucket_is_reported_and_keeps_what_earlier_runs_saved()
    {
        await _old.BackUpAsync(_archive);
        await _old.PutAsync("other", "key");
        List<string> expected = await _old.DescribeAsync();
        await _old.Client.DeleteObjectAsync("abc", "small", Token);
        await _old.Parts.Store.DeleteBucketAsync("abc", Token);

        // This call stores the record before it parses it.
        await Assert.ThrowsAnyAsync<IOException>(
            () => _old.Parts.Store.Exact.EnsureBucketAsync("abc", _old.Parts.Now.AddDays(-1), [99], Token));

        Assert.Equal(1, (await _old.BackUpAsync(_archive)).FailureCount);
        Assert.Equal(["abc", "other"], (await _old.Client.ListBucketsAsync(Token)).Select(bucket => bucket.Name));
        await _new.RestoreAsync(_archive, isPartial: true);
        Assert.Equal(expected, await _new.DescribeAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Each_restore_point_has_exactly_the_state_of_its_run(bool isEarlier)
    {
        await _old.PutAsync("abc", "empty", 0);
        await _old.PutAsync("abc", "tagged", LargeBytes);
        await _old.PutAsync("abc-gone", "key");
        await _old.PutAsync("versions", "\uffe0");
        await _old.Parts.Store.UpdateBucketAsync("versions", bucket => bucket with { Versioning = BucketVersioning.Enabled }, Token);
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => _old.PutAsync("versions", "\U0001F600")));
        await _old.BackUpAsync(_archive);
        (DateTimeOffset then, List<string> before) = (DateTimeOffset.UtcNow, await _old.DescribeAsync());

        await _old.PutAsync("abc", "small");
        await _old.Parts.Store.SetTagsAsync("abc", "tagged", null, [new("a", "b")], Token);
        await _old.Client.DeleteObjectAsync("abc", "empty", Token);
        await _old.Client.DeleteObjectAsync("abc-gone", "key", Token);
        await _old.Client.DeleteBucketAsync("abc-gone", Token);
        Assert.Equal(1, (await _old.BackUpAsync(_archive)).VersionCount);
        await new BackupPruning(_archive, _old.Parts.CreateProgress())
            .RunAsync((await _archive.FindNewestRunAsync(Token))!, isEarlier ? then : DateTimeOffset.MaxValue, Token);

        SavedStore latest = await SavedStore.OpenAsync(_archive, time: null, Token);
        Assert.False(await latest.ListAsync(CatalogKeys.ObjectsOf("abc-gone"), Token).AnyAsync(Token));
        await RefusesAsync("earliest restore point", _new.RestoreAsync(_archive, isEarlier ? then.AddDays(-1) : then));
        await _new.RestoreAsync(_archive, isEarlier ? then : null);
        Assert.Equal(isEarlier ? before : await _old.DescribeAsync(), await _new.DescribeAsync());
        await RefusesAsync("different --restore-at", _new.RestoreAsync(_archive, isEarlier ? null : then));
    }

    [Fact]
    public async Task A_restored_store_can_be_rolled_back_like_the_saved_one()
    {
        await _old.BackUpAsync(_archive);
        await _new.RestoreAsync(_archive);
        Assert.Equal(Math.Max(ProtocolRange.WithRecovery, _old.Parts.Store.Layout.LeastVersion), _new.Parts.Store.Layout.LeastVersion);
    }

    [Fact]
    public async Task A_birth_that_no_node_would_follow_is_not_restored()
    {
        ExactCopies exact = _old.Parts.Store.Exact;
        BucketId bucket = Assert.Single(await exact.ListBucketsAsync(Token)).Id;
        ExactVersion saved = (await exact.ListAsync(bucket, "", Token).SingleAsync(Token)).Versions[0];
        ExactVersion absurd = new(saved.Id, Ballot.At(DateTimeOffset.MaxValue.AddYears(-1)), saved.EncodeRecord());

        DataUnavailableException refused = await Assert.ThrowsAsync<DataUnavailableException>(
            () => exact.EnsureVersionAsync(bucket, "absurd", absurd, _ => Task.FromResult(new byte[10]), Token));
        Assert.Contains("future", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restore_points_get_true_names_and_are_pruned_after_a_clock_that_was_ahead()
    {
        RecoveryNode wrong = _old.Parts with { Environment = _old.Parts.Environment with { Time = new NextMonth() } };
        BackupProgress progress = wrong.CreateProgress();
        await new StoreCapture(wrong, new CatalogUpdate(wrong, _archive, BackupRun.None, progress), progress).RunAsync(Token);
        await _old.PutAsync("abc", "second");
        await _old.BackUpAsync(_archive);
        (DateTimeOffset then, List<string> before) = (DateTimeOffset.UtcNow, await _old.DescribeAsync());
        await _old.PutAsync("abc", "second");
        await _old.BackUpAsync(_archive);
        Assert.Equal(1, await (await SavedStore.OpenAsync(_archive, then.AddYears(1), Token))
            .ListAsync(CatalogKeys.ObjectsOf("abc"), Token).CountAsync(Token));

        await new BackupPruning(_archive, progress) { Now = DateTimeOffset.UtcNow }
            .RunAsync((await _archive.FindNewestRunAsync(Token))!, then, Token);

        Assert.Equal(2, await RestorePoint.ListAsync(_archive, (await _archive.FindNewestRunAsync(Token))!, Token).CountAsync(Token));
        await _new.RestoreAsync(_archive, then);
        Assert.Equal(before, await _new.DescribeAsync());
    }

    [Fact]
    public async Task Roles_are_restored()
    {
        using AdminClient before = new(_old.Options), after = new(_new.Options);
        await before.PutRoleAsync(
            new() { Name = "ci", Trust = TestPolicies.Of(TestPolicies.TrustsEverybody), Policies = ["readonly"] },
            Token);
        await _old.BackUpAsync(_archive);
        await _new.RestoreAsync(_archive);
        Assert.Equal(["readonly"], Assert.Single(await after.ListRolesAsync(Token)).Policies);
    }

    [Fact]
    public async Task The_checkpoint_of_a_killed_run_changes_no_restore_point_and_is_not_saved_again()
    {
        await _old.BackUpAsync(_archive);
        List<string> before = await _old.DescribeAsync();
        await _old.PutAsync("abc", "small");
        await _old.PutAsync("later", "key");
        _files.BeforeAccess = name => KillIf(name.StartsWith(_archive.RunFolder + BucketArchive.FormatNumber(3), StringComparison.Ordinal));
        await Assert.ThrowsAsync<TimeoutException>(() => _old.BackUpAsync(_archive, checkpointBytes: 1));
        _files.BeforeAccess = _ => { };

        await _new.RestoreAsync(_archive);
        Assert.Equal(before, await _new.DescribeAsync());
        Assert.Equal(1, (await _old.BackUpAsync(_archive)).VersionCount);
    }

    [Fact]
    public async Task Pruning_up_to_a_killed_run_leaves_the_restore_point_before_it_complete()
    {
        await _old.BackUpAsync(_archive);
        List<string> before = await _old.DescribeAsync();
        await _old.PutAsync("abc", "small");
        _files.BeforeAccess = name => KillIf(name.StartsWith(_archive.RunFolder + BucketArchive.FormatNumber(3), StringComparison.Ordinal));
        await Assert.ThrowsAsync<TimeoutException>(() => _old.BackUpAsync(_archive, checkpointBytes: 1));
        _files.BeforeAccess = _ => { };
        DateTimeOffset killed = DateTimeOffset.UtcNow;
        await _old.BackUpAsync(_archive);

        await new BackupPruning(_archive, _old.Parts.CreateProgress()).RunAsync((await _archive.FindNewestRunAsync(Token))!, killed, Token);

        await _new.RestoreAsync(_archive, killed);
        Assert.Equal(before, await _new.DescribeAsync());
    }

    [Fact]
    public async Task A_restore_that_is_killed_at_any_read_continues_and_is_never_applied_twice()
    {
        await _old.PutAsync("abc", "large", LargeBytes);
        await _old.Client.EncryptBucketAsync("abc", Token);
        await _old.BackUpAsync(_archive);
        int kills = 0;
        for (int left = 0; ; left = ++kills)
        {
            _files.BeforeAccess = _ => KillIf(Interlocked.Decrement(ref left) < 0);
            if (await Record.ExceptionAsync(() => _new.RestoreAsync(_archive)) is not { } failure)
            {
                break;
            }

            Assert.IsType<TimeoutException>(failure);
            if (await _new.Client.HasBucketAsync("abc", Token))
            {
                await RefusesAsync("has not finished", RestoreGuard.TryCheckAsync(_new.Parts.Store.Documents, Token));
            }
        }

        Assert.InRange(kills, 10, 100);
        Assert.Equal(await _old.DescribeAsync(), await _new.DescribeAsync());
        Assert.True(await _new.Client.HasBucketSettingAsync("abc", "encryption", Token));
        await _new.Client.DeleteObjectAsync("abc", "small", Token);
        await _new.RestoreAsync(_archive);
        Assert.Null(await _new.Client.DescribeObjectAsync("abc", "small", Token));
    }

    [Fact]
    public async Task Damage_stops_pruning_and_a_restore_finishes_only_if_it_may_be_partial()
    {
        await _old.Client.EncryptBucketAsync("abc", Token);
        List<string> intact = await _old.DescribeAsync();
        await _old.PutAsync("abc", "large", LargeBytes);
        await _old.BackUpAsync(_archive);
        DamageLargestFile($"{_root}/backup");

        BackupStatus status = await _old.RunScheduleAsync(_archive);
        Assert.StartsWith("1 of the items failed", status.Verification!.Error, StringComparison.Ordinal);
        Assert.Contains("is damaged", status.SampleRestore!.Error, StringComparison.Ordinal);
        Assert.Null(status.Pruning);

        await RefusesAsync("damaged or missing in the backup (1 in all)", _new.RestoreAsync(_archive));
        Assert.False(await _new.Client.HasBucketSettingAsync("abc", "encryption", Token));
        await _new.RestoreAsync(_archive, isPartial: true);
        Assert.Equal(intact, await _new.DescribeAsync());
    }

    [Fact]
    public async Task A_version_that_was_saved_with_wrong_bytes_is_reported_and_costs_only_itself()
    {
        List<string> intact = await _old.DescribeAsync();
        (await _old.Parts.Store.PutAsync(new() { Bucket = "abc", Key = "wrong" }, new WrongBody(), Token)).Demand();
        await _old.BackUpAsync(_archive);
        await RefusesAsync("damaged or missing in the backup (1 in all)", _new.RestoreAsync(_archive));
        await _new.RestoreAsync(_archive, isPartial: true);
        Assert.Equal(intact, await _new.DescribeAsync());
    }

    [Fact]
    public async Task A_version_that_the_store_cannot_read_makes_the_restore_point_incomplete()
    {
        await _old.PutAsync("abc", "large", LargeBytes);
        DamageLargestFile($"{_old.Folder}/drive/shards");
        Assert.Equal(1, (await _old.BackUpAsync(_archive)).FailureCount);
        await RefusesAsync("could not be saved (1 in all)", _new.RestoreAsync(_archive));
    }

    [Fact]
    public async Task Another_store_neither_changes_the_backup_nor_is_overwritten_by_it()
    {
        BackupStatus status = await _old.RunScheduleAsync(_archive);
        Assert.All([status.Run, status.Verification, status.SampleRestore, status.Pruning], task => Assert.NotNull(task?.LastSuccess));
        long[] runs = await _archive.ListRunsAsync(Token);

        Assert.Contains("belongs to another store", (await _new.RunScheduleAsync(_archive)).Run!.Error, StringComparison.Ordinal);
        Assert.Equal(runs, await _archive.ListRunsAsync(Token));
        await _new.PutAsync("own", "key");
        await RefusesAsync("not empty", _new.RestoreAsync(_archive));

        BucketArchive unmounted = new(new FolderFiles($"{_root}/empty"), _archive.Key, BucketArchive.WholeStore);
        await RefusesAsync("mounted", TargetCheck.ReadOwnRunAsync(_old.Parts, unmounted, status, Token));
        BucketArchive inside = new(new S3Files(_old.Client, new Uri(_old.Address, "abc/x"), _ => { }), _archive.Key, _archive.Bucket);
        await RefusesAsync("this store itself", TargetCheck.ReadOwnRunAsync(_old.Parts, inside, status with { RunNumber = 0 }, Token));
    }

    [Fact]
    public async Task A_restored_store_continues_the_backup_without_copying_again_unless_the_original_is_alive()
    {
        await _old.Client.EncryptBucketAsync("abc", Token);
        await _old.PutAsync("abc", "encrypted");
        await _old.BackUpAsync(_archive);
        await _new.RestoreAsync(_archive);
        BackupStatus status = await _new.RunScheduleAsync(_archive);
        Assert.Equal((null, 0), (status.Run!.Error, status.Run.VersionCount));
        Assert.Equal((null, 2), (status.SampleRestore!.Error, status.SampleRestore.VersionCount));

        await _old.BackUpAsync(_archive);
        await RefusesAsync("belongs to another store", TargetCheck.ReadOwnRunAsync(_new.Parts, _archive, status, Token));
    }

    /// <summary>The sample is a released format and is never written again. Its store had another root password.</summary>
    [Fact]
    public async Task The_sample_of_format_1_is_restored()
    {
        await _new.RestoreAsync(new BucketArchive(new FolderFiles(FindSample()), _archive.Key, _archive.Bucket));
        using S3Client alice = new(new S3ClientOptions
        {
            Endpoint = _new.Address,
            AccessKey = "alice",
            SecretKey = "6exAOWtBd093mz21aAFuYLQMwzXtIsy69XpMerUr",
        });
        using S3Object read = await alice.GetObjectAsync("photos", "a", range: null, Token);
        using StreamReader text = new(read.Content);
        Assert.Equal("hello", await text.ReadToEndAsync(Token));
        Assert.Equal("01a2bd72578a0000d845b5408386de71", read.GetHeaders()["x-amz-version-id"]);
    }

    [Fact]
    public async Task A_released_backup_gets_its_copies_with_the_next_run()
    {
        await CopySampleAsync();
        await _new.RestoreAsync(_archive);
        await _new.BackUpAsync(_archive);

        // The packs of the released runs that hold the catalog and the records now have copies.
        string[] copies = Directory.GetFiles($"{_root}/backup/packs/_store", "*.copy");
        Assert.Contains(copies, copy => BucketArchive.FindNumber(copy) == 1);
        Array.ForEach(copies, copy => File.Delete(Path.ChangeExtension(copy, null)));
        BackupProgress progress = new(_ => { });
        await BackupCheck.RunAsync(_archive, (await _archive.FindNewestRunAsync(Token))!, progress, Token);
        Assert.Equal(0, progress.FailureCount);
        Assert.NotEqual(0, progress.DamagedCopyCount);
    }

    [Fact]
    public async Task A_bucket_record_without_a_copy_costs_only_its_bucket()
    {
        await CopySampleAsync();
        SavedStore saved = await SavedStore.OpenAsync(_archive, time: null, Token);
        BlockAddress record = (await saved.ListAsync(CatalogKeys.Buckets + "photos", Token).SingleAsync(Token)).Entry.Blocks[0];
        string pack = $"{_root}/backup/{_archive.PackFolder}{record.Pack}";
        byte[] bytes = await File.ReadAllBytesAsync(pack, Token);
        bytes[record.Offset] ^= 1;
        await File.WriteAllBytesAsync(pack, bytes, Token);

        List<string> report = [];
        await BackupCheck.RunAsync(_archive, saved.Run, new(report.Add), Token);
        Assert.EndsWith("all of its objects cannot be restored without it.", Assert.Single(report), StringComparison.Ordinal);
        await RefusesAsync("damaged or missing in the backup (2 in all)", _new.RestoreAsync(_archive));
        await _new.RestoreAsync(_archive, isPartial: true);
        Assert.Empty(await _new.DescribeAsync());
        using AdminClient admin = new(_new.Options);
        Assert.Contains(await admin.ListUsersAsync(Token), user => user.Name == "alice");
    }

    [Fact]
    public async Task An_unexpected_error_of_a_task_is_logged_with_its_stack_trace()
    {
        ExceptionLog log = new();
        _files.BeforeAccess = _ => KillIf(isDue: true);
        TimeSpan day = TimeSpan.FromDays(1);
        BackupWorker worker = new(_old.Parts with { Logger = log }, _archive, new("backup", _old.Parts.Now, day, day, day));
        await worker.TakeStepAsync(Token);
        Assert.Contains(nameof(WatchedFiles), Assert.Single(log.Exceptions).StackTrace, StringComparison.Ordinal);
    }

    private async Task CopySampleAsync()
    {
        string sample = FindSample();
        foreach (string path in Directory.GetFiles(sample, "*", SearchOption.AllDirectories))
        {
            await _files.PutAsync(Path.GetRelativePath(sample, path), await File.ReadAllBytesAsync(path, Token), Token);
        }
    }

    private static string FindSample([CallerFilePath] string source = "") => Path.Combine(Path.GetDirectoryName(source)!, "sample-v1");

    private static async Task RefusesAsync(string reason, Task attempt) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<BackupException>(() => attempt)).Message, StringComparison.Ordinal);

    private static void KillIf(bool isDue)
    {
        if (isDue)
        {
            throw new TimeoutException("killed");
        }
    }

    private static void DamageLargestFile(string folder)
    {
        string path = new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories).MaxBy(file => file.Length)!.FullName;
        byte[] bytes = File.ReadAllBytes(path);
        bytes[bytes.Length * 3 / 4] ^= 1;
        File.WriteAllBytes(path, bytes);
    }

    private sealed class ExceptionLog : ILogger
    {
        public List<Exception> Exceptions { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Exceptions.AddRange(exception is null ? [] : [exception]);
    }

    /// <summary>One byte, with an MD5 that belongs to other bytes.</summary>
    private sealed class WrongBody : IObjectBody
    {
        private int _left = 1;

        public long? Length => 1;

        public ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellationToken) =>
            new(Interlocked.Exchange(ref _left, 0));

        public ValueTask HashAsync(ReadOnlyMemory<byte> bytes) => ValueTask.CompletedTask;

        public ValueTask<BodyDigest> FinishAsync(CancellationToken cancellationToken) => new(new BodyDigest(new byte[16], null));
    }

    private sealed class NextMonth : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddMonths(1);
    }
}
