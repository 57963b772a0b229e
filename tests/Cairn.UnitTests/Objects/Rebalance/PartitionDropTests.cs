using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Rebalance;

public sealed class PartitionDropTests
{
    private static readonly RegisterKey Key = QuorumFixture.Key("a");

    // Regression: only buckets that exist were looked through. What a former drive had of others stayed there for ever.
    [Fact]
    public void What_a_drive_has_kept_of_a_removed_bucket_is_dropped() => QuorumFixture.Run(4, async store =>
    {
        Assert.True((await store.WriteAsync(Key, "text")).IsOk);
        await store.SettleAsync();
        FaultyDrive former = store.DrivesOf(Key)[0];
        foreach (FaultyDrive drive in store.Drives.Where(drive => drive != former))
        {
            BucketGate closed = new(new BucketId(7), Attempt: 1, IsClosed: true);
            Assert.Equal(DriveFault.None, await drive.SetBucketGateAsync(closed, default));
        }

        Leftover left = new(store.Engine.HandleOf(former.Id).Index, StoreLayout.PartitionOf(Key), 0);
        PartitionDrop drop = new(store.Engine);
        Assert.Equal([left], await drop.RunAsync([left], store.Engine.Layout.CallEpoch, default));
        Assert.Empty((await former.Inner.ReadAsync(Key, null, false, default)).Value.Entries);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_lone_copy_goes_only_if_its_partition_can_be_asked(bool canBeAsked) => QuorumFixture.Run(4, async store =>
    {
        await store.MakeBucketAsync();
        FaultyDrive former = store.DrivesOf(Key)[0];
        RegisterEntry copy = DriveFixture.NullEntry(store.Engine.Clock.Next(), "only here") with { ShardIndex = 1 };
        await Expect.Ok(former.AcceptAsync(new AcceptRequest(Key, copy, null, false), default));
        await Expect.Ok(former.CommitAsync(new CommitRequest(Key, copy.Slot, copy.Ballot, []), default));
        foreach (FaultyDrive drive in store.Drives.Where(drive => drive != former && !canBeAsked))
        {
            drive.Refuse = static called => called == "Read" ? DriveFault.Timeout : DriveFault.None;
        }

        Leftover left = new(store.Engine.HandleOf(former.Id).Index, StoreLayout.PartitionOf(Key), 0);
        PartitionDrop drop = new(store.Engine);
        Assert.Equal(canBeAsked ? 1 : 0, (await drop.RunAsync([left], store.Engine.Layout.CallEpoch, default)).Count);
        Assert.Equal(canBeAsked ? 0 : 1, (await former.Inner.ReadAsync(Key, null, false, default)).Value.Entries.Count);
    });

    [Fact]
    public void Nothing_counts_as_dropped_while_too_few_drives_tell_of_removed_buckets() => QuorumFixture.Run(4, async store =>
    {
        Leftover left = new(0, StoreLayout.PartitionOf(Key), 0);
        foreach (FaultyDrive drive in store.Drives)
        {
            drive.Refuse = static called => called == "ListBucketGates" ? DriveFault.Timeout : DriveFault.None;
        }

        Assert.Empty(await new PartitionDrop(store.Engine).RunAsync([left], store.Engine.Layout.CallEpoch, default));
    });
}
