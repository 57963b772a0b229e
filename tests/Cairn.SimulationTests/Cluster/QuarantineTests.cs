using Cairn.Objects.Engine.Quorum;
using Cairn.TestSupport.Simulation.Clusters;
using Xunit;
using static Cairn.SimulationTests.Cluster.LinkedCluster;

namespace Cairn.SimulationTests.Cluster;

/// <summary>When the quarantine of a drive that has hung for minutes ends.</summary>
[Trait("suite", "gate")]
public sealed class QuarantineTests
{
    private static readonly TimeSpan Gap = TimeSpan.FromMilliseconds(400);

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void A_drive_that_works_again_is_healed_without_waiting_for_its_long_quarantine(int node) =>
        Run(drivesPerNode: 1, seed: 1, async cluster =>
        {
            SimNode owner = cluster.Cluster.Nodes[node];
            owner.Disks[0].Faults.Hang();

            // The quarantines last 30, 60 and 120 seconds, so the fourth has minutes left.
            await WriteForAsync(cluster, TimeSpan.FromSeconds(270));
            Assert.DoesNotContain((cluster.Client.Name, AsideReason.None), cluster.Quarantines);

            owner.Disks[0].Faults.Release();
            await WriteForAsync(cluster, TimeSpan.FromSeconds(10));

            Assert.Contains((cluster.Client.Name, AsideReason.None), cluster.Quarantines);
            bool isWhole = await cluster.Cluster.TryAwaitAsync(() => cluster.Cluster.IsWhole, TimeSpan.FromSeconds(30));
            Assert.True(isWhole, cluster.Cluster.Condition());
        });

    private static async Task WriteForAsync(LinkedCluster cluster, TimeSpan duration)
    {
        for (TimeSpan end = cluster.World.Now + duration; cluster.World.Now < end; await cluster.World.DelayAsync(Gap))
        {
            await cluster.PutAsync($"{cluster.World.Now.Ticks}", 100);
        }
    }
}
