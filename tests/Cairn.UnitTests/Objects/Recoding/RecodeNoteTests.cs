using Cairn.Drives;
using Cairn.Objects.Changes;
using Cairn.Objects.Swaps;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Recoding;

/// <summary>The change log learns of every change by a client, and of no swap.</summary>
public sealed class RecodeNoteTests
{
    private const string Follower = "me";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Swap_is_not_noted_by_any_node_and_later_tags_are(bool isCommitLost) =>
        CodeChangeRig.Run("2+2", "4+4", async rig =>
        {
            await rig.PutAsync("a", [1]);
            await rig.AdvanceAsync();
            await rig.Store.Changes.FollowAsync(Follower, default);
            RefuseCommits(rig.Fixture.OtherDrives, isCommitLost);

            Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync("a"));

            await rig.Fixture.SettleAsync();
            RefuseCommits(rig.Fixture.OtherDrives, false);
            Assert.Empty(await ReadChangesAsync(rig));
            Assert.All(rig.Fixture.Drives, drive => Assert.Empty(drive.FindPending(TimeSpan.Zero)));
            await rig.Store.SetTagsAsync(StoreFixture.Bucket, "a", null, [new("k", "v")], null, default);
            Assert.True(Assert.Single(await ReadChangesAsync(rig)).IsAmendment);
        });

    // With one drive, the swap finds the value certain and has no reason to write it back, which would note it too.
    [Fact]
    public void Swap_waits_for_the_note_of_an_uncommitted_write() => CodeChangeRig.Run("1+0", "2+2", async rig =>
    {
        await rig.Store.Changes.FollowAsync(Follower, default);
        await rig.Fixture.SettleAsync();
        RefuseCommits(rig.Fixture.Drives, true);
        await rig.PutAsync("a", [1]);
        await rig.AdvanceAsync();

        Assert.Equal(RecodeVerdict.Unavailable, await rig.RecodeAsync("a"));

        RefuseCommits(rig.Fixture.Drives, false);
        Assert.Contains(await ReadChangesAsync(rig), change => change is { Key: "a", IsAmendment: false });
        await rig.RecodeAsync("a");
        Assert.Equal([rig.Code], await rig.ReadCodesAsync(rig.KeyOf("a")));
    });

    private static void RefuseCommits(FaultyDrive[] drives, bool isRefused) => Array.ForEach(
        drives, drive => drive.Refuse = called => isRefused && called == "Commit" ? DriveFault.Busy : DriveFault.None);

    private static async Task<IReadOnlyList<ObjectChange>> ReadChangesAsync(CodeChangeRig rig)
    {
        await rig.Fixture.DelayAsync(TimeSpan.FromSeconds(10));
        return (await rig.Store.Changes.ReadAsync(Follower, null, default)).Value!.Changes;
    }
}
