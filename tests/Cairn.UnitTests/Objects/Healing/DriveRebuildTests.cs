using Cairn.Drives;
using Cairn.Drives.Index;
using Cairn.Drives.Local;
using Cairn.Drives.Marks;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Drives.Shards;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Data;
using Xunit;

namespace Cairn.UnitTests.Objects.Healing;

/// <summary>Runs single passes for the first drive. Each has new state, as after a restart of the node.</summary>
public sealed class DriveRebuildTests
{
    private const int FileSize = 300_000;

    [Fact]
    public void Each_shard_costs_two_reads_spread_over_the_sources_and_a_fraction_of_a_sync() => Run(async store =>
    {
        const int Count = 300;
        List<DataId> written = await FillAsync(store, Count, size: 100);
        await store.ReplaceAsync(0);
        LocalDrive target = (LocalDrive)store.Drives[0].Inner;
        WatchedDrive source = new(store.Drives[1].Inner);
        store.Drives[1].Inner = source;

        Assert.True((await PassAsync(store)).IsComplete);

        Assert.Equal(2 * Count, store.Drives[1..].Sum(drive => drive.CallsOf("OpenShard")));
        Assert.All(store.Drives[1..], drive => Assert.InRange(drive.CallsOf("OpenShard"), 170, 230));
        Assert.Equal(Count, store.Drives[0].CallsOf("OpenShard"));
        Assert.InRange(target.BatchCount, 1, Count / 2);
        Assert.All(source.Opened[..30], data => Assert.InRange(written.IndexOf(data), 0, Count / 2));
    });

    [Fact]
    public void A_restart_keeps_the_progress_and_visits_only_what_is_missing() => Run(async store =>
    {
        List<DataId> written = await FillAsync(store, 20, FileSize);
        await store.ReplaceAsync(0);
        FaultyDrive target = store.Drives[0];
        target.Refuse = call => call == "CreateShard" && target.CallsOf(call) > 15 ? DriveFault.Full : DriveFault.None;
        Assert.False((await PassAsync(store)).IsComplete);
        target.Refuse = null;
        await store.ReopenAsync(0);
        Assert.Equal(0.75, (double)target.Rebuild!.Done / target.Rebuild.Total, 0.01);

        (bool isComplete, HealProgress progress) = await PassAsync(store);

        Assert.True(isComplete);
        Assert.Equal(5, progress.Objects);
        Assert.InRange(target.CallsOf("OpenShard"), 5, 10);
        Assert.Equal(target.Rebuild.Total, target.Rebuild.Done);
        await ExpectShardsAsync(store, written);
    });

    [Theory]
    [InlineData(RegisterSpace.Documents, 0, "z")]
    [InlineData(RegisterSpace.Objects, 7, "key5")]
    [InlineData(RegisterSpace.Parts, 7, "")]
    [InlineData(RegisterSpace.Objects, 8, "key5")]
    public void No_position_hides_a_value(RegisterSpace space, ulong bucket, string name) => Run(async store =>
    {
        List<DataId> written = await FillAsync(store, 10, size: 100);
        await store.ReplaceAsync(0);
        RegisterKey position = RegisterKey.Of(space, new BucketId(bucket), QuorumFixture.Key(name).Name.Span);
        store.Drives[0].SaveRebuild(store.Drives[0].Rebuild! with { Position = position });
        await store.ReopenAsync(0);
        Assert.Equal(position, store.Drives[0].Rebuild!.Position);

        Assert.True((await PassAsync(store)).IsComplete);

        await ExpectShardsAsync(store, written);
    });

