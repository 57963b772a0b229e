using Cairn.Drives;
using Cairn.Drives.Index;
using Cairn.Drives.Local;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Scrub;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Healing;
using Xunit;

namespace Cairn.UnitTests.Objects.Scrub;

public sealed class DriveScrubbingTests
{
    // Regression: no timer takes so long a time. The drive was never checked, and the end of the node failed with its drives open.
    [Fact]
    public void Period_may_be_a_year() => Run(async (store, drive) =>
    {
        TimeSpan? pause = await Create(store, TimeSpan.FromDays(365), null).TakeTurnAsync(drive, default);

        Assert.NotNull(await ScrubNote.ReadAsync(drive, default));
        Assert.InRange(pause!.Value, TimeSpan.FromHours(1), TimeSpan.FromDays(49));
    });

    [Theory]
    [InlineData(false, 6, null, false)]
    [InlineData(false, 8, null, true)]
    [InlineData(true, 29, null, false)]
    [InlineData(true, 31, null, true)]
    [InlineData(true, 8, 7, true)]
    public void Slow_drive_is_scrubbed_monthly_by_default(bool isSlow, int age, int? days, bool isDue) =>
        Run(async (store, drive) =>
        {
            DateTimeOffset last = store.Engine.Environment.Time.GetUtcNow().AddDays(-age);
            await new ScrubNote(default, last) { IsSlow = isSlow }.WriteAsync(drive, default);
            await Create(store, TimeSpan.FromDays(1) * days, null).TakeTurnAsync(drive, default);
            Assert.Equal(isDue, (await ScrubNote.ReadAsync(drive, default))!.Completed > last);
        });

    // Twenty shards of 200 kB take 200 seconds.
    [Fact]
    public void Restart_keeps_the_position_and_the_progress() => Run(async (store, drive) =>
    {
        for (int key = 0; key < 20; key++)
        {
            await DriveHealingTests.PutAsync(store, QuorumFixture.Key($"key{key}"), 400_000);
        }

        await store.SettleAsync();
        await drive.WriteDocumentAsync("scrub", "0:\n1\n"u8.ToArray(), default);
        using CancellationTokenSource stop = new(TimeSpan.FromSeconds(145), store.Engine.Environment.Time);
        Task first = Create(store, null, 20_000).TakeTurnAsync(drive, stop.Token).AsTask();
        await store.DelayAsync(TimeSpan.FromSeconds(146));
        Assert.True(first.IsCanceled);

        DriveScrubbing restarted = Create(store, null, 20_000);
        Task second = restarted.TakeTurnAsync(drive, default).AsTask();
        await store.DelayAsync(TimeSpan.FromSeconds(21));
        JobProgress progress = restarted.Measure();
        Assert.InRange(progress.Share!.Value, 0.65, 0.85);
        await store.DelayAsync(progress.Remaining!.Value * 0.9);
        Assert.False(second.IsCompleted);
        await store.DelayAsync(progress.Remaining.Value * 0.2);
        Assert.True(second.IsCompletedSuccessfully);
    });

    [Theory]
    [InlineData(3_000, false)]
    [InlineData(3_000, true)]
    [InlineData(400_000, false)]
    [InlineData(400_000, true)]
    public void An_old_shard_gets_a_proof_only_if_the_others_agree(int size, bool isWrong) => Run(async (store, unused) =>
    {
        await DriveHealingTests.PutAsync(store, QuorumFixture.Key("key"), size);
        await store.SettleAsync();
        await store.Drives[0].Inner.DisposeAsync();
        DiskShards.Copy(store.DiskOf(isWrong ? 1 : 0), store.DiskOf(0));
        DiskShards.DropProofs(store.DiskOf(0));
        int repairs = 0;
        store.Engine.TryRepairContentAsync = (_, _, _) => new(++repairs < 0);

        LocalDrive drive = await ReopenAndScrubAsync(store);
        await using IShardReader shard = (await drive.OpenShardAsync(FindData(store), default)).Value;
        Assert.Equal((!isWrong, isWrong ? 1 : 0), (shard.IsProven, repairs));
    });

