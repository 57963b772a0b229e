using Cairn.Cluster.RemoteDrives.Messages;
using Cairn.Cluster.Transport;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Cluster.RemoteDrives;

public sealed class InlineChecksumTests
{
    private static readonly byte[] Shard = DriveFixture.Bytes(100);

    [Fact]
    public void A_shard_that_changed_in_its_frame_is_refused()
    {
        byte[] message = Encode();
        Assert.Equal(Shard, Decode(message));
        message[^50] ^= 1;
        Assert.Throws<MessageFormatException>(() => Decode(message));
    }

    private static byte[] Encode()
    {
        using Frame frame = Frame.Rent(FrameKind.Request);
        DriveRequestCodec.WriteRestoreInline(frame, DriveFixture.Key("k"), new DataId(1, 2), Shard);
        DriveRequestCodec.WriteInlineChecksum(frame, Shard);
        return frame.Payload.ToArray();
    }

    private static byte[] Decode(byte[] message)
    {
        ByteReader reader = MessageFormat.Reader(message);
        return DriveRequestCodec.ReadRestoreInline(ref reader).Shard.ToArray();
    }
}
