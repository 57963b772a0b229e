using System.Globalization;
using Cairn.Drives;
using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.Objects.Lifecycle;
using Cairn.Objects.Locks;
using Cairn.Objects.Passes;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Jobs;
using Cairn.TestSupport.Simulation;
using Cairn.UnitTests.Objects.Store;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Objects.Lifecycle;

/// <summary>Nothing goes too early: neither by rules that are new, nor by a clock that was set wrong. Days have ten minutes.</summary>
public sealed class LifecyclePassTests
{
    private const string Setting = "lifecycle";
    private const string PrefixSetting = "prefix";
    private static readonly TimeSpan Day = TimeSpan.FromMinutes(10);

    [Fact]
    public void New_rules_wait_for_the_next_midnight() => StoreFixture.Run(async store =>
    {
        await store.PutAsync("old");
        await store.DelayAsync(3.5 * Day);
        await SetRuleAsync(store, days: 1);
        await StartAsync(store);
        await store.DelayAsync(0.4 * Day);
        Assert.True(await IsThereAsync(store, "old"));
        await store.DelayAsync(0.2 * Day);
        Assert.False(await IsThereAsync(store, "old"));
    });

    [Fact]
    public void A_pass_leaves_a_bucket_alone_whose_rules_were_changed_since_its_midnight() => StoreFixture.Run(async store =>
    {
        await store.PutAsync("old");
        await SetRuleAsync(store, days: 300);
        await store.DelayAsync(3.5 * Day);
        await SetRuleAsync(store, days: 1);
        await StartAsync(store);
        DateTimeOffset midnight = new LifecycleDay(Day).BeginOf(store.Environment.Time.GetUtcNow());
        PassStatus pass = await RunPassAsync(store, midnight);
        Assert.Equal(default, pass.Counts);
        Assert.True(await IsThereAsync(store, "old"));
    });

    [Fact]
    public void A_change_of_another_setting_does_not_postpone_the_rules() => StoreFixture.Run(async store =>
    {
        await store.PutAsync("old");
        await SetRuleAsync(store, days: 1);
        await store.DelayAsync(3.5 * Day);
        await store.Store.UpdateBucketSettingsAsync(StoreFixture.Bucket, settings => settings.With("cors", "any"), default);
        await store.Store.UpdateBucketSettingsAsync(StoreFixture.Bucket, settings => settings.With("cors", "other"), default);
        await StartAsync(store);
        await RunPassAsync(store, new LifecycleDay(Day).BeginOf(store.Environment.Time.GetUtcNow()));
        Assert.False(await IsThereAsync(store, "old"));
    });

    [Fact]
    public void A_calendar_that_jumps_before_the_first_pass_leaves_out_a_night() => StoreFixture.Run(async store =>
    {
        await store.PutAsync("old");
        await store.DelayAsync(0.1 * Day);
        await SetRuleAsync(store, days: 20);
        await StartAsync(store);
        await store.DelayAsync(0.1 * Day);
        ((SimTime)store.Environment.Time).Skew = 40 * Day;
        await store.DelayAsync(0.7 * Day);
        Assert.True(await IsThereAsync(store, "old"));
        await store.DelayAsync(0.2 * Day);
        Assert.False(await IsThereAsync(store, "old"));
    });

