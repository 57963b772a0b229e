using Cairn.Federation;
using Cairn.Federation.Reporting;
using Cairn.Federation.Rules;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Locks;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Network;
using Cairn.TestSupport.Simulation.Sites;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>Single situations of a federation, each with the outcome that the manual promises.</summary>
[Trait("suite", "gate")]
public sealed class SiteScenarioTests
{
    private const string Bucket = "bucket";

    [Fact]
    public void Site_with_a_clock_an_hour_ahead_spreads_nothing_and_is_named() => Run(2, async (all, a, b) =>
    {
        a.Skew = TimeSpan.FromHours(1);
        await PutAsync(all, a, "early");
        await PutAsync(all, b, "usual");
        await all.World.DelayAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(["early", "usual"], await KeysAsync(a));
        Assert.Equal(["usual"], await KeysAsync(b));
        Assert.Contains(
            (await SimFederation.StatusOfAsync(b)).Problems, problem => problem.Contains("clock of site site0", StringComparison.Ordinal));

        // An hour later its time has come.
        b.Skew = TimeSpan.FromHours(1);
        await all.SettleAsync();
        Assert.Equal(["early", "usual"], await KeysAsync(b));
    });

    [Fact]
    public void Writes_after_a_clock_was_set_back_arrive_at_once_with_true_dates() => Run(2, async (all, a, b) =>
    {
        a.Skew = TimeSpan.FromDays(365);
        await PutAsync(all, a, "early");
        (await a.CallAsync(store => store.CreateBucketAsync("meanwhile", default))).Demand();
        await all.World.DelayAsync(TimeSpan.FromSeconds(20));
        Assert.Empty(await KeysAsync(b));
        a.Skew = TimeSpan.Zero;
        await PutAsync(all, a, "later");
        TimeSpan corrected = all.World.Now;
        await all.AwaitAsync(async () => (await KeysAsync(b)).Length == 2, () => "They never arrive.");
        Assert.InRange((all.World.Now - corrected).TotalSeconds, 0, 40);

        await SetRulesAsync(all, """{"mode": "quorum"}""", isOfBucket: true);
        await PutAsync(all, a, "voted");
        await PutAsync(all, b, "early");
        await all.SettleAsync();
        Assert.True((await b.CallAsync(store => store.GetBucketAsync("meanwhile", default))).IsOk);
        foreach (SimSite site in all.Sites)
        {
            var versions = await site.CallAsync(store => SimFederation.ListAsync(store, Bucket));
            Assert.Equal(["early", "later", "voted"], versions.Select(version => version.Key));
            Assert.All(versions, version => Assert.True(version.LastModified <= all.World.Root.Time.GetUtcNow()));
        }
    });

    [Fact]
    public void A_stuck_object_stays_reported_when_another_one_is_merged() => Run(2, async (all, a, b) =>
    {
        all.CutAll();
        a.Skew = TimeSpan.FromMinutes(1);
        await PutAsync(all, a, "merged");
        a.Skew = TimeSpan.FromMinutes(5);
        await PutAsync(all, a, "stuck");
        all.Network.Faults.Clear();
        await all.World.DelayAsync(TimeSpan.FromSeconds(30));

        while ((await KeysAsync(b)).Length == 0)
        {
            await all.World.DelayAsync(TimeSpan.FromMilliseconds(50));
        }

        await all.World.DelayAsync(TimeSpan.FromMilliseconds(50));
        Assert.Contains((await SimFederation.StatusOfAsync(b)).Problems, problem => problem.Contains("stuck", StringComparison.Ordinal));
    });

    [Fact]
    public void Sites_with_the_slowest_heartbeat_exchange_and_tell_a_failure_in_the_time_that_is_set() => Run(
        2,
        async (all, a, b) =>
        {
            await PutAsync(all, a, "key");
            await all.SettleAsync();
            Assert.Equal(["key"], await KeysAsync(b));
            b.Kill(losesPower: true);
            TimeSpan killed = all.World.Now;
            await all.AwaitAsync(async () => (await SimFederation.StatusOfAsync(a)).Others[0].State == SiteState.Failed, () => "Active.");
            Assert.InRange((all.World.Now - killed).TotalSeconds, 29, 41);
        },
        (_, options) => options with { Heartbeat = TimeSpan.FromSeconds(10), FailureAfter = TimeSpan.FromSeconds(40) });

