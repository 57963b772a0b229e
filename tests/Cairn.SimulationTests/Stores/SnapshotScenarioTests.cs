using Cairn.Drives.Index;
using Cairn.Objects;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Drives;
using Cairn.TestSupport.Simulation.Stores;
using Xunit;

namespace Cairn.SimulationTests.Stores;

/// <summary>Drives of a single node go back in time. The scenarios rely on time and outcomes, not on the stored marks.</summary>
[Trait("suite", "gate")]
public sealed class SnapshotScenarioTests
{
    private const int Seeds = 3;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    [Theory]
    [InlineData(2, false)]
    [InlineData(4, false)]
    [InlineData(4, true)]
    public void Restored_drive_is_rebuilt_and_a_deleted_object_stays_deleted(int drives, bool isStopped) => Run(drives, async s =>
    {
        await PutAsync(s, "old");
        if (isStopped)
        {
            await s.Store.StopAsync();
        }

        SimSnapshot snapshot = s.Store.Disks[0].TakeSnapshot();
        await (isStopped ? s.Store.StartAsync() : Task.CompletedTask);
        Assert.Equal(ObjectError.None, await s.DeleteAsync("old"));
        Content newer = await PutAsync(s, "new");
        await s.Store.RestartAsync(losesPower: true);

        await RestoreAsync(s, snapshot);
        Assert.False(s.Store.IsWhole);
        Assert.Null(await s.ListedAsync("old"));
        Assert.True(await s.Store.TryAwaitWholeAsync(Timeout), s.Store.Condition());
        foreach (SimDisk other in s.Store.Disks.Skip(1).Take(drives / 2))
        {
            other.Remove();
        }

        Assert.Equal(ObjectError.NoSuchKey, (await s.GetAsync("old")).Error);
        Assert.Equal((ObjectError.None, newer), await s.GetAsync("new"));
    });

    [Fact]
    public void Deleted_object_stays_deleted_if_the_drive_is_restored_around_the_time_of_the_next_round() => Run(4, async s =>
    {
        for (int delayMs = 200; delayMs <= 1400; delayMs += 400)
        {
            await PutAsync(s, "old");
            SimSnapshot snapshot = s.Store.Disks[0].TakeSnapshot();
            Assert.Equal(ObjectError.None, await s.DeleteAsync("old"));
            await s.World.DelayAsync(TimeSpan.FromMilliseconds(delayMs));
            await RestoreAsync(s, snapshot);
            Assert.True(await s.Store.TryAwaitWholeAsync(Timeout), s.Store.Condition());
            Assert.Null(await s.ListedAsync("old"));
        }
    });

    [Fact]
    public void Two_restored_drives_of_four_are_rebuilt() => Run(4, async s =>
    {
        Content older = await PutAsync(s, "old");
        SimSnapshot[] snapshots = [.. s.Store.Disks.Take(2).Select(disk => disk.TakeSnapshot())];
        Content newer = await PutAsync(s, "new");
        await RestoreAsync(s, snapshots);
        Assert.True(await s.Store.TryAwaitWholeAsync(Timeout), s.Store.Condition());
        s.Store.Disks[2].Remove();
        s.Store.Disks[3].Remove();
        Assert.Equal((ObjectError.None, older), await s.GetAsync("old"));
        Assert.Equal((ObjectError.None, newer), await s.GetAsync("new"));
    });

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void Store_whose_drives_are_all_restored_to_one_instant_serves_that_state(int drives) => Run(drives, async s =>
    {
        Content older = await PutAsync(s, "key");
        SimSnapshot[] snapshots = [.. s.Store.Disks.Select(disk => disk.TakeSnapshot())];
        await PutAsync(s, "key");
        await RestoreAsync(s, snapshots);
        Assert.Equal((ObjectError.None, older), await s.GetAsync("key"));
    });

    [Fact]
    public void More_restored_drives_than_parity_covers_keep_their_contents() => Run(4, async s =>
    {
        await PutAsync(s, "old");
        SimDisk[] restored = [.. s.Store.Disks.Take(3)];
        SimSnapshot[] snapshots = [.. restored.Select(disk => disk.TakeSnapshot())];
        int[] rows = [.. restored.Select(CountRegisters)];
        await PutAsync(s, "new");
        await RestoreAsync(s, snapshots);
        await s.World.DelayAsync(TimeSpan.FromMinutes(3));
        Assert.Equal(ObjectError.ReadQuorumLost, (await s.GetAsync("old")).Error);
        Assert.Equal(rows, restored.Select(CountRegisters));

        // The finding is durable: the drives stay out without the drive that proved it.
        s.Store.Disks[3].Remove();
        await s.Store.RestartAsync(losesPower: true);
        Assert.Equal(ObjectError.ReadQuorumLost, (await s.GetAsync("old")).Error);
    });

