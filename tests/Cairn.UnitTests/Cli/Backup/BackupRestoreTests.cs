using Cairn.Backup;
using Cairn.Cli.Backup;
using Xunit;

namespace Cairn.UnitTests.Cli.Backup;

/// <summary>Cases in which a restore would look whole and be wrong.</summary>
public sealed class BackupRestoreTests
{
    [Fact]
    public async Task Bucket_that_was_made_anew_does_not_empty_the_last_state_unasked()
    {
        BackupBench bench = new(isVersioned: false);
        bench.Bucket.Write("a", "kept");
        await bench.RunAsync();
        bench.Bucket.Write("a", content: null);
        bench.Bucket.Created = bench.Bucket.Tick();

        await Assert.ThrowsAsync<BackupException>(() => bench.RunAsync());
        Assert.Equal(["a=kept"], await bench.ReadAtAsync(null));
        await bench.RunAsync(mustList: true);
        await bench.RunAsync();
        Assert.Empty(await bench.ReadAtAsync(null));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_backup_without_objects_empties_a_bucket_only_with_the_explicit_option(bool isApplied)
    {
        BackupBench bench = new(isVersioned: true);
        bench.Bucket.Write("gone", "old");
        bench.Bucket.Write("gone", content: null);
        await bench.RunAsync();
        RestoreOptions options = new() { MayRemove = true, IsApplied = isApplied };
        await bench.RestoreAsync(options, bench.Bucket);
        bench.Bucket.Write("a", "only copy");

        BackupException refusal = await Assert.ThrowsAsync<BackupException>(() => bench.RestoreAsync(options, bench.Bucket));
        Assert.Contains("--allow-empty-source", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(["a=only copy"], bench.Bucket.Describe(withVersions: false));
        await bench.RestoreAsync(options with { Guard = new(AllowsEmptySource: true) }, bench.Bucket);
        Assert.Equal(isApplied ? 0 : 1, bench.Bucket.Describe(withVersions: false).Length);
    }

    [Fact]
    public async Task Last_state_after_a_run_that_failed_behind_a_checkpoint_is_that_of_the_run_before()
    {
        BackupBench bench = new(isVersioned: false);
        string[] keys = [.. Enumerable.Range(10, 9).Select(number => $"k{number}")];
        Array.ForEach(keys, key => bench.Bucket.Write(key, "old"));
        await bench.RunAsync();
        string[] before = bench.Bucket.Describe(withVersions: true);
        Array.ForEach(keys, key => bench.Bucket.Write(key, new string('n', 100)));
        bench.Bucket.Failing = keys[^1];

        await Assert.ThrowsAsync<TimeoutException>(() => bench.RunAsync());
        Assert.True((await bench.ReadRunAsync()).IsCheckpoint);
        Assert.Equal(before, await bench.ReadAtAsync(null));
    }

    [Fact]
    public async Task Default_retention_is_set_after_the_objects()
    {
        const string Locks = "<L><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><Days>1</Days></Rule></L>";
        BackupBench bench = new(isVersioned: true);
        bench.Bucket.Settings["object-lock"] = Locks;
        await bench.RunAsync();

        Assert.DoesNotContain("Rule", RestoredSettings.ForObjects(bench.Bucket.Settings, true)["object-lock"], StringComparison.Ordinal);
        Assert.Equal(Locks, (await bench.RestoreAsync(new() { IsApplied = true })).Settings["object-lock"]);
    }

    [Fact]
    public async Task A_present_default_retention_is_never_lifted()
    {
        const string Locks = "<L><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><Days>1</Days></Rule></L>";
        BackupBench bench = new(isVersioned: true);
        bench.Bucket.Settings["object-lock"] = Locks;
        await bench.RunAsync();
        bench.Bucket.Settings["object-lock"] = Locks.Replace("1", "2", StringComparison.Ordinal);

        await bench.RestoreAsync(new() { IsApplied = true, WithSettings = true }, bench.Bucket);
        Assert.Equal([Locks], bench.Bucket.WrittenSettings);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_unreadable_object_does_not_count_as_restored(bool withVersions)
    {
        BackupBench bench = new(isVersioned: true);
        bench.Bucket.Write("a", "intact");
        bench.Bucket.Write("b", "lost");
        bench.Bucket.Write("c", "lost");
        Action removeNewest = bench.Bucket.TakeSnapshot();
        bench.Bucket.Write("c", "newest");
        await bench.RunAsync();
        removeNewest();
        bench.Bucket.LostContents.Add("lost");

        await bench.RestoreAsync(new() { IsApplied = true, WithVersions = withVersions }, bench.Bucket);
        string[] rewritten = withVersions ? [] : ["b=lost"];
        Assert.Equal(["a=intact", "b=lost", .. rewritten, "c=lost", "c=newest"], bench.Bucket.Describe(withVersions: true));
        Assert.Equal(withVersions ? 2 : 0, bench.Progress.FailureCount);
    }

    [Theory]
    [InlineData(false, -1)]
    [InlineData(true, -1)]
    [InlineData(false, 1)]
    [InlineData(true, 1)]
    public async Task A_version_counts_from_its_arrival_whatever_its_date(bool isVersioned, int years)
    {
        BackupBench bench = new(isVersioned);
        bench.Bucket.Write("a", "own");
        await bench.RunAsync();
        DateTimeOffset first = bench.Bucket.Now;
        bench.Bucket.Import("b", "migrated", years);
        await bench.RunAsync();

        Assert.Equal(["a=own"], await bench.ReadAtAsync(first, withVersions: isVersioned));
        Assert.Equal(["a=own", "b=migrated"], await bench.ReadAtAsync(bench.Bucket.Now, withVersions: isVersioned));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_store_that_goes_back_changes_no_earlier_point_in_time(bool isVersioned)
    {
        for (int seed = 0; seed < 30; seed++)
        {
            Random random = new(seed);
            BackupBench bench = new(isVersioned);
            List<(DateTimeOffset Time, string[] State, Action GoBack)> points = [];
            for (int step = 0; step < 10; step++)
            {
                if (points.Count > 0 && random.Next(3) == 0)
                {
                    points[random.Next(points.Count)].GoBack();
                }
                else
                {
                    string key = $"{random.Next(2)}";
                    bool exists = bench.Bucket.Describe(withVersions: false).Any(line => line.StartsWith(key, StringComparison.Ordinal));
                    bench.Bucket.Write(key, exists && random.Next(3) == 0 ? null : $"content {step}");
                }

                await bench.RunAsync();
                points.Add((bench.Bucket.Now, bench.Bucket.Describe(withVersions: true), bench.Bucket.TakeSnapshot()));
            }

            foreach ((DateTimeOffset time, string[] state, _) in points)
            {
                Assert.Equal(state, await bench.ReadAtAsync(time, withVersions: isVersioned));
            }
        }
    }
}
