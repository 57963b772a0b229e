using Cairn.Federation;
using Cairn.Federation.Reporting;
using Cairn.Federation.Rules;
using Cairn.Objects;
using Cairn.Objects.Backups;
using Cairn.Objects.Buckets;
using Cairn.Objects.Lifecycle;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Network;
using Cairn.TestSupport.Simulation.Sites;
using Cairn.TestSupport.Simulation.Stores;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>Sites know how complete they are, and neither a partial view, a namesake nor a backlog costs them anything.</summary>
[Trait("suite", "gate")]
public sealed class SiteCompletenessTests
{
    private const string Bucket = "bucket", Other = "other";

    private static readonly LifecycleDay Day = new(TimeSpan.FromSeconds(10));

    [Fact]
    public void Site_that_is_far_behind_is_named_at_both_ends() => Run(async (all, a, b) =>
    {
        Assert.InRange((all.World.Root.Time.GetUtcNow() - (await StatusOfAsync(b)).Complete!.Value).TotalSeconds, 0, 5);
        await SetAsync(a, Bucket, ReplicationRules.Setting, """{"bytesPerSecond": 65536}""");
        for (int number = 0; number < 8; number++)
        {
            await PutAsync(all, a, $"large{number}", 8_000_000);
        }

        await all.World.DelayAsync(TimeSpan.FromMinutes(15.5));
        Assert.InRange((await StatusOfAsync(a)).QueuedBytes, 8_000_000, 16_000_000);
        Assert.Contains(await ProblemsOfAsync(a), problem => problem.Contains("minutes behind this site", StringComparison.Ordinal));
        Assert.Contains(await ProblemsOfAsync(b), problem => problem.Contains("may lack the changes", StringComparison.Ordinal));
        await all.SettleAsync();
        Assert.Empty((await ProblemsOfAsync(a)).Concat(await ProblemsOfAsync(b)));
    });

    [Fact]
    public void Wider_rules_bring_what_a_filter_kept_back() => Run(async (all, a, b) =>
    {
        await SetAsync(a, Bucket, ReplicationRules.Setting, """{"filter": {"prefix": "data/"}}""");
        await PutAsync(all, a, "kept back");
        await all.SettleAsync();
        Assert.Null(await SimFederation.ReadAsync(b, Bucket, "kept back"));
        await SetAsync(a, Bucket, ReplicationRules.Setting, null);
        await AwaitAsync(all, b, "kept back");
    });

    [Fact]
    public void Lifecycle_waits_for_an_absent_site_until_it_is_excused() => Run(async (all, a, b) =>
    {
        await PutAsync(all, a, "old");
        await all.SettleAsync();
        b.Kill(losesPower: true);
        await SetAsync(a, Bucket, "lifecycle", "expire");
        await all.World.DelayAsync(Day.Length * 5.9);
        Assert.NotNull(await SimFederation.ReadAsync(a, Bucket, "old"));
        await all.AwaitAsync(
            async () => (await ProblemsOfAsync(a)).Any(problem => problem.Contains("kept 100 bytes", StringComparison.Ordinal)),
            () => "The status does not say what waits.");

        Assert.True(await a.AskAsync((_, site) => site.ExcuseAsync(b.Name, default)));
        await all.AwaitAsync(async () => await SimFederation.ReadAsync(a, Bucket, "old") is null, () => "It never expires.");
        await all.StartAsync();
        Assert.Empty((await SimFederation.StatusOfAsync(a)).Notes);
    });

