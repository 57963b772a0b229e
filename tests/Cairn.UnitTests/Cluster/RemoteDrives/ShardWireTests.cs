using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Links;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Network;
using Xunit;

namespace Cairn.UnitTests.Cluster.RemoteDrives;

// The frames of the calls that no codec of their own writes, as a drive's user sends and gets them, call by call.
public sealed class ShardWireTests
{
    [Theory]
    [InlineData(ProtocolRange.WithRecovery, "v1")]
    [InlineData(ProtocolRange.WithIntegrity, "v24")]
    public void Frames_of_shards_are_as_ever(byte version, string golden)
    {
        List<byte> wire = [];
        World world = new(1);
        world.Run(async () =>
        {
            SimNetwork network = new(world);
            TransportParts parts = LinkEnds.Parts(world.Root);
            ObservedTransport transport = new(
                network.TransportOf(world.Root, new NodeAddress("client", 1)),
                frame => Record(frame, wire),
                frame => RecordAnswer(frame, wire));
            await using RemoteDriveFixture fixture = await RemoteDriveFixture.StartAsync(
                await SimDriveFixture.StartAsync(world),
                parts with { Identity = new("server", 1, new ProtocolRange(1, version)) },
                network.Listen(LinkEnds.Address),
                new NodeLink(LinkEnds.Address, transport, parts),
                parts);
            await UseAsync(fixture);
            GoldenFile.Check($"Cluster/Golden/shards.{golden}", [.. wire]);
            await ExpectLabelsAsync(fixture, version >= ProtocolRange.WithIntegrity);
        });
    }

    private static async Task ExpectLabelsAsync(RemoteDriveFixture drive, bool areSent)
    {
        ShardId file = new(drive.NextData(), new ShardLabel(3, 2));
        await using (IShardWriter writer = await Expect.Ok(drive.Drive.CreateShardAsync(file, 3, default)))
        {
            await Expect.Ok(writer.WriteAsync(DriveFixture.Bytes(3), default));
            await Expect.Ok(writer.SealAsync(null, default));
        }

        ShardId inline = new(drive.NextData(), new ShardLabel(2, 0));
        await drive.PutAsync(DriveFixture.Key("file"), DriveFixture.NullEntry(drive.NextBallot(), "v", file.Data));
        await drive.PutAsync(DriveFixture.Key("inline"), DriveFixture.NullEntry(drive.NextBallot(), "v", inline.Data), [1]);
        await Expect.Ok(drive.Drive.RestoreInlineAsync(DriveFixture.Key("inline"), inline, DriveFixture.Bytes(1), default));
        foreach (ShardId shard in (ShardId[])[file, inline])
        {
            await using IShardReader reader = await Expect.Ok(drive.Drive.OpenShardAsync(shard.Data, default));
            Assert.Equal((areSent ? shard.Label : null, areSent), (reader.Label, reader.IsProven));
        }
    }

    private static async Task UseAsync(RemoteDriveFixture drive)
    {
        DataId data = await drive.SealShardAsync(DriveFixture.Bytes(40));
        await drive.PutAsync(DriveFixture.Key("k"), DriveFixture.NullEntry(drive.NextBallot(), "v", data));
        await drive.ReadShardAsync(data);
        await (await Expect.Ok(drive.Drive.HoldShardsAsync([data, new DataId(1, 2)], default))).DisposeAsync();
        await using (IShardWriter writer = await Expect.Ok(drive.Drive.CreateShardAsync(drive.NextData(), 7, default)))
        {
            await Expect.Ok(writer.WriteAsync(DriveFixture.Bytes(3), default));
        }

        await drive.ExpectNoShardAsync(drive.NextData());
        await Expect.Ok(drive.Drive.DropShardAsync(data, default));
        await Expect.Ok(drive.Drive.EndRecoveryAsync(default));
    }

    // Calls and their answers only: greetings and states hold chance and time.
    private static void Record(Frame frame, List<byte> wire)
    {
        if (frame.Kind is FrameKind.Request or FrameKind.Response or FrameKind.Message)
        {
            frame.Finish();
            wire.AddRange(frame.Bytes.Span);
        }
    }

    private static void RecordAnswer(Frame frame, List<byte> wire)
    {
        if (frame.Kind == FrameKind.Response)
        {
            Record(frame, wire);
        }
    }
}
