using Cairn.Cluster.RemoteDrives;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Links;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Network;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.UnitTests.Cluster.RemoteDrives;

public sealed class BackgroundCallTests
{
    [Theory]
    [InlineData(ProtocolRange.WithRecovery, 35)]
    [InlineData(ProtocolRange.OldestSupported, 0)]
    public void A_share_reaches_a_node_that_knows_it_and_applies_to_one_call(byte version, int expected)
    {
        World world = new(version);
        world.Run(async () =>
        {
            SimNetwork network = new(world);
            TransportParts parts = LinkEnds.Parts(world.Root);
            SimDriveFixture inner = await SimDriveFixture.StartAsync(world);
            ObservedDrive drive = new(inner.Drive);
            await using RemoteDriveFixture fixture = await RemoteDriveFixture.StartAsync(
                inner,
                parts with { Identity = new NodeIdentity("server", 1, new ProtocolRange(1, version)) },
                network.Listen(LinkEnds.Address),
                new NodeLink(LinkEnds.Address, network.TransportOf(world.Root, new NodeAddress("client", 1)), parts),
                parts,
                new ServedDrives([drive]));

            using (BackgroundScope.Begin(35))
            {
                await fixture.Drive.OpenShardAsync(new DataId(1, 1), CancellationToken.None);
            }

            await fixture.Drive.OpenShardAsync(new DataId(1, 1), CancellationToken.None);

            Assert.Equal([expected, 0], drive.Shares);
        });
    }

    private sealed class ObservedDrive(IDrive inner) : PassingDrive(inner)
    {
        public List<int> Shares { get; } = [];

        public override ValueTask<DriveResult<IShardReader>> OpenShardAsync(
            DataId data, CancellationToken cancellationToken)
        {
            Shares.Add(BackgroundScope.CurrentShare);
            return base.OpenShardAsync(data, cancellationToken);
        }
    }
}
