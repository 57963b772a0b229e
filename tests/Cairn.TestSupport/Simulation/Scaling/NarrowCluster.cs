using Cairn.Cluster.Agreement;
using Cairn.Drives.Bays;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Drives;
using Cairn.TestSupport.Simulation.Stores.Mutations;

namespace Cairn.TestSupport.Simulation.Scaling;

/// <summary>Starts a cluster with one drive for each node and the code 2+2, however many nodes it has.</summary>
internal static class NarrowCluster
{
    // With more voters, the start of 256 nodes would need many gigabytes for copies of the layout.
    private const int MaxVoters = 16;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    public static async Task<SimCluster> StartAsync(World world, int nodes)
    {
        // Each node compares its arguments with those of every other node, which is slow for long lists.
        SimCluster cluster = new(world, nodes, drivesPerNode: 1, StoreMutation.None) { Arguments = new([], []) };
        SimProcess formatter = new(world, "formatter");
        await formatter.RunAsync(() => FormatAsync(cluster, formatter));
        formatter.Kill();
        await cluster.StartAllAsync(Timeout);
        if (!await cluster.TryAwaitAsync(() => cluster.IsWhole, Timeout))
        {
            throw world.Fail("The cluster does not become healthy: " + cluster.Condition());
        }

        return cluster;
    }

    // Nodes that formed the store themselves would choose a code as wide as their number.
    private static async Task FormatAsync(SimCluster cluster, SimProcess process)
    {
        SimDriveSet[] sets = await Task.WhenAll(cluster.Nodes.Select(
            node => SimDriveSet.OpenAsync([.. node.Disks], process, process.Entropy, doNewDrivesRecover: false)));
        DriveBay[] bays = [.. sets.Select(set => set.Bays[0])];
        StoreLayout layout = LayoutPlanner.PlanFirst(
            [.. bays.Zip(cluster.Names, (bay, node) => new LayoutDrive(bay.Id, node, ""))],
            new CodeChoice(Width: 4, StandardParity: 2, ReducedParity: 1));
        if (cluster.Count > MaxVoters)
        {
            layout = LayoutSteps.NextVoters(layout.ElectVoters(cluster.Names.Take(MaxVoters)), static _ => true)!;
        }

        Ballot ballot = new HybridClock(process.Time, process.Entropy).Next();
        AgreedDocument first = new(DeploymentId.New(process.Entropy), 1, LayoutCodec.Encode(layout));
        await Task.WhenAll(bays.Select(async bay =>
        {
            await new DriveAcceptorStore([bay]).SaveAsync(new AcceptorState(ballot, ballot, first), default);
            await bay.DisposeAsync();
        }));
    }
}
