using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Primitives.Codecs;

public sealed class ByteReaderTests
{
    [Theory]
    [InlineData("")]
    [InlineData("80")]
    [InlineData("8000")]
    [InlineData("80808080808080808000")]
    [InlineData("80808080808080808002")]
    [InlineData("8080808080808080808101")]
    public void A_truncated_padded_or_overflowing_number_is_rejected(string hex) =>
        Assert.Throws<InvalidDataException>(() => Reader(hex).Number64());

    [Fact]
    public void A_value_beyond_its_limit_is_rejected()
    {
        Assert.Throws<InvalidDataException>(() => Reader("80808080808080808001").Number());
        Assert.Throws<InvalidDataException>(() => Reader("8080808008").Number32());
        Assert.Throws<InvalidDataException>(() => Reader("02").Flag());
        Assert.Throws<InvalidDataException>(() => Reader("026162").Text(maxBytes: 1));
        Assert.Throws<InvalidDataException>(() => Reader("02000000").Count(minElementSize: 2));
        Assert.Throws<InvalidDataException>(() => Reader("00").End());
    }

    [Fact]
    public void Memory_fields_are_slices_of_the_input()
    {
        ReadOnlyMemory<byte> input = Convert.FromHexString("02aabbcc");
        ByteReader reader = new(input, createException: null);
        Assert.True(reader.BytesMemory().Equals(input[1..3]));
        Assert.True(reader.Rest().Equals(input[3..]));
        Assert.False(reader.HasFailed);
    }

    [Fact]
    public void A_reader_that_does_not_throw_returns_zeros_after_a_failure()
    {
        ByteReader reader = new("abc"u8, createException: null);
        Assert.Equal(0UL, reader.BigEndian64());
        Assert.True(reader.HasFailed && reader.IsAtEnd);
        Assert.Equal(0L, reader.Number());
        Assert.Equal(Ballot.Zero, reader.Ballot());
        Assert.Equal("", reader.Text());
    }

    private static ByteReader Reader(string hex)
    {
        ReadOnlyMemory<byte> input = Convert.FromHexString(hex);
        return new ByteReader(input, static reason => new InvalidDataException(reason));
    }
}