    [Theory]
    [InlineData(24, 0)]
    [InlineData(-24, 0)]
    [InlineData(0, 24)]
    [InlineData(0, -24)]
    public void Excuse_lasts_until_the_site_is_back_whatever_the_clocks_say(int ownHours, int otherHours) => Run(async (all, a, b) =>
    {
        b.Kill(losesPower: true);
        a.Skew = TimeSpan.FromHours(ownHours);
        b.Skew = TimeSpan.FromHours(otherHours);
        Assert.True(await a.AskAsync((_, site) => site.ExcuseAsync(b.Name, default)));
        await all.World.DelayAsync(TimeSpan.FromSeconds(5));
        a.Skew = TimeSpan.Zero;
        Assert.True(await IsExcusedAsync());
        await b.StartAsync();
        await all.AwaitAsync(async () => !await IsExcusedAsync(), () => "The excuse never ends.");

        // Neither the next outage nor a restart renews it, but the operator can.
        await all.World.DelayAsync(TimeSpan.FromSeconds(5));
        b.Kill(losesPower: true);
        a.Kill(losesPower: true);
        await a.StartAsync();
        await all.World.DelayAsync(TimeSpan.FromSeconds(5));
        Assert.False(await IsExcusedAsync());
        Assert.True(await a.AskAsync((_, site) => site.ExcuseAsync(b.Name, default)));
        Assert.True(await IsExcusedAsync());

        async Task<bool> IsExcusedAsync() =>
            (await SimFederation.StatusOfAsync(a)).Notes.Any(note => note.Contains("is excused", StringComparison.Ordinal));
    });

    [Theory]
    [InlineData(24)]
    [InlineData(-24)]
    public void Site_that_dies_while_it_leaves_refuses_writes_for_a_while_whatever_its_clock_says(int hours) => Run(async (all, a, b) =>
    {
        b.Kill(losesPower: true);
        a.Skew = TimeSpan.FromHours(hours);
        Task leaving = a.AskAsync((_, site) =>
            Record.ExceptionAsync(() => site.LeaveAsync(TimeSpan.FromSeconds(30), CancellationToken.None).AsTask()));
        await all.World.DelayAsync(TimeSpan.FromSeconds(5));
        a.Skew = TimeSpan.Zero;
        Assert.Equal(ObjectError.SiteQuorumLost, await TryPutAsync());
        a.Kill(losesPower: true);
        await Assert.ThrowsAsync<ProcessKilledException>(() => leaving);
        await a.StartAsync();
        await all.AwaitAsync(async () => await TryPutAsync() == ObjectError.None, () => "It never takes writes again.");

        await a.StopAsync();
        await a.StartAsync();
        Assert.Equal(ObjectError.None, await TryPutAsync());

        async Task<ObjectError> TryPutAsync() =>
            (await all.PutAsync(a, new PutRequest { Bucket = Bucket, Key = "k" }, all.Contents.Create(8))).Error;
    });

    [Fact]
    public void Both_sites_derive_one_marker_that_counts_from_its_midnight() => Run(async (all, a, b) =>
    {
        await a.CallAsync(store => store.UpdateBucketAsync(Bucket, plain => plain with { Versioning = BucketVersioning.Enabled }, default));
        await PutAsync(all, a, "old");
        await SetAsync(a, Bucket, "lifecycle", "expire");
        await all.World.DelayAsync(Day.Length * 4);
        await all.SettleAsync();
        IReadOnlyList<ObjectDescription> versions = await b.CallAsync(store => SimFederation.ListAsync(store, Bucket));
        Assert.Equal([true, false], versions.Select(version => version.IsDeleteMarker));
        Assert.Equal(Day.EndOf(versions[1].LastModified, 1), versions[0].LastModified);
    });

    [Fact]
    public void Winner_of_a_conflict_expires_no_earlier_than_the_write_that_it_hides() => Run(async (all, a, b) =>
    {
        await SetAsync(a, Bucket, ReplicationRules.Setting, """{"strategy": "first-write-wins"}""");
        await SetAsync(a, Bucket, "lifecycle", "expire");
        await all.SettleAsync();
        all.CutAll();
        await PutAsync(all, a, "k");
        await all.World.DelayAsync(Day.Length * 5);
        await PutAsync(all, b, "k");
        DateTimeOffset due = Day.EndOf(all.World.Root.Time.GetUtcNow(), 1)!.Value;
        all.Network.Faults.Clear();
        await all.AwaitAsync(async () => await SimFederation.ReadAsync(b, Bucket, "k") is null, () => "It never expires.");
        Assert.True(all.World.Root.Time.GetUtcNow() >= due);
    });