    [Fact]
    public void Site_does_not_leave_while_the_rules_keep_objects_from_the_sites_that_are_there() => Run(3, async (all, a, b) =>
    {
        await SetRulesAsync(all, """{"filter": {"prefix": "data/"}}""", true);
        await PutAsync(all, a, "only here");
        await all.SettleAsync();
        Assert.Contains("objects in the bucket bucket", await TryLeaveAsync(a), StringComparison.Ordinal);

        await SetRulesAsync(all, """{"destinations": ["site1"]}""", true);
        await b.StopAsync();
        Assert.Contains("No other site has all", await TryLeaveAsync(a), StringComparison.Ordinal);

        await all.StartAsync();
        Assert.Empty(await a.AskAsync((_, site) => site.RepairAsync(default)));
        await all.SettleAsync();
        Assert.Null(await TryLeaveAsync(a));
        Assert.Equal(["only here"], await KeysAsync(b));
    });

    [Fact]
    public void Site_that_stops_first_hands_over_what_waits() => Run(2, async (all, a, b) =>
    {
        await PutAsync(all, a, "last");
        await a.StopAsync();
        Assert.Equal(["last"], await KeysAsync(b));
        Assert.Equal(SiteState.Leaving, (await SimFederation.StatusOfAsync(b)).Others[0].State);
    });

    [Fact]
    public void Delayed_messages_of_a_site_that_stops_do_not_make_it_active_again() => Run(2, async (all, a, b) =>
    {
        for (int round = 0; round < 10; round++)
        {
            all.Network.Faults.Quality = new LinkQuality { Jitter = TimeSpan.FromMilliseconds(900) };
            await all.World.DelayAsync(TimeSpan.FromSeconds(3));
            Task draining = a.AskAsync(async (_, site) =>
            {
                await site.DrainAsync(TimeSpan.Zero);
                return true;
            });
            List<SiteState> states = [];
            for (int step = 0; step < 500; step++)
            {
                await all.World.DelayAsync(TimeSpan.FromMilliseconds(10));
                states.Add(await StateOfOtherAsync(b));
            }

            await draining;
            await a.StopAsync();
            Assert.Equal([SiteState.Leaving], states.SkipWhile(state => state == SiteState.Active).Distinct());

            // After a restart with a clock that went back, new messages look delayed too.
            a.Skew -= TimeSpan.FromSeconds(round == 0 ? 30 : 0);
            all.Network.Faults.Clear();
            await all.StartAsync();
            await all.AwaitAsync(async () => await StateOfOtherAsync(b) == SiteState.Active, () => "The site does not become active.");
        }

        static async Task<SiteState> StateOfOtherAsync(SimSite site) => (await SimFederation.StatusOfAsync(site)).Others[0].State;
    });

    [Fact]
    public void Site_that_leaves_waits_for_its_last_write_whatever_the_heartbeat_is() => Run(
        2,
        async (all, a, b) =>
        {
            await SetRulesAsync(all, """{"bytesPerSecond": 100000}""", true);
            await PutAsync(all, a, "last", size: 1_500_000);
            Assert.Null(await TryLeaveAsync(a));
            Assert.Equal(["last"], await KeysAsync(b));
        },
        (_, options) => options with { Heartbeat = TimeSpan.FromSeconds(10), FailureAfter = TimeSpan.FromSeconds(40) });

    [Fact]
    public void Comparison_comes_by_itself() => Run(
        2,
        async (all, _, b) =>
        {
            DateTimeOffset? first = (await SimFederation.StatusOfAsync(b)).Others[0].Compared;
            await all.AwaitAsync(
                async () => (await SimFederation.StatusOfAsync(b)).Others[0].Compared > first, () => "The sites never compare.");
        },
        (_, options) => options with { ComparePeriod = TimeSpan.FromMinutes(1) });

