using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Links;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Network;
using Xunit;

namespace Cairn.UnitTests.Cluster.Transport;

public sealed class LaneTests
{
    private const int CallLanes = 3;
    private const int BulkLanes = 8;

    // The shards have 3.2 MB together, which takes one flow 3.2 seconds.
    [Theory]
    [InlineData(ProtocolRange.WithRecovery, CallLanes + BulkLanes, 0.4, 0.8)]
    [InlineData(ProtocolRange.WithRecovery - 1, 2, 3.2, 3.6)]
    public void The_shards_of_one_drive_use_all_flows_that_its_node_supports(
        int version, int connections, double minSeconds, double maxSeconds) => Run(
        async (world, drive, transport) =>
        {
            TimeSpan started = world.Now;
            byte[] shard = DriveFixture.Bytes(100_000);
            await Task.WhenAll(Enumerable.Range(0, 32).Select(_ => drive.SealShardAsync(shard)));
            Assert.InRange((world.Now - started).TotalSeconds, minSeconds, maxSeconds);
            Assert.Equal(connections, transport.Flows.Count);
            Assert.True(drive.Node.Link.IsFullyConnected);
        },
        (byte)version);

    [Fact]
    public void The_calls_of_one_drive_share_a_lane_and_many_drives_use_all() => Run(async (world, drive, transport) =>
    {
        for (int i = 0; i < 10; i++)
        {
            await drive.PutAsync(DriveFixture.Key($"k{i}"), DriveFixture.NullEntry(drive.NextBallot(), "v"));
        }

        Assert.Single(ListUsed(transport));
        for (int i = 0; i < 60; i++)
        {
            await drive.Node.GetDrive(DriveId.New(world.Root.Entropy)).StatAsync(default);
        }

        Assert.Equal([0, 2, 4], ListUsed(transport).Select(lane => (int)lane));
    });

    [Fact]
    public void A_shard_keeps_its_lane_even_while_that_is_down() => Run(async (world, drive, transport) =>
    {
        for (int i = 0; i < BulkLanes; i++)
        {
            var before = transport.Flows.ToDictionary(flow => flow.Key, flow => flow.Value.Requests);
            DataId data = await drive.SealShardAsync(DriveFixture.Bytes(40));
            await (await Expect.Ok(drive.Drive.HoldShardsAsync([data], default))).DisposeAsync();
            await Expect.Ok(drive.Drive.DropShardAsync(data, default));
            await drive.ExpectNoShardAsync(data);
            var used = Assert.Single(transport.Flows, flow => flow.Value.Requests > before[flow.Key]);

            transport.Blocked = used.Key;
            await used.Value.DisposeAsync();
            await world.DelayAsync(TimeSpan.FromSeconds(1));
            Assert.Equal(DriveFault.Offline, await drive.Drive.DropShardAsync(data, default));
            Assert.False(drive.Node.Link.IsFullyConnected);
            await drive.SealShardAsync(data with { Random = data.Random + 1 }, DriveFixture.Bytes(40));

            transport.Blocked = null;
            await drive.Node.Link.WaitConnectedAsync(default);
            await drive.ExpectNoShardAsync(data);
        }
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_drive_returns_with_all_lanes_that_can_connect(bool isOneBlocked) => Run(async (_, drive, transport) =>
    {
        transport.Blocked = isOneBlocked ? (LinkLane)3 : null;
        foreach (FlowTransport.Flow flow in transport.Flows.Values.ToArray())
        {
            await flow.DisposeAsync();
        }

        await drive.WaitForStateAsync(DriveState.Offline);
        await drive.WaitForStateAsync(DriveState.Online);
        Assert.Equal(!isOneBlocked, drive.Node.Link.IsFullyConnected);
    });

    private static IEnumerable<LinkLane> ListUsed(FlowTransport transport) =>
        transport.Flows.Where(flow => flow.Value.Requests > 0).Select(flow => flow.Key).Order();

    private static void Run(
        Func<World, RemoteDriveFixture, FlowTransport, Task> scenario, byte version = ProtocolRange.WithRecovery)
    {
        for (ulong seed = 1; seed <= 3; seed++)
        {
            World world = new(seed);
            world.Run(async () =>
            {
                SimNetwork network = new(world);
                TransportParts parts =
                    LinkEnds.Parts(world.Root, new() { CallLanes = CallLanes, BulkLanes = BulkLanes });
                FlowTransport transport = new(network.TransportOf(world.Root, new NodeAddress("client", 1)), world);
                await using RemoteDriveFixture drive = await RemoteDriveFixture.StartAsync(
                    await SimDriveFixture.StartAsync(world),
                    parts with { Identity = parts.Identity with { Versions = new ProtocolRange(1, version) } },
                    network.Listen(LinkEnds.Address),
                    new NodeLink(LinkEnds.Address, transport, parts),
                    parts);
                await scenario(world, drive, transport);
            });
        }
    }
}