    [Fact]
    public void Site_does_not_leave_a_bucket_that_has_the_name_of_the_other_ones_tables_bucket() => Run(async (all, a, b) =>
    {
        await b.StopAsync();
        b.Options = b.Options with { LocalBuckets = [Other] };
        await all.StartAsync();
        Assert.Contains(await ProblemsOfAsync(a), problem => problem.Contains("bucket other is not replicated", StringComparison.Ordinal));
        Assert.IsType<IOException>(
            await a.AskAsync((_, site) =>
                Record.ExceptionAsync(() => site.LeaveAsync(TimeSpan.FromSeconds(30), CancellationToken.None).AsTask())));
    });

    [Fact]
    public void Site_seeded_from_a_backup_fetches_only_the_difference_and_revives_nothing() => Run(async (all, a, b) =>
    {
        Dictionary<string, byte[]> bodies = new()
        {
            ["deleted"] = (await PutAsync(all, a, "deleted")).Bytes, ["kept"] = (await PutAsync(all, a, "kept", 500_000)).Bytes,
        };
        BucketDescription bucket = (await a.CallAsync(store => store.GetBucketAsync(Bucket, default))).Demand();
        byte[] record = (await a.CallAsync(async store => await store.Exact.ReadBucketAsync(bucket, default)))!;
        var saved = await a.CallAsync(store => store.Exact.ListAsync(bucket.Id, "", default).ToListAsync());
        await a.CallAsync(store => store.DeleteAsync(Bucket, "deleted", null, null, default));
        await all.World.DelayAsync(TimeSpan.FromSeconds(30));
        Assert.Empty((await a.CallAsync(store => store.Replicas.ListRemovalsAsync(WalkCursor.Start, 1, default))).Removals);

        b.Kill(losesPower: true);
        b.Restore([]);
        b.Prepare = async store =>
        {
            await store.Exact.RequireRecordsAsync(0, default);
            await store.Exact.EnsureBucketAsync(Bucket, bucket.Created, record, default);
            foreach ((string key, ExactVersion[] versions) in saved)
            {
                await store.Exact.EnsureVersionAsync(bucket.Id, key, versions[0], _ => Task.FromResult(bodies[key]), default);
            }

            await new LostPeriod(bucket.Created, all.World.Root.Time.GetUtcNow(), true).AddToRestoresAsync(store.Documents, default);
        };
        await all.StartAsync();
        Assert.Null(await SimFederation.ReadAsync(a, Bucket, "deleted"));
        Assert.Equal(await SimFederation.DescribeAsync(a), await SimFederation.DescribeAsync(b));
        Assert.Equal("deleted", Assert.Single(await SimFederation.ConflictsOfAsync(b)).Key);
        Assert.InRange((await StatusOfAsync(a)).Counts.BytesSent, 0, 10_000);
    });

    /// <param name="lagMs">How long the site outlives the arrival of its last write, which decides what the other has confirmed.</param>
    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    public void Site_whose_drives_were_rolled_back_resyncs_although_its_log_has_grown_again(int lagMs) => Run(async (all, a, b) =>
    {
        a.Kill(losesPower: false);
        IReadOnlyList<SimDisk> snapshots = a.BackUp();
        await all.StartAsync();
        await PutAsync(all, a, "lost");
        while (await SimFederation.ReadAsync(b, Bucket, "lost") is null)
        {
            await all.World.DelayAsync(TimeSpan.FromMilliseconds(1));
        }

        await all.World.DelayAsync(TimeSpan.FromMilliseconds(lagMs));
        a.Kill(losesPower: true);
        all.CutAll();
        a.Restore(snapshots);
        await a.StartAsync();
        for (int number = 0; number < 4; number++)
        {
            await PutAsync(all, a, $"new{number}");
            await all.World.DelayAsync(TimeSpan.FromSeconds(2));
        }

        all.Network.Faults.Clear();
        await all.SettleAsync();
        Assert.Equal(await SimFederation.DescribeAsync(a), await SimFederation.DescribeAsync(b));
        Assert.NotNull(await SimFederation.ReadAsync(a, Bucket, "lost"));
    });

