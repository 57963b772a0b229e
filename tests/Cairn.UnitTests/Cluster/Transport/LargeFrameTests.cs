using System.Buffers.Binary;
using Cairn.Cluster.Security;
using Cairn.Cluster.Sockets;
using Cairn.Cluster.Transport;
using Xunit;

namespace Cairn.UnitTests.Cluster.Transport;

/// <summary>Frames that are received into their own memory and decrypted there. Sockets are not covered.</summary>
public sealed class LargeFrameTests
{
    // With its header, it fills a pooled buffer exactly, so the tag needs a larger one.
    private const int FullBuffer = (257 << 10) - Frame.HeaderSize;

    [Theory]
    [InlineData(true, 1_000)]
    [InlineData(true, int.MaxValue)]
    [InlineData(false, 1_000)]
    [InlineData(false, int.MaxValue)]
    public async Task Large_and_small_frames_arrive_intact_however_the_stream_is_divided(bool isSealed, int maxRead)
    {
        int[] sizes = [100_000, 10, FullBuffer, 256 << 10, 0, 5_000, 98_000, 98_000, 98_000, 1 << 20, 1];
        await using StreamConnection receiver = Receive(Encode(isSealed, sizes), isSealed, maxRead);
        foreach (int size in sizes)
        {
            using Frame? frame = await receiver.ReceiveAsync(TestContext.Current.CancellationToken);
            Assert.Equal(CreatePayload(size), frame?.Payload.ToArray());
        }

        Assert.Null(await receiver.ReceiveAsync(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData(8)]
    [InlineData(200_000)]
    [InlineData(Frame.HeaderSize + FullBuffer + FrameSeal.TagSize - 1)]
    public async Task A_large_frame_that_is_altered_or_truncated_is_refused(int position)
    {
        byte[] altered = Encode(isSealed: true, [FullBuffer]);
        altered[position] ^= 1;
        foreach (byte[] wire in new[] { altered, altered[..position] })
        {
            await using StreamConnection receiver = Receive(wire, isSealed: true, maxRead: 1_000);
            TransportException refused = await Assert.ThrowsAsync<TransportException>(
                async () => (await receiver.ReceiveAsync(TestContext.Current.CancellationToken))?.Dispose());
            Assert.Equal(TransportFault.Malformed, refused.Fault);
        }
    }

    private static StreamConnection Receive(byte[] wire, bool isSealed, int maxRead) => new(
        new SecuredStream(new ShortReads(wire, maxRead), null, isSealed ? new FrameSeal(new byte[FrameSeal.KeySize]) : null), "test", 1);

    private static byte[] Encode(bool isSealed, int[] sizes)
    {
        using FrameSeal seal = new(new byte[FrameSeal.KeySize]);
        List<byte> wire = [];
        foreach (int size in sizes)
        {
            byte[] header = new byte[Frame.HeaderSize];
            BinaryPrimitives.WriteInt32LittleEndian(header, size);
            header[4] = (byte)FrameKind.Message;
            byte[] payload = CreatePayload(size);
            byte[] encrypted = new byte[size + FrameSeal.TagSize];
            seal.Seal(header, payload, encrypted);
            wire.AddRange(header);
            wire.AddRange(isSealed ? encrypted : payload);
        }

        return [.. wire];
    }

    private static byte[] CreatePayload(int size)
    {
        byte[] payload = new byte[size];
        new Random(size).NextBytes(payload);
        return payload;
    }

    private sealed class ShortReads(byte[] bytes, int maxRead) : MemoryStream(bytes)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..Math.Min(buffer.Length, maxRead)], cancellationToken);
    }
}