    [Fact]
    public void Each_upgrade_starts_one_scrub_as_soon_as_all_nodes_have_it() => Run(async (store, unused) =>
    {
        for (int upgrade = 0; upgrade < 2; upgrade++)
        {
            DataId data = await DriveHealingTests.PutAsync(store, QuorumFixture.Key($"key{upgrade}"), 3_000);
            await store.SettleAsync();
            await store.Drives[0].Inner.DisposeAsync();
            DiskShards.DropProofs(store.DiskOf(0));
            store.DiskOf(0).Tables.Apply([new IndexChange(IndexFamily.System, RecoveryKeys.Upgraded, default, true)]);
            await store.ReopenAsync(0);
            var drive = (LocalDrive)store.Drives[0].Inner;
            bool isComplete = false;
            DriveScrubbing scrubbing = new(store.Engine, new Healer(store.Engine, new HealOptions()), new ScrubOptions(null, null), "drive")
            {
                IsUpgradeCompleteAsync = _ => new(isComplete),
            };

            Assert.Equal(TimeSpan.FromMinutes(1), await scrubbing.TakeTurnAsync(drive, default));
            isComplete = true;
            await scrubbing.TakeTurnAsync(drive, default);

            await using IShardReader shard = (await drive.OpenShardAsync(data, default)).Value;
            Assert.True(shard.IsProven);
            DateTimeOffset completed = (await ScrubNote.ReadAsync(drive, default))!.Completed;
            await store.DelayAsync(TimeSpan.FromSeconds(2));
            await scrubbing.TakeTurnAsync(drive, default);
            Assert.Equal(completed, (await ScrubNote.ReadAsync(drive, default))!.Completed);
        }
    });

    [Theory]
    [InlineData(3_000, false)]
    [InlineData(3_000, true)]
    [InlineData(400_000, false)]
    [InlineData(400_000, true)]
    public void A_shard_of_a_neighbor_is_replaced(int size, bool hasItsEntry) => Run(async (store, unused) =>
    {
        await DriveHealingTests.PutAsync(store, QuorumFixture.Key("key"), size);
        await store.SettleAsync();
        List<string> right = DiskShards.Describe([store.DiskOf(0)]);
        await store.Drives[0].Inner.DisposeAsync();
        (hasItsEntry ? DiskShards.Swap : (Action<SimDisk, SimDisk>)DiskShards.Copy)(store.DiskOf(1), store.DiskOf(0));

        await ReopenAndScrubAsync(store);
        await store.SettleAsync();
        Assert.Equal(right, DiskShards.Describe([store.DiskOf(0)]));
    });

    // A zeroed pack yields rows without a name, and a neighbor's pack may yield those of other objects.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_unreadable_row_is_repaired_if_it_is_needed_and_dropped_if_not(bool namesAnother) => Run(async (store, unused) =>
    {
        DataId intact = await DriveHealingTests.PutAsync(store, QuorumFixture.Key("intact"), 3_000);
        DataId needed = await DriveHealingTests.PutAsync(store, QuorumFixture.Key("needed"), 3_001);
        await store.SettleAsync();
        SimTables tables = store.DiskOf(0).Tables;
        List<string> right = DiskShards.Describe([store.DiskOf(0)]);
        await store.Drives[0].Inner.DisposeAsync();
        byte[] damaged = namesAnother ? tables.Find(IndexFamily.Shards, ShardRow.Key(intact))!.Value : new byte[1_500];
        DataId[] shards = [needed, new DataId(1, 1)];
        tables.Apply(shards.Select(data => new IndexChange(IndexFamily.Shards, ShardRow.Key(data), damaged, false)));

        await ReopenAndScrubAsync(store);
        await store.SettleAsync();
        Assert.Equal(right, DiskShards.Describe([store.DiskOf(0)]));
    });

    [Fact]
    public void A_restore_of_shards_that_meets_misplaced_ones_queues_their_repair() => Run(async (store, drive) =>
    {
        RegisterKey key = QuorumFixture.Key("key");
        await DriveHealingTests.PutAsync(store, key, 400_000);
        await store.SettleAsync();
        RegisterEntry entry = (await drive.ReadAsync(key, null, withInline: false, default)).Value!.Entries[0];
        DiskShards.Swap(store.DiskOf(1), store.DiskOf(0));

        Partition partition = store.Engine.PartitionOf(key);
        await new ShardRestorer(store.Engine).RestoreAsync(partition, Proposal.Again(key, entry, 2, entry.Ballot), partition.All, default);
        Assert.Equal(1, store.Engine.Repairs.Count);
    });

    private static DataId FindData(QuorumFixture store) =>
        DataId.Read(store.DiskOf(0).Tables.Table(IndexFamily.Shards).Single().Key);

    private static async Task<LocalDrive> ReopenAndScrubAsync(QuorumFixture store)
    {
        await store.ReopenAsync(0);
        var drive = (LocalDrive)store.Drives[0].Inner;
        await drive.WriteDocumentAsync("scrub", "0:\n1\n"u8.ToArray(), default);
        await Create(store, null, null).TakeTurnAsync(drive, default);
        return drive;
    }

    private static DriveScrubbing Create(QuorumFixture store, TimeSpan? period, long? rate) =>
        new(store.Engine, new Healer(store.Engine, new HealOptions()), new ScrubOptions(period, rate), "drive");

    private static void Run(Func<QuorumFixture, LocalDrive, Task> scenario) =>
        QuorumFixture.Run(4, store => scenario(store, (LocalDrive)store.Drives[0].Inner), seeds: 1);
}
