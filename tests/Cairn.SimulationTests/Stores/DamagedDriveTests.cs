using Cairn.Drives.Index;
using Cairn.Drives.Losses;
using Cairn.Objects;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Drives;
using Cairn.TestSupport.Simulation.Stores;
using Xunit;

namespace Cairn.SimulationTests.Stores;

/// <summary>What the other drives must hold before a damaged drive deletes its index, or trusts its journal again.</summary>
[Trait("suite", "gate")]
public sealed class DamagedDriveTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private static readonly byte[] End = [.. Enumerable.Repeat((byte)0xff, 32)];

    [Theory]
    [InlineData("none", true)]
    [InlineData("shard", false)]
    [InlineData("offline", false)]
    public void Index_is_spare_only_if_the_other_drives_can_supply_every_value(string fault, bool isSpare) => Run(3, async s =>
    {
        s.World.NeedsOperator = true;
        await PutAsync(s, "first");
        await PutAsync(s, "second");
        await RemoveAsync(s, drive: 0);
        if (fault == "offline")
        {
            await RemoveAsync(s, drive: 1);
        }
        else if (fault == "shard")
        {
            SimTables tables = s.Store.Disks[1].Tables;
            tables.Apply([new IndexChange(IndexFamily.Shards, tables.Table(IndexFamily.Shards).First().Key, default, true)]);
        }

        Assert.Equal(isSpare, await s.Store.CallAsync(_ => s.Store.Bays[0].IsIndexSpareAsync(null, default).AsTask()));
    });

    [Fact]
    public void Loss_of_a_journal_outlasts_a_restart_and_a_second_repair() => Run(4, async s =>
    {
        await LoseJournalsAsync(s);
        await s.Store.StartAsync();
        await s.World.DelayAsync(TimeSpan.FromSeconds(30));
        await s.Store.StopAsync();

        await SimIndexRepair.RunAsync(s.Store.Disks[0], s.Store.Bays[0].Id, new IndexRange(IndexFamily.Heads, default, End));
        await s.Store.StartAsync();

        Assert.Equal(LossReport.Everything, LossReport.Decode(s.Store.Bays[0].Drive!.Damage.Report(), isRecovering: false));
    });

    [Fact]
    public void Write_that_all_journals_have_lost_still_reaches_the_drive_that_missed_it() => Run(4, async s =>
    {
        await LoseJournalsAsync(s);
        s.Store.Disks[3].Return();
        await s.Store.StartAsync();

        Assert.True(await s.Store.TryAwaitAsync(() => !s.Store.Disks.Any(HasLostJournal), Timeout), s.Store.Condition());
        Assert.Contains(s.Store.Disks[3].Tables.Table(IndexFamily.Heads), row => row.Key.AsSpan().EndsWith("missed"u8));
    });

    private static void Run(int drives, Func<StoreScenario, Task> steps) => StoreScenario.Run(drives, steps, seeds: 3);

    private static bool HasLostJournal(SimDisk disk) =>
        disk.Tables.Table(IndexFamily.Journal).Any(row => row.Key.AsSpan().StartsWith(JournalLoss.Mark.Value.ToByteArray(bigEndian: true)));

    private static async Task PutAsync(StoreScenario s, string key)
    {
        Assert.Equal(ObjectError.None, await s.PutAsync(key, s.Contents.Create(100)));
        await s.World.DelayAsync(TimeSpan.FromSeconds(10));
    }

    private static async Task RemoveAsync(StoreScenario s, int drive)
    {
        s.Store.Disks[drive].Remove();
        await s.World.DelayAsync(TimeSpan.FromSeconds(5));
    }

    /// <summary>The last drive misses a write and stays away. The others lose their journals, and the store is stopped.</summary>
    private static async Task LoseJournalsAsync(StoreScenario s)
    {
        await RemoveAsync(s, drive: 3);
        await PutAsync(s, "missed");
        await s.Store.StopAsync();
        foreach (int drive in Enumerable.Range(0, 3))
        {
            SimTables tables = s.Store.Disks[drive].Tables;
            tables.Apply(tables.Table(IndexFamily.Journal).Select(row => new IndexChange(IndexFamily.Journal, row.Key, default, true)));
            await SimIndexRepair.RunAsync(s.Store.Disks[drive], s.Store.Bays[drive].Id, new IndexRange(IndexFamily.Journal, default, End));
        }
    }
}
