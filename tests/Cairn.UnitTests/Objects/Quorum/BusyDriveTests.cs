using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Data;
using Xunit;

namespace Cairn.UnitTests.Objects.Quorum;

/// <summary>Drives that are busy, hang or crawl, in simulated time. The disks have no scheduler.</summary>
[Trait("suite", "slow")]
public sealed class BusyDriveTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(32)]
    [InlineData(200)]
    public void Busy_drives_read_each_shard_about_once(int clients) => DiskLoad.Run(async load =>
    {
        Task writes = load.RepeatAsync(clients / 16, 5, load.PutAsync);
        List<double> gets = await load.RepeatAsync(clients, 5, load.GetAsync);
        await writes;
        Assert.InRange(load.Count("OpenShard") / (2.0 * gets.Count), 1, 1.07);
        Assert.Empty(load.Quarantines);
    });

    [Fact]
    public void Rare_slow_reads_are_hedged_within_the_budget() => DiskLoad.Run(async load =>
    {
        foreach (FaultyDrive drive in load.Store.Drives)
        {
            drive.Device = operation => operation == "ReadShard" && drive.CallsOf(operation) % 8 == 0
                ? load.Store.DelayAsync(TimeSpan.FromMilliseconds(100))
                : Task.CompletedTask;
        }

        List<double> gets = await load.RepeatAsync(1, 8, load.GetAsync);
        Assert.InRange(load.Count("ReadShard") / (2.0 * gets.Count), 1.01, 1.07);
    });

    [Theory]
    [InlineData(80, 2)]
    [InlineData(400, 3)]
    public void A_large_read_is_hedged_only_after_the_time_for_its_window(int windowMs, int opened) =>
        DiskLoad.Run(async load =>
        {
            RegisterKey key = QuorumFixture.Key("large");
            await DataStoreTests.PutAsync(load.Store, key, new byte[12 << 20]);
            await load.Store.SettleAsync();
            FaultyDrive first = load.Store.DrivesOf(key)[0];
            int reads = 0;
            first.Device = operation => load.Store.DelayAsync(
                TimeSpan.FromMilliseconds(operation == "ReadShard" && reads++ == 0 ? windowMs : 9));
            int before = load.Count("OpenShard");

            await DataStoreTests.GetAsync(load.Store, key, 0, 12 << 20);
            Assert.Equal(opened, load.Count("OpenShard") - before);
        });

    [Theory]
    [InlineData(200, false)]
    [InlineData(700, true)]
    public void A_drive_with_a_long_queue_misses_no_write(int queued, bool hasShards) => DiskLoad.Run(async load =>
    {
        DriveHandle busy = load.Store.Engine.HandleOf(load.Store.Drives[0].Id);
        Task others = load.RepeatAsync(queued, 8, () => busy.StatAsync().AsTask());
        List<double> puts = await load.RepeatAsync(1, 2, hasShards ? load.PutAsync : load.PutRecordAsync);
        await others;
        Assert.Empty(load.Quarantines);
        Assert.Equal(puts.Count, load.Store.Drives[0].CallsOf(hasShards ? "Seal" : "Accept"));
    });

    [Fact]
    public void Syncs_that_grow_slow_between_quick_reads_cause_no_quarantine() => DiskLoad.Run(async load =>
    {
        TimeSpan sync = TimeSpan.FromMilliseconds(400);
        load.Store.Drives[0].Device = operation =>
            operation is "Accept" or "Commit" ? load.Store.DelayAsync(sync) : load.Disks[0].ServeAsync(operation);
        Task gets = load.RepeatAsync(2, 4, load.GetAsync);
        await load.RepeatAsync(1, 0.5, load.PutRecordAsync);
        await load.Store.DelayAsync(TimeSpan.FromSeconds(2));
        sync *= 3;
        await load.PutRecordAsync();
        await gets;
        Assert.Empty(load.Quarantines);
    });

    [Fact]
    public void A_commit_waits_for_a_busy_drive_instead_of_reporting_it() => DiskLoad.Run(async load =>
    {
        DriveHandle busy = load.Store.Engine.HandleOf(load.Store.Drives[0].Id);
        List<DriveId> missed = [];
        load.Store.Engine.Commits.Missed = drive => missed.Add(drive.Id);
        Task others = load.RepeatAsync(60, 1, () => busy.StatAsync().AsTask());
        await load.PutRecordAsync();
        await others;
        Assert.Empty(missed);
    });

    [Fact]
    public void Background_calls_that_wait_cause_no_quarantine() => DiskLoad.Run(async load =>
    {
        load.Store.Drives[0].Device = operation => operation is "OpenShard" or "CreateShard"
            ? load.Store.DelayAsync(TimeSpan.FromSeconds(3))
            : Task.CompletedTask;
        using BackgroundScope scope = BackgroundScope.Begin(20);
        await load.PutAsync();
        await load.RepeatAsync(2, 2, load.GetAsync);
        Assert.Empty(load.Quarantines);
        Assert.DoesNotContain(load.Store.Engine.Drives, drive => drive.Timing.IsLate);
    });

    // With a share below 1, the other reads come from the cache, so the drive keeps responding.
    [Theory]
    [InlineData(1.0)]
    [InlineData(0.3)]
    public void Reads_that_hang_are_hedged_at_once_whatever_the_budget(double share) => DiskLoad.Run(async load =>
    {
        Array.ForEach(load.Disks, disk => disk.IsCached = _ => true);
        await load.RepeatAsync(4, 0.2, load.GetAsync);
        load.Disks[0].Hangs = operation => operation == "ReadShard" && load.Store.World.Random.Chance(share);
        Assert.InRange((await load.RepeatAsync(4, 1.5, load.GetAsync)).Max(), 20, 40);
    });

    [Fact]
    public void A_drive_that_hangs_among_saturated_ones_is_bypassed() => DiskLoad.Run(async load =>
    {
        Task<List<double>> gets = load.RepeatAsync(48, 5, load.GetAsync);
        await load.Store.DelayAsync(TimeSpan.FromSeconds(2));
        DateTimeOffset hung = load.Now;
        load.Disks[0].Hangs = _ => true;
        Assert.InRange((await gets).Max(), 0, 2200);
        Assert.InRange((Assert.Single(load.Quarantines) - hung).TotalSeconds, 0, 1.5);
    });

    [Theory]
    [InlineData(0)]
    [InlineData(8)]
    public void A_drive_that_hangs_only_for_writes_is_quarantined_in_a_second(int readers) => DiskLoad.Run(async load =>
    {
        Task gets = load.RepeatAsync(readers, 2, load.GetAsync);
        DateTimeOffset hung = load.Now;
        load.Disks[0].Hangs = operation => operation is "Prepare" or "Accept" or "Commit";
        await load.RepeatAsync(1, 2, load.PutRecordAsync);
        await gets;
        Assert.InRange((Assert.Single(load.Quarantines) - hung).TotalSeconds, 0, 1);
    });

    [Theory]
    [InlineData(1)]
    [InlineData(16)]
    public void Reads_avoid_a_drive_that_crawls_until_it_recovers(int clients) => DiskLoad.Run(async load =>
    {
        double healthy = (await load.RepeatAsync(clients, 2, load.GetAsync)).Average();
        load.Disks[0].Seek *= 30;
        await load.RepeatAsync(clients, 3, load.GetAsync);
        Assert.InRange((await load.RepeatAsync(clients, 4, load.GetAsync)).Average() / healthy, 0, 1.5);

        load.Disks[0].Seek /= 30;
        await load.RepeatAsync(1, 10, load.GetAsync);
        load.Store.Drives[0].Calls.Clear();
        List<double> gets = await load.RepeatAsync(1, 2, load.GetAsync);
        Assert.InRange(load.Store.Drives[0].CallsOf("ReadShard"), gets.Count / 4, gets.Count);
    });

    [Theory]
    [InlineData(1, false)]
    [InlineData(8, false)]
    [InlineData(4, true)]
    public void Uploads_stop_waiting_for_a_drive_that_crawls(int clients, bool isRemote) => DiskLoad.Run(async load =>
    {
        load.Store.Engine.HandleOf(load.Store.Drives[0].Id).Distance = isRemote ? 1 : 0;
        double healthy = (await load.RepeatAsync(clients, 2, load.PutAsync)).Average();
        load.Disks[0].Seek *= 40;
        await load.RepeatAsync(clients, 20, load.PutAsync);
        Assert.InRange((await load.RepeatAsync(clients, 2, load.PutAsync)).Average() / healthy, 0, 1.2);
    });
}
