using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Healing;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Objects.Rebalance;

/// <summary>Changes of the layout end although a version cannot be read, and keep what is left of it.</summary>
public sealed class LostVersionMoveTests
{
    [Fact]
    public void Move_keeps_the_last_shard_of_a_lost_version() => ChangingStore.Run(4, 5, async store =>
    {
        await store.PutAsync("key", 600_000);
        await store.Disks.SettleAsync();
        DataId data = Assert.Single(await store.ListAsync(0)).Entry.Data[0];
        Array.ForEach([1, 2, 3], drive => store.Disks.LoseFile(drive, data));

        await store.DrainAsync(0);
        await store.FinishAsync();

        DriveResult<IShardReader> opened = await store.Drives[4].Inner.OpenShardAsync(data, default);
        Assert.True(opened.IsOk);
        await opened.Value.DisposeAsync();
    });

    [Fact]
    public void Undecided_write_outlasts_the_drain_of_a_dead_drive_and_a_change_of_the_code() =>
        ChangingStore.Run(3, 5, async store =>
        {
            await InterruptAsync(store);

            await store.DrainAsync(0);
            await store.Disks.DelayAsync(LostShards.AbsenceTimeout);
            await store.FinishAsync();
            await store.WidenAsync(4);
            await store.FinishAsync();

            LostVersion lost = Assert.Single((await store.Store.Lost.ListAsync(null, 10, default)).Versions);
            Assert.Null(await store.Store.Lost.RevertAsync(lost.Id, isForced: false, default));
            await store.Disks.DelayAsync(TimeSpan.FromSeconds(10));
            await store.AssertReadableAsync(0, 1, 2);
        });

    [Fact]
    public void Earlier_state_is_kept_only_after_older_releases_are_shut_out() => ChangingStore.Run(3, 3, async store =>
    {
        store.Report = standing => standing with { Version = ProtocolRange.WithCodeChanges };
        await InterruptAsync(store);
        await store.Disks.DelayAsync(LostShards.AbsenceTimeout + TimeSpan.FromMinutes(3));
        Assert.Empty(await store.ListAsync(1, RegisterSpace.Fallbacks));

        store.Report = _ => null;
        await store.Disks.DelayAsync(TimeSpan.FromMinutes(1));

        Assert.Single(await store.ListAsync(1, RegisterSpace.Fallbacks));
        Assert.Equal(ProtocolRange.WithRecovery, store.Layout.LeastVersion);
    });

    private static async Task InterruptAsync(ChangingStore store)
    {
        (await store.Store.UpdateBucketAsync(
            ChangingStore.Bucket, bucket => bucket with { Versioning = BucketVersioning.Suspended }, default))
                .Demand();
        await store.PutAsync("key", 20_000);
        await store.Disks.SettleAsync();
        RegisterEntry old = Assert.Single(await store.ListAsync(1)).Entry;
        RegisterEntry interrupted = old with
        {
            Birth = old.Ballot.Next,
            Ballot = old.Ballot.Next,
            IsCommitted = false,
            Data = [default],
        };
        RegisterKey key = RegisterKey.Of(RegisterSpace.Objects, store.BucketId, "key"u8);
        AcceptRequest request = new(key, interrupted, new byte[10_000], HasInline: true);
        Assert.True((await store.Drives[1].AcceptAsync(request, default)).Value.IsAccepted);
        store.Drives[0].IsOffline = true;
    }
}
