using Cairn.Cluster.Agreement;
using Cairn.Cluster.Topology;
using Cairn.Drives.Fencing;
using Cairn.Objects.Engine;
using Cairn.Objects.Formation;
using Cairn.Objects.Rebalance;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Agreement;
using Xunit;

namespace Cairn.UnitTests.Objects.Formation;

/// <summary>A node alone whose arguments call it something else than before.</summary>
public sealed class RenamedNodeTests
{
    // Regression: it said that it waited for the other nodes to be a majority, and did so for ever.
    [Theory]
    [InlineData("node1:9000", "node1:9001", "belong to node node1:9000 of the store")]
    [InlineData("node1:9000", "this node", "belong to node node1:9000 of the store")]
    [InlineData("this node", "node1:9000", "the same paths as before")]
    public void Node_alone_is_told_its_former_name(string former, string present, string reason)
    {
        World world = new(1);
        world.Run(async () =>
        {
            DriveId[] drives = [.. Enumerable.Range(0, 4).Select(_ => DriveId.New(world.Root.Entropy))];
            AgreementAcceptor acceptor = new(new SimAcceptorStore(world) { IsFailing = false });
            Assert.True((await StartAsync(former)).Layout.HasNode(former));
            Assert.True((await StartAsync(former)).Layout.HasNode(former));
            FormationException refused = await Assert.ThrowsAsync<FormationException>(() => StartAsync(present));
            Assert.Contains(reason, refused.Message, StringComparison.Ordinal);

            Task<FormedLayout> StartAsync(string name)
            {
                FormationService own = new(
                    new NodeDescription(name, new ClusterArguments(["/data"], []), drives),
                    acceptor,
                    new LayoutStanding(name, new EpochFence()),
                    new Candidates(world.Root.Time));
                return LayoutFormation.RunAsync(
                    new LinkedNodes([name], [null], own, world.Root.Time),
                    acceptor,
                    (null, null),
                    new StoreEnvironment(world.Root.Time, world.Root.Entropy, world.Root.Work),
                    static _ => { },
                    CancellationToken.None);
            }
        });
    }
}
