using Cairn.Drives;
using Cairn.Drives.Local;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class AbandonedShardTests
{
    [Fact]
    public async Task Shards_without_an_accept_are_freed_once_no_further_ones_join_them()
    {
        await using OsDriveFixture fixture = await OsDriveFixture.StartAsync();
        LocalDrive drive = (LocalDrive)fixture.Drive;
        List<DataId> parts = [];
        for (int i = 0; i < 5; i++)
        {
            parts.Add(await fixture.SealShardAsync([7]));
            await drive.FreeAbandonedShardsAsync();
        }

        await fixture.PutAsync(DriveFixture.Key("slow"), DriveFixture.NullEntry(fixture.NextBallot(), "", parts[0]));
        await drive.FreeAbandonedShardsAsync();
        await drive.FreeAbandonedShardsAsync();

        Assert.Single(Directory.GetFiles(Path.Combine(fixture.Root, "shards"), "*", SearchOption.AllDirectories));
        Assert.Equal([7], await fixture.ReadShardAsync(parts[0]));
        AcceptRequest late = new(DriveFixture.Key("late"), DriveFixture.NullEntry(fixture.NextBallot(), "", parts[1]));
        await Expect.Fault(DriveFault.NotFound, drive.AcceptAsync(late, TestContext.Current.CancellationToken));
    }
}