    [Fact]
    public void Compression_is_on_between_regions_only() => Run(
        3,
        async (all, a, _) =>
        {
            PutRequest request = new() { Bucket = Bucket, Key = "key" };
            await Task.WhenAll(Enumerable.Range(0, 50).Select(number =>
                all.PutAsync(a, request with { Key = $"{new string('k', 500)}{number}" }, all.Contents.Create(8))));
            await all.SettleAsync();
            Assert.Equal([false, true], (await SimFederation.StatusOfAsync(a)).Others.Select(other => other.Counts.BytesSaved > 10_000));
        },
        (number, options) => options with { Region = number < 2 ? "east" : "west" });

    [Theory]
    [InlineData("last-write-wins", 0)]
    [InlineData("vector-clock-merge", 1)]
    public void Old_entries_leave_the_conflict_log_unless_the_strategy_keeps_them(string strategy, int left) => Run(
        2,
        async (all, a, b) =>
        {
            all.CutAll();
            await Task.WhenAll(PutAsync(all, a, "k"), PutAsync(all, b, "k"));
            all.Network.Faults.Clear();
            await all.SettleAsync();
            Assert.Single(await SimFederation.ConflictsOfAsync(a));
            await PutAsync(all, a, "k");
            await SetRulesAsync(all, $$"""{"strategy": "{{strategy}}"}""", true);
            await all.World.DelayAsync(TimeSpan.FromSeconds(30));
            Assert.Equal(left, (await SimFederation.ConflictsOfAsync(a)).Count);
        },
        (_, options) => options with { ConflictsKept = TimeSpan.FromSeconds(9) });

    [Fact]
    public void Sites_that_cannot_reach_each_other_exchange_through_a_third() => Run(3, async (all, a, b) =>
    {
        all.Network.Faults.CutBoth(a.Address, b.Address);
        await PutAsync(all, a, "large", size: 200_000);
        await PutAsync(all, a, "removed");
        await all.AwaitAsync(async () => (await KeysAsync(b)).Length == 2, () => "Nothing is passed on.");
        await b.CallAsync(store => store.DeleteAsync(Bucket, "removed", null, null, default));
        await all.AwaitAsync(async () => await KeysAsync(a) is ["large"], () => "The removal is not passed on.");
    });

    [Fact]
    public void Slow_or_dead_site_does_not_slow_a_write_in_async_mode_and_its_backlog_is_told() => Run(2, async (all, a, b) =>
    {
        all.Network.Faults.Quality = new LinkQuality { Delay = TimeSpan.FromSeconds(2) };
        b.Pause();
        TimeSpan started = all.World.Now;
        await PutAsync(all, a, "one");
        await PutAsync(all, a, "two");
        Assert.InRange(all.World.Now - started, TimeSpan.Zero, TimeSpan.FromSeconds(1));
        await all.World.DelayAsync(TimeSpan.FromSeconds(20));
        MemberStatus other = Assert.Single((await SimFederation.StatusOfAsync(a)).Others);
        Assert.Equal((SiteState.Failed, BreakerState.Open, 2L), (other.State, other.Breaker, other.Pending));
        Assert.InRange(other.Behind.TotalSeconds, 19, 22);
    });

    [Theory]
    [InlineData("""{"bytesPerSecond": 100000}""", false)]
    [InlineData("""{"bytesPerSecond": 100000}""", true)]
    [InlineData("""{"destinationLimits": {"site1": 100000}}""", false)]
    [InlineData("""{"bytesPerSecond": 9000000, "windows": [{"from": "23:00:00", "to": "01:00:00", "bytesPerSecond": 100000}]}""", false)]
    public void Limit_of_bandwidth_is_kept(string rules, bool isOfBucket) => Run(2, async (all, a, b) =>
    {
        await SetRulesAsync(all, rules, isOfBucket);
        await PutAsync(all, a, "large", size: 3_000_000);
        TimeSpan started = all.World.Now;
        await all.AwaitAsync(async () => (await KeysAsync(b)).Length == 1, () => "It never arrives.");
        Assert.InRange((all.World.Now - started).TotalSeconds, 29, 32);
    });

