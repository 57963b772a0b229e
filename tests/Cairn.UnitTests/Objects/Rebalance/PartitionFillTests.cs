using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Healing;
using Xunit;

namespace Cairn.UnitTests.Objects.Rebalance;

/// <summary>Five drives, each a node; a position of one partition is on its way to the drive that does not have it yet.</summary>
public sealed class PartitionFillTests
{
    private static readonly RegisterKey Key = QuorumFixture.Key("a");

    private static readonly BucketGate Closed = new(new BucketId(8), Attempt: 1, IsClosed: true);

    // Regression: no answer was taken for "no bucket is closed", and a write that came very late could be acknowledged into a
    // bucket that was gone.
    [Fact]
    public void Nothing_is_filled_while_too_few_drives_tell_which_buckets_are_closed() => Run(async (store, engine, move) =>
    {
        foreach (FaultyDrive drive in store.Drives)
        {
            drive.Refuse = static called => called == "ListBucketGates" ? DriveFault.Timeout : DriveFault.None;
        }

        Assert.Empty(await FillAsync(engine, move));
        Array.ForEach(store.Drives, static drive => drive.Refuse = null);
        Assert.Single(await FillAsync(engine, move));
        Assert.Equal([Closed], await GatesAsync(store, move));
    });

    [Fact]
    public void Closed_buckets_are_told_by_others_where_the_drive_that_leaves_does_not() => Run(async (store, engine, move) =>
    {
        DriveId leaving = move.Drives[0].Members[0].Id;
        store.Drives.Single(drive => drive.Id == leaving).Refuse =
            static called => called == "ListBucketGates" ? DriveFault.Timeout : DriveFault.None;
        Assert.Single(await FillAsync(engine, move));
        Assert.Equal([Closed], await GatesAsync(store, move));
    });

    [Fact]
    public void Drives_are_asked_for_the_partitions_that_move_only() => Run(async (store, engine, move) =>
    {
        List<PartitionFilter?> asked = [];
        foreach (FaultyDrive drive in store.Drives)
        {
            drive.RefuseList = request =>
            {
                // The buckets themselves come from the quorum.
                if (request.AllVersions)
                {
                    asked.Add(request.Partitions);
                }

                return DriveFault.None;
            };
        }

        Assert.Single(await FillAsync(engine, move));
        Assert.NotEmpty(asked);
        byte[] expected = PartitionFilter.Of([move.Index]).Bits.ToArray();
        Assert.All(asked, filter => Assert.Equal(expected, filter!.Bits.ToArray()));
    });

    [Fact]
    public void A_node_fills_its_own_drives_and_the_leading_one_leaves_them_to_it() => Run(async (store, engine, move) =>
    {
        LayoutOfOne register = new(engine.Layout) { AreMoving = true };
        register.Set(_ => engine.Layout.Progress.Floor);
        string arriving = engine.Layout.Drives[PartitionFill.ArrivingOf(move).Index].Node;
        string[] nodes = [.. engine.Layout.Drives.Select(drive => drive.Node).Order(StringComparer.Ordinal)];
        Assert.NotEqual(nodes[0], arriving);
        foreach (string node in nodes.Where(node => node != arriving))
        {
            await MoverOf(engine, register, node).StepAsync(default);
            Assert.Single(register.Layout.Progress.Joints);
        }

        await MoverOf(engine, register, arriving).StepAsync(default);
        Assert.Empty(register.Layout.Progress.Joints);
        Assert.NotEmpty((await store.Drives.Single(drive => drive.Id == PartitionFill.ArrivingOf(move).Id)
            .Inner.ReadAsync(Key, null, false, default)).Value.Entries);
    });

    // Nodes end their shares at different times. Each would otherwise begin anew whenever another one has ended.
    [Fact]
    public void What_was_filled_holds_though_others_have_changed_the_layout_meanwhile() => Run(async (store, engine, move) =>
    {
        LayoutOfOne register = new(engine.Layout) { AreMoving = true };
        register.Set(_ => engine.Layout.Progress.Floor);
        store.Drives[0].RefuseList = _ =>
        {
            register.Layout = register.Layout.Epoch == engine.Layout.Epoch
                ? LayoutSteps.Stop(register.Layout, isStopped: true)
                : register.Layout;
            return DriveFault.None;
        };
        string arriving = engine.Layout.Drives[PartitionFill.ArrivingOf(move).Index].Node;
        Assert.Equal(MoveStep.Done, await MoverOf(engine, register, arriving).StepAsync(default));
        Assert.Empty(register.Layout.Progress.Joints);
        Assert.True(register.Layout.Progress.IsStopped);
    });