    [Fact]
    public void Inherited_shards_are_opened_until_all_are_there_and_again_after_the_next_loss() => Run(async store =>
    {
        List<DataId> written = await FillAsync(store, 4, FileSize);
        FaultyDrive target = store.Drives[0];
        foreach (DataId lost in written[1..3])
        {
            await store.ReopenAsync(0, lostWrites: true);
            await store.ReopenAsync(0);
            store.LoseFile(0, lost);
            target.Refuse = call => call == "ReplaceShard" ? DriveFault.Full : DriveFault.None;
            Assert.False((await PassAsync(store)).IsComplete);
            target.Refuse = null;
            Assert.True((await PassAsync(store)).IsComplete);
            await ExpectShardsAsync(store, written);
            await store.ReopenAsync(0);

            Assert.True((await PassAsync(store)).IsComplete);
            Assert.Equal(0, target.CallsOf("OpenShard") + target.CallsOf("Read"));
        }
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replaced_or_restored_drive_ignores_the_checkpoint_of_its_last_recovery(bool isReplaced) =>
        Run(async store =>
        {
            await store.ReplaceAsync(0);
            FaultyDrive target = store.Drives[0];
            RebuildCheckpoint stale = target.Rebuild! with { Position = QuorumFixture.Key("z") };
            target.SaveRebuild(stale);
            if (isReplaced)
            {
                await store.ReplaceAsync(0);
            }
            else
            {
                DriveMarks marks = ((LocalDrive)target.Inner).Marks;
                await marks.TrustAsync(run: 1, []);
                DriveMark own = marks.Testify().Runs[^1];
                Assert.True(marks.TrySuspect(store.Drives[1].Id, own with { Run = 2, Count = own.Count + 1 }, isRefused: false));
                Assert.True(await marks.TryBeginPruningAsync());
                DriveResult<DriveMark> pruned = await marks.EndPruningAsync();
                Assert.True(pruned.IsOk);
            }

            target.SaveRebuild(stale);
            await store.ReopenAsync(0);

            Assert.Null(target.Rebuild!.Position);
        });

    [Fact]
    public void Values_that_single_sources_lack_are_merged_even_if_the_target_cannot_be_listed() => Run(async store =>
    {
        await store.MakeBucketAsync();
        List<DataId> written = [];
        for (int version = 0; version < 12; version++)
        {
            store.Drives[1 + (version % 3)].IsOffline = true;
            written.Add(await PutAsync(store, "key" + (version % 8), size: 100));
            await store.SettleAsync();
            store.Drives[1 + (version % 3)].IsOffline = false;
        }

        await store.ReplaceAsync(0);
        store.Drives[0].RefuseList = _ => DriveFault.Corrupt;

        Assert.True((await PassAsync(store)).IsComplete);

        Assert.Equal(0, store.Drives.Sum(drive => drive.CallsOf("Prepare")));
        await ExpectShardsAsync(store, written);
    });

    // A lost log leaves these rows if RocksDB had flushed only the heads.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Heads_that_outlived_the_other_families_get_their_shards_back(bool restarts) => Run(async store =>
    {
        List<DataId> written = await FillAsync(store, 4, size: 100);
        IndexBatch loss = new();
        loss.Delete(IndexFamily.System, SystemRow.HighestKey);
        written.ForEach(data => loss.Delete(IndexFamily.Shards, ShardRow.Key(data)));
        await store.Drives[0].Inner.DisposeAsync();
        await using (SimIndex index = await SimIndex.OpenAsync(store.DiskOf(0).Mount(), store.World.Root))
        {
            await index.WriteAsync(loss);
        }

        await store.ReopenAsync(0, lostWrites: true);
        if (restarts)
        {
            await store.ReopenAsync(0);
        }

        Assert.True((await PassAsync(store)).IsComplete);

        await ExpectShardsAsync(store, written);
    });

    [Fact]
    public void A_file_with_a_damaged_header_is_avoided_during_a_move_and_replaced_by_a_rebuild() => Run(async store =>
    {
        DataId data = Assert.Single(await FillAsync(store, 1, FileSize));
        store.DiskOf(0).Names.Find(ShardFiles.PathOf(data))!.Flip(0, 1);
        DriveReplica target = await FindHolderAsync(0);
        JointReplica joint = new(target, await FindHolderAsync(1));
        await using (IShardReader reader = (await joint.OpenShardAsync(data)).Value)
        {
            Assert.True((await reader.ReadAsync(0, new byte[1], CancellationToken.None)).IsOk);
        }

        await store.ReopenAsync(0, lostWrites: true);
        Assert.True((await PassAsync(store)).IsComplete);

        Assert.True((await RegisterHealer.ReadBackAsync(target, data)).IsOk);

        async Task<DriveReplica> FindHolderAsync(int drive)
        {
            DriveHandle handle = store.Engine.HandleOf(store.Drives[drive].Id);
            await using IShardReader shard = (await handle.OpenShardAsync(data)).Value;
            return new DriveReplica(handle, epoch: 0, shard.Label!.Value.Position);
        }
    });

    private static void Run(Func<QuorumFixture, Task> scenario) => QuorumFixture.Run(4, scenario, seeds: 1);

    private static async Task<(bool IsComplete, HealProgress Progress)> PassAsync(QuorumFixture store)
    {
        Array.ForEach(store.Drives, drive => drive.Calls.Clear());
        HealProgress progress = new(store.Engine.Environment.Time);
        progress.Begin(HealActivity.Rebuilding);
        DriveRebuild rebuild = new(store.Engine, store.Engine.Jobs.Add("heal"));
        bool isComplete = await rebuild.RunAsync(store.Engine.HandleOf(store.Drives[0].Id), progress, default);
        await store.SettleAsync();
        return (isComplete, progress);
    }

    private static async Task ExpectShardsAsync(QuorumFixture store, List<DataId> written)
    {
        DriveHandle target = store.Engine.HandleOf(store.Drives[0].Id);
        foreach (DataId data in written)
        {
            DriveResult<IShardReader> opened = await target.OpenShardAsync(data);
            Assert.Equal(DriveFault.None, opened.Fault);
            await opened.Value.DisposeAsync();
        }
    }

    // The order of the keys differs from the order of writing.
    private static async Task<List<DataId>> FillAsync(QuorumFixture store, int count, int size)
    {
        await store.MakeBucketAsync();
        List<DataId> written = [];
        for (int left = count; left > 0; left--)
        {
            written.Add(await PutAsync(store, "key" + left, size));
        }

        await store.SettleAsync();
        return written;
    }

    private static async Task<DataId> PutAsync(QuorumFixture store, string name, int size)
    {
        RegisterKey key = QuorumFixture.Key(name);
        using MemoryBody body = new(new byte[size]);
        StagedData staged =
            (await store.Engine.Data.StageAsync(key, StorageClasses.Standard, null, body, default)).Value!;
        RegisterDraft draft = new() { Slot = null, Body = PlainRecords.Encode("value", staged.Piece), Staged = staged };
        Assert.True((await store.Quorum.WriteAsync(key, draft, default)).IsOk);
        return staged.Piece.Id;
    }

    private sealed class WatchedDrive(IDrive inner) : DelegatingDrive(inner)
    {
        public List<DataId> Opened { get; } = [];

        public override ValueTask<DriveResult<IShardReader>> OpenShardAsync(
            DataId data, CancellationToken cancellationToken)
        {
            Opened.Add(data);
            return base.OpenShardAsync(data, cancellationToken);
        }
    }
}
