using Cairn.Drives.Shards;
using Cairn.Objects.Store;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Recoding;
using Cairn.UnitTests.Objects.Store;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static Cairn.UnitTests.Objects.Healing.ContentCheckTests;

namespace Cairn.UnitTests.Objects.Safety;

/// <remarks>Method: one drive loses a shard, and another coordinator changes the version at each moment of a check in turn.</remarks>
[Trait("suite", "slow")]
public sealed class RepairRaceTests
{
    private const string Bucket = StoreFixture.Bucket;
    private const int Size = 140_000;

    [Theory]
    [InlineData("recode")]
    [InlineData("overwrite")]
    [InlineData("tag")]
    [InlineData("delete")]
    public void Check_repairs_a_version_that_changes_at_any_moment(string change)
    {
        int moment = 0;
        bool hasChanged = true;
        while (hasChanged)
        {
            moment++;
            CodeChangeRig.Run("2+2", "3+1", async rig => hasChanged = await RaceAsync(rig, change, moment));
        }

        Assert.True(moment > 20, "The check made too few calls to have repaired the shard.");
    }

    /// <returns>False if the check ended before that moment.</returns>
    private static async Task<bool> RaceAsync(CodeChangeRig rig, string change, int moment)
    {
        await LoseShardAsync(rig, changesCode: change == "recode");
        int calls = 0;
        Task? changing = null;
        foreach (FaultyDrive drive in rig.Fixture.Drives)
        {
            // At even moments the check waits for the change, and at odd ones both go on together.
            drive.Device = operation =>
            {
                changing ??= operation != "List" && ++calls == moment ? ChangeAsync(rig, change) : null;
                return moment % 2 == 0 && changing is not null ? changing : Task.CompletedTask;
            };
        }

        Assert.True((await CheckAsync(rig.Fixture, Bucket)).IsWhole, $"The check reports damage after a change at call {moment}.");
        Array.ForEach(rig.Fixture.Drives, drive => drive.Device = null);
        await (changing ?? Task.CompletedTask);
        Assert.True(
            await CheckAsync(rig.Fixture, Bucket) is { IsWhole: true, Repaired: 0 }, $"A change at call {moment} has hidden damage.");
        return changing is not null;
    }

    private static async Task LoseShardAsync(CodeChangeRig rig, bool changesCode)
    {
        rig.Fixture.Logger = NullLogger.Instance;
        await rig.Fixture.ReopenAsync();
        await rig.PutAsync("a", StoreFixture.Bytes(Size));
        await (changesCode ? rig.AdvanceAsync() : Task.CompletedTask);
        await rig.Fixture.SettleAsync();
        DataId data = Assert.Single(DiskShards.FindFiles(rig.Fixture.Disks[0]).Keys);
        rig.Fixture.Disks[0].Names.Change(new(ShardFiles.PathOf(data), null, null));
    }

    private static async Task ChangeAsync(CodeChangeRig rig, string change)
    {
        ObjectStore other = rig.Fixture.OtherStore;
        await (change switch
        {
            "recode" => (Task)rig.RecodeAsync("a"),
            "overwrite" => other.PutAsync(StoreFixture.Request("a"), new TestBody(StoreFixture.Bytes(Size, 2)), default).AsTask(),
            "tag" => other.SetTagsAsync(Bucket, "a", null, [new("k", "v")], null, default).AsTask(),
            _ => other.DeleteAsync(Bucket, "a", null, null, default).AsTask(),
        });
    }
}