    [Fact]
    public void Repeated_batch_opens_each_shard_once_and_copies_nothing() => Run(async (store, engine, move) =>
    {
        await DriveHealingTests.PutAsync(store, Key, 400_000);
        await store.SettleAsync();
        Assert.Single(await FillAsync(engine, move));
        Array.ForEach(store.Drives, static drive => drive.Calls.Clear());

        Assert.Single(await FillAsync(engine, move));
        Assert.Equal(1, store.Drives.Sum(drive => drive.CallsOf("OpenShard")));
        Assert.Equal(0, store.Drives.Sum(drive => drive.CallsOf("CreateShard")));
    });

    [Fact]
    public void Value_that_the_leaving_drive_missed_is_copied_from_the_others() => Run(async (store, engine, move) =>
    {
        FaultyDrive leaving = store.Drives.Single(drive => drive.Id == move.Drives[0].Members[0].Id);
        await store.SettleAsync();
        Assert.Equal(DriveFault.None, await leaving.EvictAsync(Key, default));

        Assert.Single(await FillAsync(engine, move));
        IDrive arriving = PartitionFill.ArrivingOf(move).Drive!;
        Assert.True(Assert.Single((await arriving.ReadAsync(Key, null, false, default)).Value.Entries).IsCommitted);
    });

    private static LayoutMover MoverOf(StoreEngine engine, LayoutOfOne register, string node) =>
        new(engine, register, node, new MoveOptions { Patience = TimeSpan.Zero });

    private static void Run(Func<QuorumFixture, StoreEngine, Partition, Task> scenario) => QuorumFixture.Run(
        5,
        async store =>
        {
            await store.MakeBucketAsync();
            Assert.True((await store.WriteAsync(Key, "value")).IsOk);
            await store.SettleAsync();
            StoreLayout layout = store.Engine.Layout;
            int partition = StoreLayout.PartitionOf(Key);
            ushort[] present = layout.DrivesOf(partition).ToArray();
            int arriving = Enumerable.Range(0, 5).Single(drive => !present.Contains((ushort)drive));
            foreach (FaultyDrive drive in store.Drives.Where(drive => drive.Id != layout.Drives[arriving].Id))
            {
                Assert.Equal(DriveFault.None, await drive.SetBucketGateAsync(Closed, default));
            }

            StoreLayout joint = LayoutSteps.Begin(layout, [new PartitionMove(partition, 0, present[0], (ushort)arriving)]);
            await using StoreEngine engine = store.Compose(LayoutSteps.RaiseFloor(joint, joint.Epoch), store.Drives);
            await scenario(store, engine, engine.PartitionOf(Key));
        },
        // The drive that the partition does not have is that of the last node, which never leads.
        relayout: layout =>
        {
            StoreLayout planned = LayoutPlanner.PlanFirst(
                [.. layout.Drives.Select((drive, number) => drive with { Node = "node" + number })]);
            ushort[] members = planned.DrivesOf(StoreLayout.PartitionOf(Key)).ToArray();
            return new StoreLayout(
                planned.Epoch,
                [.. planned.Drives.Select((drive, number) => members.Contains((ushort)number) ? drive : drive with { Node = "node9" })],
                planned.Width,
                planned.StandardParity,
                planned.ReducedParity,
                planned.Table.ToArray());
        });

    private static ValueTask<IReadOnlyList<Partition>> FillAsync(StoreEngine engine, Partition move) =>
        new PartitionFill(
            engine,
            new MoveProgress(engine.Environment.Time, new MoveNote([])),
            new ChangeForecast(engine.Environment.Time)).RunAsync([move], default);

    private static async Task<IReadOnlyList<BucketGate>> GatesAsync(QuorumFixture store, Partition move)
    {
        DriveId arriving = PartitionFill.ArrivingOf(move).Id;
        return (await store.Drives.Single(drive => drive.Id == arriving).Inner.ListBucketGatesAsync(null, 10, default)).Value;
    }
}
