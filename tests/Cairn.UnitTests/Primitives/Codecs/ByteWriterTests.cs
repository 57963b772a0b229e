using System.Diagnostics;
using Cairn.Cluster.Transport;
using Cairn.Primitives.Codecs;
using Xunit;

namespace Cairn.UnitTests.Primitives.Codecs;

public sealed class ByteWriterTests
{
    private const string Sample = "01" + "ac02" + "0100000000000000" + "0000000000000001" + "00" + "02c3a9";

    [Theory]
    [InlineData(0UL, "00")]
    [InlineData(127UL, "7f")]
    [InlineData(128UL, "8001")]
    [InlineData(16_384UL, "808001")]
    [InlineData(ulong.MaxValue, "ffffffffffffffffff01")]
    public void A_number_fits_a_buffer_of_its_computed_size(ulong value, string hex)
    {
        byte[] bytes = new byte[ByteWriter.SizeOfNumber(unchecked((long)value))];
        new ByteWriter(bytes).Number64(value);
        Assert.Equal(hex, Convert.ToHexStringLower(bytes));
        ReadOnlySpan<byte> written = bytes;
        Assert.Equal(value, new ByteReader(written, createException: null).Number64());
    }

    [Fact]
    public void A_growing_buffer_and_a_frame_receive_the_same_bytes()
    {
        ByteWriter growing = new(stackalloc byte[2], canGrow: true);
        WriteSample(ref growing);
        Assert.Equal(Sample, Convert.ToHexStringLower(growing.Detach()));

        using Frame frame = Frame.Rent(FrameKind.Request);
        ByteWriter appending = new(frame);
        WriteSample(ref appending);
        Assert.Equal(Sample, Convert.ToHexStringLower(frame.Payload.Span));
    }

    [Fact]
    public void A_fixed_buffer_does_not_grow() => Assert.Throws<UnreachableException>(() => new ByteWriter(new byte[1]).Number(128));

    [Fact]
    public void A_negative_number_is_rejected() =>
        Assert.Throws<ArgumentOutOfRangeException>(() => new ByteWriter(new byte[10]).Number(-1));

    private static void WriteSample(ref ByteWriter writer)
    {
        writer.Flag(true);
        writer.Number(300);
        writer.LittleEndian64(1);
        writer.BigEndian64(1);
        writer.Bytes([]);
        writer.Text("\u00e9");
    }
}
