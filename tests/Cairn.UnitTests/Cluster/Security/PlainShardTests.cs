using Cairn.Cluster.Security;
using Cairn.Cluster.Sockets;
using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Links;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Cluster.Security;

/// <summary>On a private network, shard data travels unencrypted but authenticated, and nothing else does.</summary>
public sealed class PlainShardTests
{
    private static readonly ClusterSecurity Security = ClusterSecurity.WithSecret(TcpEnds.Secret);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Shards_are_visible_on_the_wire_only_if_the_setting_is_on(bool isOn)
    {
        TcpOptions options = new() { HasPlainShards = isOn };
        TcpNodeListener listener = TcpEnds.Listen(
            Security, new RefusalLog(TimeProvider.System, NullLogger.Instance), options);
        await using ByteProxy proxy = ByteProxy.Start(new NodeAddress("127.0.0.1", listener.EndPoint.Port));
        proxy.RecordsEverything = true;
        TransportParts client = LinkEnds.Parts("client");
        NodeLink link = new(proxy.Address, new TcpTransport(Security, options), client);
        await using RemoteDriveFixture drive = await RemoteDriveFixture.StartAsync(
            await OsDriveFixture.StartAsync(), LinkEnds.Parts("server"), listener, link, client);

        byte[] shard = new byte[700_000];
        byte[] inline = new byte[40_000];
        Random random = new(1);
        random.NextBytes(shard);
        random.NextBytes(inline);
        DataId data = await drive.SealShardAsync(shard);
        RegisterEntry entry = DriveFixture.NullEntry(drive.NextBallot(), "a secret record", drive.NextData(), data);
        await drive.PutAsync(DriveFixture.Key("a secret key"), entry, inline);
        Assert.Equal(shard, await drive.ReadShardAsync(data));

        byte[] wire = proxy.Recorded();
        Assert.Equal(isOn ? 2 : 0, wire.AsSpan().Count(shard.AsSpan(1_000, 16)));
        Assert.Equal(0, wire.AsSpan().Count(inline.AsSpan(1_000, 16)));
        Assert.Equal(0, wire.AsSpan().Count("a secret"u8));
    }

    [Theory]
    [InlineData(50)]
    [InlineData(200_000)]
    public async Task Plain_frame_that_is_altered_or_repeated_is_refused(int size)
    {
        byte[] wire = await SendAsync(size);
        Assert.True(Frame.IsPlain(wire));
        Assert.Equal(1, await CountReceivedAsync([.. wire, .. wire], size));

        // The first bytes and the last ones include the header with its mark, and the tag.
        foreach (int at in Enumerable.Range(0, 40).Concat(Enumerable.Range(wire.Length - 40, 40)))
        {
            foreach (byte bit in (byte[])[0x01, 0x80])
            {
                byte[] altered = [.. wire];
                altered[at] ^= bit;
                Assert.Equal(0, await CountReceivedAsync(altered, size));
            }
        }
    }

    private static async Task<byte[]> SendAsync(int size)
    {
        Transport.HeldStream stream = new();
        await using StreamConnection sender =
            new(new SecuredStream(stream, CreateSeal(), null), "test", 1 << 20) { HasPlainShards = true };
        sender.EndHandshake();
        Frame frame = Frame.To(1, 1, size);
        frame.IsShardData = true;
        new ByteWriter(frame).Raw(DriveFixture.Bytes(size));
        Assert.True(await sender.SendAsync(frame, Token));
        await stream.WaitForWriteAsync(Token);
        stream.Release();
        return stream.Writes[0];
    }

    private static async Task<int> CountReceivedAsync(byte[] wire, int size)
    {
        await using StreamConnection receiver =
            new(new SecuredStream(new MemoryStream(wire), null, CreateSeal()), "test", 1 << 20);
        int count = 0;
        try
        {
            while (await receiver.ReceiveAsync(Token) is { } frame)
            {
                using (frame)
                {
                    Assert.Equal(FrameKind.Request, frame.Kind);
                    Assert.Equal(DriveFixture.Bytes(size), frame.Payload.ToArray());
                    count++;
                }
            }
        }
        catch (TransportException refused)
        {
            Assert.Equal(TransportFault.Malformed, refused.Fault);
        }

        return count;
    }

    private static FrameSeal CreateSeal() => new(new byte[FrameSeal.KeySize]);
}