    [Fact]
    public void Write_after_a_rollback_of_the_drives_and_the_clock_is_kept() => Run(async (all, a, b) =>
    {
        a.Kill(losesPower: false);
        IReadOnlyList<SimDisk> snapshots = a.BackUp();
        await all.StartAsync();
        await all.World.DelayAsync(TimeSpan.FromMinutes(1));
        await PutAsync(all, a, "key");
        await AwaitAsync(all, b, "key");
        a.Kill(losesPower: true);
        all.CutAll();
        a.Restore(snapshots);
        a.Skew = TimeSpan.FromSeconds(-50);
        await a.StartAsync();
        Content newer = await PutAsync(all, a, "key");

        a.Skew = TimeSpan.Zero;
        all.Network.Faults.Clear();
        await all.SettleAsync();
        Assert.Contains(await SimFederation.ConflictsOfAsync(a), entry => entry.Write.ETag == newer.ETag);
    });

    [Fact]
    public void Write_that_the_filter_excludes_does_not_travel_with_a_conflicting_one() => Run(async (all, a, b) =>
    {
        await SetAsync(a, Bucket, ReplicationRules.Setting, """{"filter": {"maxSize": 100}}""");
        await all.SettleAsync();
        all.CutAll();
        await PutAsync(all, b, "key", 10);
        await all.World.DelayAsync(TimeSpan.FromSeconds(1));
        await PutAsync(all, a, "key", 1000);
        all.Network.Faults.Clear();
        await all.World.DelayAsync(TimeSpan.FromSeconds(20));
        Assert.Equal(1000, (await SimFederation.ReadAsync(a, Bucket, "key"))?.Length);
        Assert.Equal(10, (await SimFederation.ReadAsync(b, Bucket, "key"))?.Length);
    });

