using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Quorum;
using Xunit;

namespace Cairn.UnitTests.Objects.Healing;

/// <summary>Counts the calls with which a drive catches up after a quarantine.</summary>
public sealed class CatchUpCostTests
{
    private const int Missed = 100;

    [Fact]
    public void A_delete_during_a_catch_up_causes_no_writes_on_the_sources() => QuorumFixture.Run(4, async store =>
    {
        Healer healer = new(store.Engine, new());
        store.Engine.Tombstones.GetPeriod = () => TimeSpan.FromMilliseconds(100);
        store.Engine.Tombstones.ExchangeMarksAsync =
            () => Task.FromResult(store.Drives.Select(drive => drive.Id).ToHashSet());
        RegisterKey gone = QuorumFixture.Key("gone");
        await store.WriteAsync(gone, "x");
        FaultyDrive target = store.Drives[0];
        DriveHandle handle = store.Engine.HandleOf(target.Id);
        handle.Timing.IsDoubted = true;
        for (int write = 0; write < Missed; write++)
        {
            await store.WriteAsync(QuorumFixture.Key($"k{write}"), "x");
        }

        target.Hang("ListMissed");
        handle.Timing.IsDoubted = false;
        target.Device = new QueuedDisk(store.World).ServeAsync;
        RegisterDraft removal = new() { Slot = VersionId.Null, IsRemoval = true };
        await store.Quorum.MutateAsync(gone, VersionId.Null, _ => MutationDecision.Accept(removal), default);
        await store.DelayAsync(TimeSpan.FromMilliseconds(50));
        Array.ForEach(store.Drives, drive => drive.Calls.Clear());
        target.Release();
        double worstError = 0;
        while (healer.GetStatus().Drives[handle.Index] is { IsComplete: false } status)
        {
            double error = Math.Abs(status.Progress - (status.Objects / (double)Missed));
            worstError = Math.Max(worstError, status.Activity == HealActivity.Catching ? error : 0);
            await store.DelayAsync(TimeSpan.FromMilliseconds(50));
        }

        Assert.All(store.Drives[1..], source => Assert.Equal(0, source.CallsOf("Prepare") + source.CallsOf("Accept")));
        Assert.Equal(Missed, target.CallsOf("Accept"));
        Assert.InRange(target.CallsOf("Read"), 0, (2 * Missed) + 2);
        Assert.InRange(worstError, 0, 0.02);
        await store.SettleAsync();
        Assert.All(store.Drives, drive => Assert.Equal(1, drive.CallsOf("Forget")));
    }, seeds: 2);

    [Theory]
    [InlineData(1000, 0)]
    [InlineData(60_000, 0.03)]
    public void A_write_in_several_journals_counts_once(int writes, double error)
    {
        MissedCount count = new();
        RegisterKey key = QuorumFixture.Key("a");
        for (int line = 0; line < 3 * writes; line++)
        {
            count.Add(new MissedWrite(default, key, VersionId.Null, new Ballot((ulong)(line % writes), 7)));
        }

        Assert.InRange(count.Value, writes * (1 - error), writes * (1 + error));
    }
}
