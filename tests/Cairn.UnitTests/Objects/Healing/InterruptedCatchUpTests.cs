using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.TestSupport.Drives;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Healing;

/// <summary>The link to a drive breaks. Its own node sees no change, so the writer's node must continue.</summary>
public sealed class InterruptedCatchUpTests
{
    private const int Missed = 20;

    [Theory]
    [InlineData(0)]
    [InlineData(Missed / 2)]
    public void A_catch_up_continues_when_its_drive_returns(int copied) => QuorumFixture.Run(4, async store =>
    {
        Healer healer = new(store.Engine, new());
        FaultyDrive target = store.Drives[0];
        DriveHandle handle = store.Engine.HandleOf(target.Id);
        handle.Distance = 1;
        target.IsOffline = true;
        for (int write = 0; write < Missed; write++)
        {
            await store.WriteAsync(QuorumFixture.Key($"k{write}"), "x");
        }

        await store.SettleAsync();
        int accepts = 0;
        target.Refuse = operation =>
        {
            target.IsOffline |= operation == "Accept" && ++accepts > copied;
            return target.IsOffline ? DriveFault.Offline : DriveFault.None;
        };
        await ReconnectAsync();
        Assert.False(healer.IsBusy(handle));
        Assert.Equal(copied, await CountKeysAsync(target.Inner));

        target.Refuse = null;
        await ReconnectAsync();
        Assert.Equal(Missed, await CountKeysAsync(target.Inner));
        Assert.True(healer.GetStatus().IsWhole);
        foreach (FaultyDrive source in store.Drives)
        {
            Assert.Empty(await Expect.Ok(source.ListMissedAsync(target.Id, null, Missed, default)));
        }

        Task ReconnectAsync()
        {
            target.IsOffline = false;
            healer.OnDriveChanged();
            return store.DelayAsync(TimeSpan.FromMinutes(1));
        }
    }, seeds: 2);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_run_stays_owed_if_its_drive_leaves_first(bool leaves) => QuorumFixture.Run(4, async store =>
    {
        DriveHealing healing = new(store.Engine, store.Engine.HandleOf(store.Drives[0].Id), new(), onRangeEnded: () => { });
        healing.Want();
        store.Drives[0].IsOffline = leaves;
        await store.SettleAsync();
        Assert.Equal(leaves, healing.IsOwed);
    }, seeds: 1);

    private static async Task<int> CountKeysAsync(IDrive drive)
    {
        int count = 0;
        for (int write = 0; write < Missed; write++)
        {
            var view = await Expect.Ok(drive.ReadAsync(QuorumFixture.Key($"k{write}"), null, false, default));
            count += view.Entries.Count > 0 ? 1 : 0;
        }

        return count;
    }
}