    [Fact]
    public void Lock_reaches_a_copy_that_the_filter_no_longer_sends() => Run(async (all, a, b) =>
    {
        await a.CallAsync(store => store.CreateBucketAsync(new NewBucket("vault") { HasLock = true }, default));
        PutReceipt put = (await all.PutAsync(a, new PutRequest { Bucket = "vault", Key = "k" }, all.Contents.Create(8))).Demand();
        await all.SettleAsync();
        await SetAsync(a, "vault", ReplicationRules.Setting, """{"filter": {"storageClass": "GLACIER"}}""");
        await a.CallAsync(store => store.SetTagsAsync("vault", "k", put.Version, [new("secret", "yes")], default));
        await a.CallAsync(store => store.SetLegalHoldAsync("vault", "k", put.Version, true, default));
        await all.SettleAsync();
        Assert.Equal(
            ObjectError.VersionLocked, (await b.CallAsync(store => store.DeleteAsync("vault", "k", put.Version, null, default))).Error);
        Assert.Empty((await b.CallAsync(store => store.DescribeAsync("vault", "k", null, default))).Demand().Tags);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Objects_imported_at_both_sites_are_one_write_unless_they_differ(bool isEqual) => Run(async (all, a, b) =>
    {
        all.CutAll();
        PutRequest request = new() { Bucket = Bucket, Key = "k", Origin = new(Guid.Empty, DateTimeOffset.UnixEpoch.AddYears(30)) };
        Content[] contents = [all.Contents.Create(1_000_000), all.Contents.Create(1_000_000)];
        (await all.PutAsync(a, request, contents[0])).Demand();
        (await all.PutAsync(b, request, contents[isEqual ? 0 : 1])).Demand();
        all.Network.Faults.Clear();
        await all.World.DelayAsync(TimeSpan.FromSeconds(20));
        Assert.Equal(contents[isEqual ? 0 : 1].Bytes, await SimFederation.ReadAsync(b, Bucket, "k"));
        Assert.InRange((await StatusOfAsync(a)).Counts.BytesSent, 0, 10_000);
        Assert.Equal(!isEqual, (await ProblemsOfAsync(a)).Any(problem => problem.Contains("other contents", StringComparison.Ordinal)));
        if (isEqual)
        {
            await b.CallAsync(store => store.DeleteAsync(Bucket, "k", null, null, default));
            await all.SettleAsync();
            Assert.Null(await SimFederation.ReadAsync(a, Bucket, "k"));
            Assert.Empty(await SimFederation.ConflictsOfAsync(a));
        }
    });

    [Fact]
    public void Backup_of_a_site_names_it_and_keeps_the_times_of_changes() => Run(async (all, a, _) =>
    {
        await PutAsync(all, a, "k");
        await a.CallAsync(store => store.SetTagsAsync(Bucket, "k", null, [new("a", "b")], default));
        (ExactVersion saved, ulong site) = await a.CallAsync(async store => (
            (await store.Exact.ListAsync((await store.GetBucketAsync(Bucket, default)).Demand().Id, "", default).SingleAsync()).Versions[0],
            (await store.Replicas.FindSiteAsync(default)).Id));
        ExactVersion read = new(saved.Id, saved.Birth, saved.EncodeRecord());
        Assert.Equal(site, read.Lineage!.Site);
        Assert.True(read.Lineage.Amended.Tags > saved.Birth);
    });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Recreated_bucket_lends_its_policy_only_if_an_administrator_chooses_it(int chosen) => Run(async (all, a, b) =>
    {
        await RecreateAsync(all, b);
        await PutAsync(all, a, "private");
        await PutAsync(all, b, "public");
        all.Network.Faults.Clear();
        await all.World.DelayAsync(TimeSpan.FromSeconds(20));
        Assert.Equal(["bucket/bucket"], (await StatusOfAsync(a)).Clashes);
        Assert.Null(await FindPolicyAsync(a));
        Assert.Null(await SimFederation.ReadAsync(b, Bucket, "private"));

        Assert.Equal(["bucket/bucket"], await all.Sites[chosen].AskAsync((_, site) => site.KeepAsync(_ => true, default)));
        await all.SettleAsync();
        Assert.Equal(await SimFederation.DescribeAsync(a), await SimFederation.DescribeAsync(b));
        Assert.Equal(chosen == 1 ? "public" : null, await FindPolicyAsync(a));
        Assert.NotNull(await SimFederation.ReadAsync(b, Bucket, "private"));
    });

    [Fact]
    public void Recreated_bucket_replaces_an_empty_predecessor() => Run(async (all, a, b) =>
    {
        await RecreateAsync(all, b);
        await PutAsync(all, b, "public");
        all.Network.Faults.Clear();
        await AwaitAsync(all, a, "public");
        Assert.Equal("public", await FindPolicyAsync(a));
    });

    [Fact]
    public void Removed_site_acknowledges_no_sync_write() => Run(
        async (all, a, b) =>
        {
            Assert.True(await a.AskAsync((_, site) => site.RemoveAsync(b.Name, default)));
            await all.AwaitAsync(async () => (await SimFederation.StatusOfAsync(b)).Own.State == SiteState.Left, () => "It is not told.");
            PutRequest request = new() { Bucket = Bucket, Key = "k" };
            Assert.Equal(ObjectError.SiteQuorumLost, (await all.PutAsync(b, request, all.Contents.Create(8))).Error);
            await PutAsync(all, a, "k");
        },
        ReplicationMode.Sync);

    [Fact]
    public void Deletes_and_small_objects_overtake_a_backlog() => Run(async (all, a, b) =>
    {
        await PutAsync(all, a, "deleted");
        await all.SettleAsync();
        Slow(all, 500_000);
        await Task.WhenAll(Enumerable.Range(0, 8).Select(number => PutAsync(all, a, $"large{number}", 5_000_000)));
        await all.World.DelayAsync(TimeSpan.FromSeconds(2));
        await a.CallAsync(store => store.DeleteAsync(Bucket, "deleted", null, null, default));
        await PutAsync(all, a, "small", 200_000);
        await all.World.DelayAsync(TimeSpan.FromSeconds(2));
        Assert.Equal(["small"], (await b.CallAsync(store => SimFederation.ListAsync(store, Bucket))).Select(version => version.Key));
    });

    [Fact]
    public void Transfer_continues_after_a_power_cut_and_leaves_nothing_behind() => Run(async (all, a, b) =>
    {
        const int Size = 40_000_000;
        Slow(all, 2_000_000);
        Content content = await PutAsync(all, a, "large", Size);
        await all.World.DelayAsync(TimeSpan.FromSeconds(16));
        b.Kill(losesPower: true);
        await all.StartAsync();
        Assert.Equal(content.Bytes, await SimFederation.ReadAsync(b, Bucket, "large"));
        Assert.InRange((await StatusOfAsync(a)).Counts.BytesSent, Size, Size * 1.3);
        Assert.Empty(await b.CallAsync(store => SimFederation.ListAsync(store, ReplicaCatalog.ConflictBucket)));
    });

    [Fact]
    public void Object_that_is_overwritten_faster_than_it_travels_arrives() => Run(async (all, a, b) =>
    {
        Slow(all, 500_000);
        for (int round = 0; round < 5; round++)
        {
            await PutAsync(all, a, "dump", 4_000_000);
            await all.World.DelayAsync(TimeSpan.FromSeconds(4));
        }

        Assert.NotNull(await SimFederation.ReadAsync(b, Bucket, "dump"));
        await all.SettleAsync();
        Assert.Equal(await SimFederation.DescribeAsync(a), await SimFederation.DescribeAsync(b));
    });

    [Fact]
    public void Limit_of_one_bucket_delays_no_other() => Run(async (all, a, b) =>
    {
        await SetAsync(a, Other, ReplicationRules.Setting, """{"bytesPerSecond": 65536}""");
        await Task.WhenAll(Enumerable.Range(0, 40).Select(number => all.PutAsync(
            a, new PutRequest { Bucket = Other, Key = $"{number}" }, all.Contents.Create(number % 2 == 0 ? 60_000 : 600_000))));
        await all.World.DelayAsync(TimeSpan.FromSeconds(2));
        await PutAsync(all, a, "urgent", 1_000_000);
        await all.World.DelayAsync(TimeSpan.FromSeconds(2));
        Assert.NotNull(await SimFederation.ReadAsync(b, Bucket, "urgent"));
    });

    private static void Run(Func<SimFederation, SimSite, SimSite, Task> scenario, ReplicationMode mode = ReplicationMode.Async)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimFederation all = new(world, [1, 1], (_, options) => options with { Mode = mode });
            LifecycleRules rules = new([new() { Id = "expire", Days = 1 }]);
            all.Sites.ToList().ForEach(site => site.Spoil = (store, _) =>
                store.Jobs.StartLifecycle(new LifecycleParts(settings => settings.Find("lifecycle") is null ? null : rules) { Day = Day }));
            await all.StartAsync();
            (await all.Sites[0].CallAsync(store => store.CreateBucketAsync(Bucket, default))).Demand();
            (await all.Sites[0].CallAsync(store => store.CreateBucketAsync(Other, default))).Demand();
            await all.SettleAsync();
            await scenario(all, all.Sites[0], all.Sites[1]);
        });
    }

    private static void Slow(SimFederation all, long bytesPerSecond) =>
        all.Network.Faults.Quality = new LinkQuality { Delay = TimeSpan.FromMilliseconds(40), BytesPerSecond = bytesPerSecond };

    private static async Task RecreateAsync(SimFederation all, SimSite site)
    {
        all.CutAll();
        Assert.Equal(ObjectError.None, await site.CallAsync(store => store.DeleteBucketAsync(Bucket, default)));
        (await site.CallAsync(store => store.CreateBucketAsync(Bucket, default))).Demand();
        await SetAsync(site, Bucket, "policy", "public");
    }

    private static Task<string?> FindPolicyAsync(SimSite site) => site.CallAsync(async store =>
        (await store.GetBucketSettingsAsync((await store.GetBucketAsync(Bucket, default)).Demand(), default)).Demand().Find("policy"));

    private static async Task SetAsync(SimSite site, string bucket, string name, string? text) =>
        (await site.CallAsync(store => store.UpdateBucketSettingsAsync(bucket, settings => settings.With(name, text), default)))
        .OrNone().Demand();

    private static async Task<Content> PutAsync(SimFederation all, SimSite site, string key, int size = 100)
    {
        Content content = all.Contents.Create(size);
        (await all.PutAsync(site, new PutRequest { Bucket = Bucket, Key = key }, content)).Demand();
        return content;
    }

    private static Task AwaitAsync(SimFederation all, SimSite site, string key) =>
        all.AwaitAsync(async () => await SimFederation.ReadAsync(site, Bucket, key) is not null, () => $"{key} never arrives.");

    private static async Task<MemberStatus> StatusOfAsync(SimSite site) => (await SimFederation.StatusOfAsync(site)).Others[0];

    private static async Task<IReadOnlyList<string>> ProblemsOfAsync(SimSite site) => (await SimFederation.StatusOfAsync(site)).Problems;
}