    // The step is too short for the calendar to skip a night, as the case without the node's clock shows.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_clock_of_a_node_keeps_a_step_from_expiring_objects(bool hasNodeClock) => StoreFixture.Run(async store =>
    {
        store.WrapTime = time => hasNodeClock ? new NodeClock(time, hasOthers: false, NullLogger.Instance) : time;
        await store.ReopenAsync();
        await store.PutAsync("old");
        await store.DelayAsync(0.1 * Day);
        await SetRuleAsync(store, days: 1);
        await StartAsync(store);
        ((SimTime)store.Environment.Time).Skew = 2 * Day;
        await store.DelayAsync(0.5 * Day);
        Assert.Equal(hasNodeClock, await IsThereAsync(store, "old"));

        ((SimTime)store.Environment.Time).Skew = TimeSpan.Zero;
        await store.DelayAsync(1.6 * Day);
        Assert.False(await IsThereAsync(store, "old"));
    });

    [Fact]
    public void Rules_and_objects_expire_on_time_after_a_clock_that_was_ahead() => StoreFixture.Run(
        async store =>
        {
            store.SkipTime(TimeSpan.FromDays(365));
            await SetRuleAsync(store, days: 1);
            await store.PutAsync("again");
            await store.ReopenAsync();
            await store.PutAsync("again");
            await store.PutAsync("new");

            // The next process has not yet met the ballots of these objects.
            await store.ReopenAsync();
            await StartAsync(store);
            await store.DelayAsync(0.9 * Day);
            Assert.True(await IsThereAsync(store, "new"));
            await store.DelayAsync(1.3 * Day);
            Assert.False(await IsThereAsync(store, "new"));
            Assert.False(await IsThereAsync(store, "again"));
        },
        seeds: 1);

    [Fact]
    public void Versions_do_not_expire_early_after_a_clock_that_was_behind() => StoreFixture.Run(
        async store =>
        {
            await store.SetVersioningAsync(BucketVersioning.Enabled);
            await SetRuleAsync(store, days: 3);
            PutReceipt replaced = await store.PutAsync("key");
            store.SkipTime(-90 * Day);
            await store.PutAsync("key");
            store.SkipTime(90 * Day);

            await StartAsync(store);
            await store.DelayAsync(2.2 * Day);
            Assert.True(await IsThereAsync(store, "key"));
            Assert.True((await store.Store.DescribeAsync(StoreFixture.Bucket, "key", replaced.Version, default)).IsOk);
            await store.DelayAsync(2 * Day);
            Assert.False(await IsThereAsync(store, "key"));
        },
        seeds: 1);

    [Fact]
    public void A_start_long_after_the_recorded_time_expires_nothing_until_it_is_confirmed() => StoreFixture.RunSeed(
        async store =>
        {
            await RestartAsync(TimeSpan.Zero);
            await store.PutAsync("old");
            await SetRuleAsync(store, days: 1);

            // A second start must not make the wrong time look right.
            await RestartAsync(TimeSpan.FromDays(200));
            await RestartAsync(TimeSpan.FromDays(200));
            await StartAsync(store);
            await store.DelayAsync(2.2 * Day);
            Assert.True(await IsThereAsync(store, "old"));
            Assert.Contains("clock confirm", GetJobs(store)[0].Progress.Text, StringComparison.Ordinal);

            Assert.Equal(ObjectError.None, await store.OtherStore.Clock.ConfirmAsync(default));
            await store.DelayAsync(2.2 * Day);
            Assert.False(await IsThereAsync(store, "old"));

            async Task RestartAsync(TimeSpan skew)
            {
                store.WrapTime = time =>
                {
                    ((SimTime)time).Skew = skew;
                    return new NodeClock(time, hasOthers: false, NullLogger.Instance) { NeedsRecord = true };
                };
                await store.ReopenAsync();
                await store.CallAsync(async own =>
                {
                    await own.Clock.StartAsync(default);
                    return true;
                });
                await store.SettleAsync();
            }
        },
        seed: 1,
        arePeers: true);

    [Fact]
    public void A_machine_that_was_off_for_days_and_is_off_at_night_follows_its_rules() => StoreFixture.Run(async store =>
    {
        await store.PutAsync("old");
        await SetRuleAsync(store, days: 1);
        await store.DelayAsync(3.3 * Day);
        await StartAsync(store);
        await store.DelayAsync(0.2 * Day);
        Assert.True(await IsThereAsync(store, "old"));
        await store.ReopenAsync();
        await store.DelayAsync(0.8 * Day);
        await StartAsync(store);
        await store.DelayAsync(0.2 * Day);
        Assert.False(await IsThereAsync(store, "old"));
    });

    [Fact]
    public void A_lock_lasts_to_its_end_where_the_pass_is_ahead_of_the_clock() => StoreFixture.Run(async store =>
    {
        DateTimeOffset midnight = new LifecycleDay(Day).BeginOf(store.Environment.Time.GetUtcNow()) + (4 * Day);
        await store.SetVersioningAsync(BucketVersioning.Enabled);
        Assert.True((await store.Store.SetLockAsync(StoreFixture.Bucket, new BucketLock(null), default)).IsOk);
        Retention retention = new(RetentionMode.Governance, midnight.AddSeconds(-5));
        PutRequest request = StoreFixture.Request("key") with { Retention = retention };
        ObjectResult<PutReceipt> locked = await store.Store.PutAsync(request, new TestBody([1]), default);
        await store.PutAsync("key");
        await SetRuleAsync(store, days: 1);
        await StartAsync(store);
        await store.DelayAsync(midnight.AddSeconds(-20) - store.Environment.Time.GetUtcNow());
        await RunPassAsync(store, midnight);
        Assert.True((await store.Store.DescribeAsync(StoreFixture.Bucket, "key", locked.Value!.Version, default)).IsOk);
        await store.DelayAsync(1.2 * Day);
        Assert.False((await store.Store.DescribeAsync(StoreFixture.Bucket, "key", locked.Value.Version, default)).IsOk);
    });

    [Fact]
    public void A_pass_goes_through_what_the_rules_are_about() => StoreFixture.Run(async store =>
    {
        await store.PutAsync("a");
        await store.PutAsync("old/a");
        await store.PutAsync("old/b");
        await store.PutAsync("z");
        await SetRuleAsync(store, days: 300, prefix: "old/");
        await store.DelayAsync(1.1 * Day);
        await StartAsync(store);
        await store.DelayAsync(0.1 * Day);
        ObjectResult<PassStatus> pass = await store.CallAsync(own => own.GetPass("lifecycle").ReadStatusAsync(default));
        Assert.NotNull(pass.Value!.Ended);
        Assert.Equal(new PassCounts(2, 0, 0), pass.Value.Counts);
    });

    [Fact]
    public void Jobs_that_start_before_the_quorum_wait_for_it_without_failing() => StoreFixture.Run(async store =>
    {
        await store.PutAsync("old");
        await SetRuleAsync(store, days: 1);
        await store.DelayAsync(2.1 * Day);
        Array.ForEach(store.Drives, drive => drive.IsOffline = true);
        await StartAsync(store);
        await store.DelayAsync(TimeSpan.FromSeconds(70.5));
        Assert.All(GetJobs(store), job => Assert.Equal((null, "waiting for a read quorum"), (job.Error, job.Progress.Text)));

        Array.ForEach(store.Drives, drive => drive.IsOffline = false);
        await store.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.False(await IsThereAsync(store, "old"));
        Assert.All(GetJobs(store), job => Assert.Equal((null, null), (job.Error, job.Progress.Text)));
    });

    [Fact]
    public void Jobs_fail_if_drives_that_are_online_cannot_be_read() => StoreFixture.Run(async store =>
    {
        store.Logger = NullLogger.Instance;
        await store.ReopenAsync();
        Array.ForEach(store.Drives, drive => drive.Refuse = _ => DriveFault.Io);
        await StartAsync(store);
        await store.DelayAsync(TimeSpan.FromMinutes(1));
        Assert.All(GetJobs(store), job => Assert.Equal(JobState.Failing, job.State));
    });

    private static JobStatus[] GetJobs(StoreFixture store)
    {
        IReadOnlyList<JobStatus> jobs = store.Store.Jobs.GetStatus();
        return [jobs.Single(job => job.Name == "calendar"), jobs.Single(job => job.Name == "lifecycle")];
    }

    private static async Task SetRuleAsync(StoreFixture store, int days, string prefix = "")
    {
        DocumentResult set = await store.Store.UpdateBucketSettingsAsync(
            StoreFixture.Bucket,
            settings => settings.With(Setting, days.ToString(CultureInfo.InvariantCulture)).With(PrefixSetting, prefix),
            default);
        Assert.Equal(ObjectError.None, set.Error);
    }

    private static Task<bool> StartAsync(StoreFixture store) => store.CallAsync(own =>
    {
        own.Jobs.StartLifecycle(new LifecycleParts(settings => settings.Find(Setting) is { } text
            ? new LifecycleRules([
                new LifecycleRule
                {
                    Id = "r", Prefix = settings.Find(PrefixSetting)!, Days = Parse(text), NoncurrentDays = Parse(text),
                },
            ])
            : null)
        {
            Day = new LifecycleDay(Day),
        });
        return ValueTask.FromResult(true);
    });

    private static int Parse(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static async Task<PassStatus> RunPassAsync(StoreFixture store, DateTimeOffset midnight)
    {
        string run = LifecycleVisitor.RunOf(midnight);
        ObjectResult<PassStatus> pass = await store.CallAsync(own => own.GetPass("lifecycle").StartAsync(run, default));
        Assert.Equal(run, pass.Value?.Run);
        await store.DelayAsync(TimeSpan.FromSeconds(10));
        pass = await store.CallAsync(own => own.GetPass("lifecycle").ReadStatusAsync(default));
        Assert.NotNull(pass.Value?.Ended);
        return pass.Value!;
    }

    private static async Task<bool> IsThereAsync(StoreFixture store, string key) =>
        (await store.Store.DescribeAsync(StoreFixture.Bucket, key, null, default)).IsOk;
}
