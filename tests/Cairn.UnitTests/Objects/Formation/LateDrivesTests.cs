using Cairn.Cluster.Agreement;
using Cairn.Cluster.Topology;
using Cairn.Drives.Fencing;
using Cairn.Objects.Engine;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Drives;
using Xunit;

namespace Cairn.UnitTests.Objects.Formation;

/// <summary>A node alone is started again and again with other drives, or before its drives are there.</summary>
public sealed class LateDrivesTests
{
    private readonly List<string> _waits = [];
    private SimProcess? _last;
    private int _starts;

    [Fact]
    public void Store_opens_when_enough_of_its_drives_have_arrived() => Play(4, async (world, disks) =>
    {
        StoreLayout first = await StartAsync(world, disks);
        Array.ForEach(disks[1..], disk => disk.Remove());
        Task<StoreLayout> start = StartAsync(world, disks);
        await world.DelayAsync(TimeSpan.FromMinutes(1));
        Assert.False(start.IsCompleted);
        Assert.Contains("1 of 4 can provide the stored layout, and 2 are needed", _waits[^1], StringComparison.Ordinal);
        disks[2].Return();
        AssertSame(first, await start);
    });

    // Regression: drives that were only ever proposed counted among those that have to know the layout, and could not be left
    // out again, so that no set of arguments opened the store.
    [Fact]
    public void Drives_that_the_store_never_took_are_not_needed_to_open_it() => Play(10, async (world, disks) =>
    {
        StoreLayout first = await StartAsync(world, disks[..4]);
        await StartAsync(world, disks[..6]);
        Array.ForEach(disks[4..6], disk => disk.Remove());
        foreach (int count in (int[])[6, 10, 6, 4])
        {
            AssertSame(first, await StartAsync(world, disks[..count]));
        }
    });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Drives_of_the_store_cannot_be_left_out(int count) => Play(4, async (world, disks) =>
    {
        StoreLayout first = await StartAsync(world, disks);
        FormationException refused = await Assert.ThrowsAsync<FormationException>(() => StartAsync(world, disks[..count]));
        Assert.Contains("4 drives on", refused.Message, StringComparison.Ordinal);
        AssertSame(first, await StartAsync(world, disks));
    });

    [Fact]
    public void A_store_stays_new_across_restarts_until_its_setup_ends() => Play(4, async (world, disks) =>
    {
        FormedLayout first = await FormAsync(world, disks);
        StoreLayout layout = (await first.Register.ReadAsync(default))!;
        Assert.True(await first.Register.TryChangeAsync(layout, layout.Demand(4), default));
        FormedLayout second = await FormAsync(world, disks);
        Assert.True(second.IsNewStore);
        layout = (await second.Register.ReadAsync(default))!;
        Assert.True(await second.Register.TryChangeAsync(layout, layout.EndSetup(), default));
        Assert.False((await FormAsync(world, disks)).IsNewStore);
    });

    private static void AssertSame(StoreLayout expected, StoreLayout actual)
    {
        Assert.Equal(expected.Epoch, actual.Epoch);
        Assert.Equal(expected.Drives, actual.Drives);
    }

    private static void Play(int disks, Func<World, SimDisk[], Task> scenario)
    {
        World world = new(5);
        world.Run(() => scenario(world, [.. Enumerable.Range(1, disks).Select(i => new SimDisk(world, "disk " + i))]));
    }

    private async Task<StoreLayout> StartAsync(World world, SimDisk[] disks) => (await FormAsync(world, disks)).Layout;

    private async Task<FormedLayout> FormAsync(World world, SimDisk[] disks)
    {
        _last?.Kill();
        Array.ForEach([.. disks.Where(disk => disk.IsPresent)], disk => disk.LosePower());

        // The name decides about ids.
        SimProcess process = new(world, $"start {++_starts}");
        _last = process;
        SimDriveSet set = await process.RunAsync(
            () => SimDriveSet.OpenAsync(disks, process, process.Entropy, doNewDrivesRecover: false));
        NodeDescription description = new("node", new ClusterArguments(["/data"], []), [.. set.Bays.Select(bay => bay.Id)]);
        AgreementAcceptor acceptor = new(new DriveAcceptorStore(set.Bays));
        FormationService service = new(
            description, acceptor, new LayoutStanding("node", new EpochFence()), new Candidates(process.Time));
        FormedLayout formed = await LayoutFormation.RunAsync(
            new LinkedNodes(["node"], [null], service, process.Time),
            acceptor,
            (null, null),
            new StoreEnvironment(process.Time, process.Entropy, process.Work),
            (what, _) => _waits.Add(what),
            CancellationToken.None);
        if (set.Plan.LeavesOut)
        {
            await set.SettleAsync();
        }

        return formed;
    }
}