    [Fact]
    public void Restored_drives_keep_the_shards_that_a_rotten_drive_needs() => Run(4, async s =>
    {
        Content archive = await PutAsync(s, "archive");
        SimSnapshot[] snapshots = [.. s.Store.Disks.Take(2).Select(disk => disk.TakeSnapshot())];
        Assert.NotNull(s.Store.Disks[2].RotFile(s.World.Random, "shards/"));
        await PutAsync(s, "newer");
        await RestoreAsync(s, snapshots);
        Assert.True(await s.Store.TryAwaitWholeAsync(Timeout), s.Store.Condition());
        Assert.Equal((ObjectError.None, archive), await s.GetAsync("archive"));
    });

    [Fact]
    public void Drive_with_a_damaged_index_keeps_the_shards_that_rotten_drives_need() => Run(4, async s =>
    {
        Content archive = await PutAsync(s, "archive");
        s.Store.Kill(losesPower: false);
        s.Store.Disks[0].Tables.Clear();
        Assert.All(s.Store.Disks.Skip(2), disk => Assert.NotNull(disk.RotFile(s.World.Random, "shards/")));
        await s.Store.StartAsync();
        Assert.True(await s.Store.TryAwaitWholeAsync(Timeout), s.Store.Condition());
        Assert.Equal((ObjectError.None, archive), await s.GetAsync("archive"));
    });

    [Fact]
    public void Full_restored_drive_frees_deleted_objects_for_its_rebuild() => Run(4, async s =>
    {
        SimDisk disk = s.Store.Disks[0];
        await PutAsync(s, "old", size: 400_000);
        SimSnapshot snapshot = disk.TakeSnapshot();
        Assert.Equal(ObjectError.None, await s.DeleteAsync("old"));
        await PutAsync(s, "new", size: 400_000);
        disk.CapacityBytes = disk.UsedBytes + 100_000;
        disk.CapacityBytes += SimDrive.Options.ReserveOf(disk.CapacityBytes);
        await RestoreAsync(s, snapshot);
        Assert.True(await s.Store.TryAwaitWholeAsync(Timeout), s.Store.Condition());
        Assert.False(s.Store.Bays[0].Drive!.IsRetaining);
        Assert.Single(disk.Names.Files(), file => file.Path.StartsWith("shards/", StringComparison.Ordinal));
    });

    [Fact]
    public void Accepted_drives_keep_a_readable_value_whose_tombstone_another_drive_has_collected() => Run(4, async s =>
    {
        Content older = await PutAsync(s, "old");
        SimSnapshot[] snapshots = [.. s.Store.Disks.Take(3).Select(disk => disk.TakeSnapshot())];
        Assert.Equal(ObjectError.None, await s.DeleteAsync("old"));
        await s.World.DelayAsync(TimeSpan.FromSeconds(10));
        await RestoreAsync(s, snapshots);
        Assert.True(await s.Store.TryAwaitAsync(() => s.Store.Bays[0].Remedy is { MayReviveData: true }, Timeout));
        await s.Store.StopAsync();
        await SimDriveSet.AcceptAsync(s.Store.Disks, s.World.Root);
        await s.Store.StartAsync();
        Assert.True(await s.Store.TryAwaitAsync(() => !s.Store.Bays.Any(bay => bay.Drive!.Marks.IsAccepted), Timeout));
        s.Store.Disks[0].Remove();
        s.Store.Disks[1].Remove();
        Assert.Equal((ObjectError.None, older), await s.GetAsync("old"));
    });

    private static void Run(int drives, Func<StoreScenario, Task> steps) => StoreScenario.Run(drives, steps, Seeds);

    private static int CountRegisters(SimDisk disk) => disk.Tables.Table(IndexFamily.Heads).Count;

    // Returns once the write is outside the window in which a restore goes undetected.
    private static async Task<Content> PutAsync(StoreScenario s, string key, int size = 20_000)
    {
        Content content = s.Contents.Create(size);
        Assert.Equal(ObjectError.None, await s.PutAsync(key, content));
        await s.World.DelayAsync(TimeSpan.FromSeconds(4));
        return content;
    }

    private static async Task RestoreAsync(StoreScenario s, params SimSnapshot[] snapshots)
    {
        s.Store.Kill(losesPower: false);
        Array.ForEach(snapshots, snapshot => snapshot.Restore());
        await s.Store.StartAsync();
    }
}
