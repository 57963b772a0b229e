using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Links;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Network;
using Xunit;
using static Cairn.TestSupport.Drives.DriveFixture;

namespace Cairn.UnitTests.Cluster.RemoteDrives;

/// <summary>A drive of a node that speaks the oldest supported version: nothing is sent that it does not know.</summary>
public sealed class FormerReleaseTests
{
    private const int Size = 100_000;

    [Fact]
    public void Damaged_shard_is_replaced() => Run(async (drive, disk) =>
    {
        DataId data = await drive.SealShardAsync(Bytes(Size));
        RegisterEntry entry = await drive.PutAsync(Key("k"), NullEntry(drive.NextBallot(), "v", data));
        disk.Disk.Names.Find(ShardFiles.PathOf(data))!.Flip(1000, 1);
        await using (IShardWriter writer = await Expect.Ok(drive.Drive.ReplaceShardAsync(data, Size, default)))
        {
            await Expect.Ok(writer.WriteAsync(Bytes(Size), default));
            await Expect.Ok(writer.SealAsync(null, default));
        }

        await drive.AcceptAsync(Key("k"), entry);
        Expect.Bytes(Bytes(Size), await drive.ReadShardAsync(data));
    });

    // Its answer has nothing but sizes.
    [Fact]
    public void Full_drive_is_known_by_its_room() => Run(async (drive, inner) =>
    {
        Assert.False((await Expect.Ok(drive.Drive.StatAsync(default))).IsFull);
        inner.Disk.LeaveInodes(5);
        Assert.True((await Expect.Ok(drive.Drive.StatAsync(default))).IsFull);
        inner.Disk.Faults.Clear();
        inner.Disk.CapacityBytes = new LocalDriveOptions().ReserveBytes;
        Assert.True((await Expect.Ok(drive.Drive.StatAsync(default))).IsFull);
    });

    [Fact]
    public void Bucket_gates_come_in_pages() => Run(async (drive, _) =>
    {
        BucketGate[] gates = [new(new BucketId(1), 1, true), new(new BucketId(2), 1, true)];
        foreach (BucketGate gate in gates)
        {
            await Expect.Ok(drive.Drive.SetBucketGateAsync(gate, default));
        }

        Assert.Equal([gates[0]], await Expect.Ok(drive.Drive.ListBucketGatesAsync(null, 1, default)));
        Assert.Equal([gates[1]], await Expect.Ok(drive.Drive.ListBucketGatesAsync(gates[0].Bucket, 1, default)));
        Assert.Empty(await Expect.Ok(drive.Drive.ListBucketGatesAsync(gates[1].Bucket, 1, default)));
    });

    private static void Run(Func<RemoteDriveFixture, SimDriveFixture, Task> scenario)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimNetwork network = new(world);
            TransportParts parts = LinkEnds.Parts(world.Root);
            TransportParts server = parts with
            {
                Identity = new NodeIdentity("server", 1, new ProtocolRange(1, ProtocolRange.OldestSupported)),
            };
            SimDriveFixture inner = await SimDriveFixture.StartAsync(world);
            List<DriveCallKind> sent = [];
            ObservedTransport transport = new(network.TransportOf(world.Root, new NodeAddress("client", 1)), frame =>
            {
                if (frame.Kind == FrameKind.Request)
                {
                    sent.Add((DriveCallKind)frame.Operation);
                }
            });
            await using RemoteDriveFixture fixture = await RemoteDriveFixture.StartAsync(
                inner, server, network.Listen(LinkEnds.Address), new NodeLink(LinkEnds.Address, transport, parts), parts);
            await scenario(fixture, inner);
            Assert.All(sent, kind => Assert.True(kind <= DriveCallKind.AdmitLostShard, kind.ToString()));
        });
    }
}
