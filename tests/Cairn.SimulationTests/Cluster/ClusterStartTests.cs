using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>First starts that do not go as planned.</summary>
[Trait("suite", "gate")]
public sealed class ClusterStartTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Drives_of_a_start_that_ended_before_the_store_was_formed_vote_after_the_next_one(int early)
    {
        for (ulong seed = 0; seed < 10; seed++)
        {
            World world = new(seed);
            world.Run(async () =>
            {
                SimCluster cluster = new(world, nodes: 3, drivesPerNode: 2, StoreMutation.None);
                foreach (SimNode node in cluster.Nodes.Take(early))
                {
                    node.Start();
                }

                await world.DelayAsync(world.Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(2)));
                foreach (SimNode node in cluster.Nodes.Take(early))
                {
                    node.Kill(losesPower: false);
                }

                await cluster.StartAllAsync(Patience);
                Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Patience), cluster.Condition());
            });
        }
    }
}