    [Fact]
    public void Filter_and_destinations_keep_objects_back_and_a_new_tag_lets_one_go() => Run(3, async (all, a, b) =>
    {
        await SetRulesAsync(
            all, """{"destinations": ["site1"], "filter": {"and": [{"prefix": "data/"}, {"tags": {"replicate": "true"}}]}}""", true);
        await Task.WhenAll(PutAsync(all, a, "data/a"), PutAsync(all, a, "data/b"), PutAsync(all, a, "other"));
        await all.SettleAsync();
        Assert.Empty(await KeysAsync(b));
        await a.CallAsync(store => store.SetTagsAsync(Bucket, "data/a", null, [new("replicate", "true")], default));
        await a.CallAsync(store => store.SetTagsAsync(Bucket, "other", null, [new("replicate", "true")], default));
        await all.SettleAsync();
        Assert.Equal(["data/a"], await KeysAsync(b));
        Assert.Empty(await KeysAsync(all.Sites[2]));
    });

    [Fact]
    public void Bucket_that_is_deleted_at_one_site_and_written_at_another_stays_with_its_settings() => Run(2, async (all, a, b) =>
    {
        await a.CallAsync(store => store.UpdateBucketSettingsAsync(Bucket, settings => settings.With("policy", "deny"), default));
        await all.SettleAsync();
        all.CutAll();
        Assert.Equal(ObjectError.None, await a.CallAsync(store => store.DeleteBucketAsync(Bucket, default)));
        await PutAsync(all, b, "kept");
        await a.CallAsync(store => store.CreateBucketAsync(new NewBucket("twice") { Tags = [new("of", "a")] }, default));
        await b.CallAsync(store => store.CreateBucketAsync("twice", default));
        await b.CallAsync(store => store.UpdateBucketSettingsAsync("twice", settings => settings.With("cors", "of b"), default));
        all.Network.Faults.Clear();
        await all.SettleAsync();
        List<string> lines = await SimFederation.DescribeAsync(a);
        Assert.Equal(lines, await SimFederation.DescribeAsync(b));
        Assert.Matches(@"^bucket .*\[policy, deny\]\nbucket/kept .*\ntwice .*\[of, a\] \[cors, of b\]$", string.Join('\n', lines));
    });

    [Fact]
    public void Bucket_that_is_emptied_and_deleted_goes_everywhere() => Run(3, async (all, a, b) =>
    {
        await PutAsync(all, b, "only");
        await all.SettleAsync();
        await a.CallAsync(store => store.DeleteAsync(Bucket, "only", null, null, default));
        await a.CallAsync(store => store.DeleteBucketAsync(Bucket, default));
        await all.SettleAsync();
        Assert.All(await Task.WhenAll(all.Sites.Select(SimFederation.DescribeAsync)), Assert.Empty);
    });

