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
    [Theory]
    [InlineData("node1:9000", "node1:9001")]
    [InlineData("node1:9000", "this node")]
    [InlineData("this node", "node1:9000")]
    public void Only_node_of_a_store_takes_the_name_with_which_it_is_started(string former, string present)
    {
        World world = new(1);
        world.Run(async () =>
        {
            DriveId[] drives = [.. Enumerable.Range(0, 4).Select(_ => DriveId.New(world.Root.Entropy))];
            AgreementAcceptor acceptor = new(new SimAcceptorStore(world) { IsFailing = false });
            FormedLayout first = await StartAsync(former);
            Assert.Null((await StartAsync(former)).FormerName);
            FormedLayout renamed = await StartAsync(present);
            Assert.Equal((former, first.Deployment), (renamed.FormerName, renamed.Deployment));
            Assert.Equal(first.Layout.Drives.Select(drive => drive with { Node = present }), renamed.Layout.Drives);
            Assert.Equal(first.Layout.Table.ToArray(), renamed.Layout.Table.ToArray());
            Assert.Equal([present], renamed.Layout.Voters);
            Assert.Equal(renamed.Layout.Epoch, (await StartAsync(present)).Layout.Epoch);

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
                    static (_, _) => { },
                    CancellationToken.None);
            }
        });
    }
}
