using Cairn.Drives.Local;
using Cairn.Drives.Marks;
using Cairn.Drives.Registers;
using Cairn.Primitives.Scheduling;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>Each test begins with one accepted value, on a simulated drive whose syncs take a fixed time.</summary>
public sealed class SharedSyncTests
{
    private const int HardDiskMs = 11;

    private static readonly RegisterKey Key = DriveFixture.Key("first");

    [Fact]
    public void Commit_shares_the_sync_of_an_accept_without_delaying_it() => Run(HardDiskMs, async (drive, entry) =>
    {
        long syncs = drive.Disk.WriteCount;
        Task commit = drive.CommitAsync(Key, entry);
        await drive.World.DelayAsync(TimeSpan.FromMilliseconds(40));
        Assert.False(commit.IsCompleted);
        Assert.False(Assert.Single((await drive.ReadAsync(Key)).Entries).IsCommitted);

        TimeSpan started = drive.World.Now;
        await drive.AcceptAsync(DriveFixture.Key("second"), DriveFixture.NullEntry(drive.NextBallot(), "second"));
        await commit;
        Assert.InRange((drive.World.Now - started).TotalMilliseconds, HardDiskMs, HardDiskMs + 1);
        Assert.Equal(syncs + 1, drive.Disk.WriteCount);
    });

    [Theory]
    [InlineData(HardDiskMs, 0, 50)]
    [InlineData(HardDiskMs, 20, 0)]
    [InlineData(1, 0, 0)]
    public void Lone_commit_is_durable_after_a_bounded_delay(int syncMs, int backgroundShare, int delayMs) =>
        Run(syncMs, async (drive, entry) =>
        {
            using BackgroundScope scope = BackgroundScope.Begin(backgroundShare);
            TimeSpan started = drive.World.Now;
            await drive.CommitAsync(Key, entry);
            Assert.InRange((drive.World.Now - started).TotalMilliseconds - syncMs, delayMs, delayMs + 2);
            await drive.CrashAsync();
            Assert.True(Assert.Single((await drive.ReadAsync(Key)).Entries).IsCommitted);
        });

    [Fact]
    public void Closing_stores_a_delayed_commit() => Run(HardDiskMs, async (drive, entry) =>
    {
        Task commit = drive.CommitAsync(Key, entry);
        await drive.World.DelayAsync(TimeSpan.FromMilliseconds(5));
        await drive.ReopenAsync();
        await commit;
        Assert.True(Assert.Single((await drive.ReadAsync(Key)).Entries).IsCommitted);
    });

    [Fact]
    public void Mark_covers_a_write_durably_without_a_sync_of_its_own() => Run(HardDiskMs, async (drive, entry) =>
    {
        DriveMarks marks = ((LocalDrive)drive.Drive).Marks;
        await marks.TrustAsync(run: 7, []);
        DriveMark before = (await marks.AdvanceAsync()).Value;
        await marks.RememberAsync([before]);
        long syncs = drive.Disk.WriteCount;
        await drive.CommitAsync(Key, entry);
        Assert.True(marks.HasNews);

        DriveMark after = (await marks.AdvanceAsync()).Value;
        Assert.Equal((before.Count + 1, syncs + 1), (after.Count, drive.Disk.WriteCount));
        await drive.CrashAsync();
        Assert.False(((LocalDrive)drive.Drive).Marks.Testify().Lacks(after));
    });

    private static void Run(int syncMs, Func<SimDriveFixture, RegisterEntry, Task> steps)
    {
        World world = new(1);
        world.Run(async () =>
        {
            await using SimDriveFixture drive = await SimDriveFixture.StartAsync(world);
            drive.Disk.SteadyBatchTime = TimeSpan.FromMilliseconds(syncMs);
            RegisterEntry entry = DriveFixture.NullEntry(drive.NextBallot(), "first");
            await drive.AcceptAsync(Key, entry);
            await steps(drive, entry);
        });
    }
}