    [Fact]
    public void Buckets_of_one_name_and_two_accounts_exchange_nothing() => Run(2, async (all, a, b) =>
    {
        all.CutAll();
        await a.CallAsync(store => store.CreateBucketAsync(new NewBucket("taken") { Owner = "111111111111" }, default));
        await b.CallAsync(store => store.CreateBucketAsync(new NewBucket("taken") { Owner = "222222222222" }, default));
        await all.PutAsync(a, new PutRequest { Bucket = "taken", Key = "secret" }, all.Contents.Create(8));
        await PutAsync(all, a, "behind it");
        all.Network.Faults.Clear();
        await all.AwaitAsync(async () => (await KeysAsync(b)).Length == 1, () => "One bucket holds up the others.");
        Assert.Null(await SimFederation.ReadAsync(b, "taken", "secret"));
        Assert.Contains(
            (await SimFederation.StatusOfAsync(b)).Problems, problem => problem.Contains("different accounts", StringComparison.Ordinal));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Purge_of_an_older_site_moves_a_locked_version_to_the_conflict_log(bool isHeld) => Run(2, async (all, a, b) =>
    {
        await a.CallAsync(store => store.CreateBucketAsync(new NewBucket("vault") { HasLock = true }, default));
        PutReceipt put = (await all.PutAsync(a, new PutRequest { Bucket = "vault", Key = "k" }, all.Contents.Create(8))).Demand();
        await all.SettleAsync();
        all.CutAll();
        Retention retention = new(RetentionMode.Compliance, SimTime.Epoch.AddYears(1));
        (await b.CallAsync(store => isHeld
            ? store.SetLegalHoldAsync("vault", "k", put.Version, true, default)
            : store.SetRetentionAsync("vault", "k", put.Version, retention, false, default))).Demand();
        SlotState unranked = new(new SlotName("vault", "k", put.Version)) { IsPurged = true };
        await a.CallAsync(store => store.Replicas.MergeAsync(new MergeRequest(unranked, writes => writes[0]), default));
        all.Network.Faults.Clear();
        await all.SettleAsync();
        Assert.Null(await SimFederation.ReadAsync(b, "vault", "k"));
        ConflictEntry kept = Assert.Single(await SimFederation.ConflictsOfAsync(b));
        Assert.Equal((await b.CallAsync(store => store.GetBucketAsync("vault", default))).Demand().Id.ToString(), kept.BucketId);
        Assert.Equal((ConflictReason.Locked, put.ETag), (kept.Reason, kept.Write.ETag));
        Assert.False(await b.CallAsync(store => store.Replicas.ExpireAsync(kept, liftsLocks: false, default)));
        Assert.Equal(isHeld, await b.CallAsync(store => store.Replicas.ExpireAsync(kept, liftsLocks: true, default)));
    });

    [Fact]
    public void New_strategy_changes_what_all_sites_show() => Run(2, async (all, a, b) =>
    {
        all.CutAll();
        await PutAsync(all, a, "k", size: 100);
        await all.World.DelayAsync(TimeSpan.FromSeconds(1));
        await PutAsync(all, b, "k", size: 200);
        all.Network.Faults.Clear();
        await all.SettleAsync();
        Assert.Equal(200, (await SimFederation.ReadAsync(a, Bucket, "k"))!.Length);
        await SetRulesAsync(all, """{"strategy": "first-write-wins"}""", true);
        await all.AwaitAsync(
            async () => (await Task.WhenAll(all.Sites.Select(site => SimFederation.ReadAsync(site, Bucket, "k"))))
                .All(bytes => bytes!.Length == 100),
            () => "The first write is not shown.");
    });

    [Fact]
    public void Quorum_is_of_the_region_and_a_minority_refuses() => Run(
        5,
        async (all, a, b) =>
        {
            all.Network.Faults.Split(["site0", "site1", "site2"], ["site3", "site4"]);
            all.Isolate(b);
            await PutAsync(all, a, "of the majority");
            await PutAsync(all, all.Sites[3], "of the other region");
            PutRequest request = new() { Bucket = Bucket, Key = "of the minority" };
            Assert.Equal(ObjectError.SiteQuorumLost, (await all.PutAsync(b, request, all.Contents.Create(8))).Error);
            Assert.Equal(ObjectError.SiteQuorumLost, (await b.CallAsync(store => store.CreateBucketAsync("new", default))).Error);
            Assert.Equal(["of the majority"], await KeysAsync(all.Sites[2]));
            Assert.Empty(await KeysAsync(b));
        },
        (number, options) => options with { Mode = ReplicationMode.Quorum, Region = number < 3 ? "east" : "west" });

    [Fact]
    public void Site_that_has_met_none_of_its_seeds_is_no_majority()
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimSite first = new SimFederation(world, [1, 1, 1], (_, options) => options with { Mode = ReplicationMode.Quorum }).Sites[0];
            await first.StartAsync();
            Assert.Equal(ObjectError.SiteQuorumLost, (await first.CallAsync(store => store.CreateBucketAsync(Bucket, default))).Error);
        });
    }

    [Fact]
    public void Removals_wait_for_a_site_that_is_away_and_a_removed_site_is_not_heard() => Run(2, async (all, a, b) =>
    {
        await PutAsync(all, a, "removed");
        await all.SettleAsync();
        b.Kill(losesPower: true);
        await a.CallAsync(store => store.DeleteAsync(Bucket, "removed", null, null, default));
        await all.World.DelayAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(1, await CountRemovalsAsync());
        Assert.True(await a.AskAsync((_, site) => site.RemoveAsync("site1", default)));
        await all.AwaitAsync(async () => await CountRemovalsAsync() == 0, () => "The removal stays.");
        await b.StartAsync();
        await all.AwaitAsync(async () => (await SimFederation.StatusOfAsync(b)).Own.State == SiteState.Left, () => "It is not told.");
        Assert.Empty(await KeysAsync(a));

        Task<int> CountRemovalsAsync() =>
            a.CallAsync(async store => (await store.Replicas.ListRemovalsAsync(WalkCursor.Start, 10, default)).Removals.Count);
    });

    [Fact]
    public void Merge_that_is_under_way_while_a_removal_is_forgotten_brings_nothing_back() => Run(2, async (all, a, b) =>
    {
        SlotName name = new(Bucket, "removed", default);
        long drops = (await b.CallAsync(store => store.Replicas.FindSiteAsync(default))).Drops;
        await PutAsync(all, a, name.Key);
        SlotState late = await a.CallAsync(store => store.Replicas.ReadAsync(name, 1000, default));
        await a.CallAsync(store => store.DeleteAsync(Bucket, name.Key, null, null, default));
        await all.SettleAsync();
        await all.AwaitAsync(
            async () => (await b.CallAsync(store => store.Replicas.ReadAsync(name, -1, default))).IsUnknown, () => "The removal stays.");
        await b.CallAsync(store => store.Replicas.MergeAsync(new MergeRequest(late, writes => writes[0]) { Drops = drops }, default));
        Assert.Empty(await KeysAsync(b));
    });

    [Fact]
    public void All_nodes_of_a_cluster_merge_the_changes_of_another_site()
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimFederation all = new(world, [1, SimFederation.Cluster]);
            await all.StartAsync();
            (await all.Sites[0].CallAsync(store => store.CreateBucketAsync(Bucket, default))).Demand();
            await all.SettleAsync();

            // The larger objects do not travel with their state, so the merging node has to fetch them.
            await Task.WhenAll(Enumerable.Range(1, 12).Select(number => PutAsync(all, all.Sites[0], $"key{number}", number * 10_000)));
            await all.SettleAsync();
            Assert.Equal(await KeysAsync(all.Sites[0]), await KeysAsync(all.Sites[1]));
            Assert.All(((SimClusterSite)all.Sites[1]).Nodes.Skip(1), node => Assert.True(node.Store!.Changes.Peers.Served > 0));
        });
    }

    private static void Run(
        int sites, Func<SimFederation, SimSite, SimSite, Task> scenario, Func<int, SiteOptions, SiteOptions>? adjust = null)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimFederation all = new(world, [.. Enumerable.Repeat(1, sites)], adjust);
            await all.StartAsync();
            (await all.Sites[0].CallAsync(store => store.CreateBucketAsync(Bucket, default))).Demand();
            await all.SettleAsync();
            await scenario(all, all.Sites[0], all.Sites[1]);
        });
    }

    private static async Task PutAsync(SimFederation all, SimSite site, string key, int size = 100) =>
        (await all.PutAsync(site, new PutRequest { Bucket = Bucket, Key = key }, all.Contents.Create(size))).Demand();

    /// <returns>Why it could not; null: it has left.</returns>
    private static Task<string?> TryLeaveAsync(SimSite leaver) => leaver.AskAsync(async (_, site) =>
        (await Record.ExceptionAsync(() => site.LeaveAsync(TimeSpan.FromSeconds(30), default).AsTask()))?.Message);

    private static async Task<string[]> KeysAsync(SimSite site) =>
        [.. (await site.CallAsync(store => SimFederation.ListAsync(store, Bucket))).Select(version => version.Key)];

    private static async Task SetRulesAsync(SimFederation all, string json, bool isOfBucket)
    {
        ReplicationRules rules = ReplicationRules.Parse(json, isOfBucket);
        await all.Sites[0].AskAsync(async (store, site) =>
        {
            await (isOfBucket
                ? store.UpdateBucketSettingsAsync(Bucket, settings => settings.With(ReplicationRules.Setting, rules.ToJson()), default)
                    .AsTask()
                : site.SetRulesAsync(rules, default).AsTask());
            return true;
        });
        await all.SettleAsync();
    }
}
