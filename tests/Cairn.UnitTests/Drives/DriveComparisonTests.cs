using Cairn.Drives.Bays;
using Cairn.Drives.Inspection;
using Cairn.Drives.Mounting;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>What a drive has lost shows in what the others have.</summary>
public sealed class DriveComparisonTests
{
    [Fact]
    public async Task Committed_value_that_a_drive_lacks_is_lost_unless_a_journal_says_that_it_never_had_it()
    {
        using ScratchDrives scratch = new(3);
        DriveId last;
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            last = drives.Bays[2].Id;
            await PutAsync(drives.Bays, "everywhere", 1);
            await PutAsync([.. drives.Bays.Take(2)], "lost", 2);
            await PutAsync([.. drives.Bays.Take(2)], "missed", 3, last);
            await PutAsync([.. drives.Bays.Take(2)], "everywhere", 4);
            await PutAsync([.. drives.Bays.Take(2)], "elsewhere", 5);
        }

        IReadOnlyList<DriveLosses> losses = await CompareAsync(
            scratch, (register, drive) => drive != last || register != DriveFixture.Key("elsewhere"));
        Assert.Equal([0, 0, 2], losses.Select(drive => drive.Count));
        Assert.Equal(["everywhere", "lost"], losses[2].Examples.Select(example => example.Split('/')[^1]));
    }

    private static async Task<IReadOnlyList<DriveLosses>> CompareAsync(
        ScratchDrives scratch, Func<RegisterKey, DriveId, bool> holds)
    {
        await using OfflineDrive first = await OfflineDrive.OpenAsync(scratch.Paths[0]);
        await using OfflineDrive second = await OfflineDrive.OpenAsync(scratch.Paths[1]);
        await using OfflineDrive third = await OfflineDrive.OpenAsync(scratch.Paths[2]);
        return await DriveComparison.RunAsync(
            [first, second, third], new HashSet<DriveId>(), holds, TestContext.Current.CancellationToken);
    }

    private static async Task PutAsync(IReadOnlyList<DriveBay> drives, string name, ulong clock, params DriveId[] missed)
    {
        RegisterKey key = DriveFixture.Key(name);
        RegisterEntry entry = DriveFixture.NullEntry(new Ballot(clock, 1), name);
        foreach (DriveBay drive in drives)
        {
            Assert.True((await Expect.Ok(drive.AcceptAsync(new AcceptRequest(key, entry), default))).IsAccepted);
            await Expect.Ok(drive.CommitAsync(new CommitRequest(key, entry.Slot, entry.Ballot, missed), default));
        }
    }
}
