using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Cli.Backup;
using Xunit;

namespace Cairn.UnitTests.Cli.Backup;

/// <summary>What a backup knows of the times between its runs, and what a restore does to a bucket that exists.</summary>
public sealed class BackupHistoryTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Each_second_between_two_runs_is_restored(bool isVersioned)
    {
        BackupBench bench = new(isVersioned);
        MemoryBucket bucket = bench.Bucket;
        Array.ForEach(["a", "b", "c"], key => bucket.Write(key, "old"));
        await bench.RunAsync();
        List<(DateTimeOffset Time, string[] Objects)> states = [];
        foreach ((string key, string? content) in new (string, string?)[] { ("a", null), ("b", "new"), ("c", null), ("c", "back") })
        {
            bucket.Write(key, content);
            states.Add((bucket.Now, bucket.Describe(withVersions: false)));
        }

        await bench.RunAsync();
        foreach ((DateTimeOffset time, string[] objects) in states)
        {
            Assert.Equal(objects, await bench.ReadAtAsync(time, withVersions: false));
        }
    }

    [Fact]
    public async Task A_deleted_object_stays_deleted_when_a_successor_comes_and_goes_between_two_runs()
    {
        BackupBench bench = new(isVersioned: false);
        bench.Bucket.Write("a", "old");
        await bench.RunAsync();
        bench.Bucket.Write("a", content: null);
        BackupRun listed = await bench.RunAsync(mustList: true);
        bench.Bucket.Write("a", "brief");
        bench.Bucket.Write("a", content: null);
        await bench.RunAsync();
        Assert.Empty(await bench.ReadAtAsync(listed.Time));
    }

    [Fact]
    public async Task A_version_from_a_clock_that_was_ahead_does_not_hide_its_successor()
    {
        BackupBench bench = new(isVersioned: true);
        bench.Bucket.Step = TimeSpan.FromDays(365);
        bench.Bucket.Write("a", "ahead");
        bench.Bucket.Step = TimeSpan.FromDays(-364);
        bench.Bucket.Write("a", "current");
        bench.Bucket.Step = TimeSpan.FromSeconds(1);
        await bench.RunAsync();
        Assert.Equal(bench.Bucket.Describe(withVersions: false), await bench.ReadAtAsync(null, withVersions: false));
    }

    [Fact]
    public async Task Change_to_a_version_from_another_store_is_saved()
    {
        BackupBench bench = new(isVersioned: true);
        bench.Bucket.Replicate("a", "migrated", Guid.Parse("11111111-2222-4333-8444-555555555551"));
        await bench.RunAsync();
        bench.Bucket.Amend(new Random(1), isPurged: false);
        await bench.RunAsync();
        Assert.Equal(bench.Bucket.Describe(withVersions: true), await bench.ReadAtAsync(null));
    }

    [Fact]
    public async Task Changes_during_a_run_are_saved_with_their_own_times()
    {
        BackupBench bench = new(isVersioned: false);
        bench.Bucket.Write("a", "old");
        await bench.RunAsync();
        bench.Bucket.Write("a", "listed");
        bench.Bucket.BeforeRead = () => bench.Bucket.Write("a", "read");
        await bench.RunAsync();
        Assert.Equal(["a=read"], await bench.ReadAtAsync(null));

        bench.Bucket.Amend(new Random(1), isPurged: false);
        bench.Bucket.BeforeRead = () => bench.Bucket.Write("a", content: null);
        BackupRun run = await bench.RunAsync();
        Assert.Empty(await bench.ReadAtAsync(null));
        await bench.RunAsync();
        Assert.Single(await bench.ReadAtAsync(run.Time));
    }

    [Fact]
    public async Task Versions_with_the_same_date_keep_their_order()
    {
        BackupBench bench = new(isVersioned: true);
        MemoryBucket bucket = bench.Bucket;
        bucket.Write("a", "first");
        bucket.Step = TimeSpan.Zero;
        bucket.Write("a", "second");
        bucket.Step = TimeSpan.FromSeconds(1);
        BackupRun run = await bench.RunAsync();
        bucket.Amend(new Random(0), isPurged: false);
        Assert.StartsWith("a=second+", bucket.Describe(withVersions: false)[0], StringComparison.Ordinal);
        await bench.RunAsync();
        bucket.Write("a", "third");
        await bench.RunAsync();
        Assert.Equal(["a=second"], await bench.ReadAtAsync(run.Time, withVersions: false));
    }

    [Fact]
    public async Task Tags_that_could_not_be_read_are_saved_later_although_the_key_has_changed_again()
    {
        BackupBench bench = new(isVersioned: true);
        MemoryBucket bucket = bench.Bucket;
        bucket.Write("a", "first");
        await bench.RunAsync();
        bucket.Amend(new Random(0), isPurged: false);
        bucket.Unreadable.Add("a");
        await bench.RunAsync();
        bucket.Unreadable.Clear();
        bucket.Write("a", "second");
        await bench.RunAsync();
        Assert.Equal(bucket.Describe(withVersions: true), await bench.ReadAtAsync(null, withVersions: true));
    }

    [Fact]
    public async Task An_unreadable_object_fails_run_and_restore_until_it_can_be_read()
    {
        BackupBench bench = new(isVersioned: false);
        bench.Bucket.Write("a", "old");
        await bench.RunAsync();
        bench.Bucket.Write("a", "new");
        bench.Bucket.Unreadable.Add("a");
        await bench.RunAsync();
        await bench.RunAsync();
        Assert.Equal(1, bench.Progress.FailureCount);
        Assert.Empty(await bench.ReadAtAsync(null));
        Assert.Equal(1, bench.Progress.FailureCount);

        bench.Bucket.Unreadable.Clear();
        Assert.Empty((await bench.RunAsync()).Unread);
        Assert.Equal(["a=new"], await bench.ReadAtAsync(null));
    }

    [Fact]
    public async Task A_restore_in_place_changes_only_its_folder_and_only_when_asked()
    {
        BackupBench bench = new(isVersioned: false);
        MemoryBucket bucket = bench.Bucket;
        Array.ForEach(["in/a", "in/b", "inside"], key => bucket.Write(key, "old"));
        await bench.RunAsync();
        Array.ForEach(["in/a", "in/c", "inside"], key => bucket.Write(key, "new"));
        RestoreOptions options = new() { Prefix = "in/", NewPrefix = "in/" };

        await bench.RestoreAsync(options with { MayRemove = true }, bucket);
        Assert.Equal(["in/a=new", "in/b=old", "in/c=new", "inside=new"], bucket.Describe(withVersions: true));
        await bench.RestoreAsync(options with { IsApplied = true }, bucket);
        Assert.Equal(1, bench.Progress.VersionCount);
        Assert.Equal(["in/a=old", "in/b=old", "in/c=new", "inside=new"], bucket.Describe(withVersions: true));
        await bench.RestoreAsync(options with { IsApplied = true, MayRemove = true }, bucket);
        await Assert.ThrowsAsync<BackupException>(
            () => bench.RestoreAsync(options with { Prefix = "typo/", IsApplied = true, MayRemove = true }, bucket));
        Assert.Equal(["in/a=old", "in/b=old", "inside=new"], bucket.Describe(withVersions: true));
    }

    [Fact]
    public async Task Pruning_frees_the_space_and_times_outside_the_backup_are_refused()
    {
        BackupBench bench = new(isVersioned: false);
        bench.Bucket.Write("large", new string('x', 20_000));
        bench.Bucket.Write("small", "stays");
        BackupRun first = await bench.RunAsync();
        bench.Bucket.Write("large", content: null);
        BackupRun last = await bench.RunAsync();
        await Assert.ThrowsAsync<BackupException>(() => bench.ReadAtAsync(first.Time - TimeSpan.FromSeconds(1)));
        await Assert.ThrowsAsync<BackupException>(() => bench.ReadAtAsync(last.Time + TimeSpan.FromSeconds(1)));

        await bench.PruneAsync(DateTimeOffset.MaxValue);
        await Assert.ThrowsAsync<BackupException>(() => bench.ReadAtAsync(first.Time));
        Assert.Equal(["small=stays"], await bench.ReadAtAsync(last.Time));
        Assert.InRange(bench.Files.Content.Values.Sum(file => file.Length), 1, 4000);
    }

    [Fact]
    public async Task Many_small_objects_share_packs_and_a_change_writes_only_itself()
    {
        BackupBench bench = new(isVersioned: false);
        for (int key = 0; key < 1500; key++)
        {
            bench.Bucket.Write($"{key}", "x");
        }

        await new BucketBackup(bench.Bucket, bench.Archive, "test", bench.Bucket.Tick(), new(_ => { })).RunAsync(mustList: false, Token);
        Assert.Equal(5, bench.Files.Content.Count);
        bench.Bucket.Write("777", "y");
        Assert.Equal([1500, 1], (await bench.RunAsync()).Layers.Select(layer => layer.KeyCount));
        Assert.Equal(bench.Bucket.Describe(withVersions: true), await bench.ReadAtAsync(null));
    }
}
