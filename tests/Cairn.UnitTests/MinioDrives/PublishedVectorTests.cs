using System.IO.Hashing;
using System.Text;
using Cairn.MinioCiphers;
using Cairn.MinioDrives.Formats;
using Cairn.Primitives.Erasure;
using Xunit;

namespace Cairn.UnitTests.MinioDrives;

public sealed class PublishedVectorTests
{
    [Theory]
    [InlineData(0, "5e76d207cf4ab20866fdc03c83e8a0f4e8f458e880777956ec0bae4e9f23f6c5")]
    [InlineData(53, "9e86afab362ede53a818278ca5fb0914b02f1e36e9bef08e6a70c8aeb17e9c47")]
    public void HighwayHash_of_rising_bytes_is_the_known_value(int size, string expected)
    {
        byte[] hash = new byte[HighwayHash.Size];
        HighwayHash.Compute(Rising(size), hash);
        Assert.Equal(expected, Convert.ToHexStringLower(hash));
    }

    [Fact]
    public void HighwayHash_passes_the_self_test_of_MinIO()
    {
        byte[] text = new byte[32 * HighwayHash.Size];
        for (int size = 0; size < text.Length; size += HighwayHash.Size)
        {
            HighwayHash.Compute(text.AsSpan(0, size), text.AsSpan(size));
        }

        Assert.Equal("39c0407ed3f01b18d22c85db4aeff11e060ca5f43131b0126731ca197cd42313", Convert.ToHexStringLower(text)[^64..]);
    }

    [Theory]
    [InlineData(2, 2, 0x23fb21be2496f5d3UL)]
    [InlineData(3, 1, 0x60ab052148b010b4UL)]
    [InlineData(4, 2, 0x62b9552945504fefUL)]
    [InlineData(6, 2, 0x7ed133de5ca6a58eUL)]
    [InlineData(8, 4, 0x03ba5e9b41bf07f0UL)]
    public void The_erasure_code_passes_the_self_test_of_MinIO(int data, int parity, ulong expected)
    {
        int shardSize = (256 + data - 1) / data;
        byte[] stripe = new byte[shardSize * (data + parity)];
        Rising(256).CopyTo(stripe, 0);
        ReedSolomon.CreateVandermonde(data, parity).Encode(stripe, shardSize);
        Assert.Equal(expected, XxHash64.HashToUInt64([.. stripe.Chunk(shardSize).SelectMany((shard, at) => shard.Prepend((byte)at))]));
    }

    [Fact]
    public void HChaCha20_matches_the_example_of_its_specification() => Assert.Equal(
        "82413b4227b27bfed30e42508a877d73a0f9e4d58a74a853c12ec41326d3ecdc",
        Convert.ToHexStringLower(HChaCha20.Derive(Rising(32), Convert.FromHexString("000000090000004a0000000031415927"))));

    [Fact]
    public void A_context_is_sorted_and_escaped_as_Go_does_it() => Assert.Equal(
        """{"B":"/ä","a":"\"\\\n\u0001\u003c\u2028"}""",
        Encoding.UTF8.GetString(KmsContext.Encode([new("a", "\"\\\n\u0001<\u2028"), new("B", "/ä")])));

    private static byte[] Rising(int size) => [.. Enumerable.Range(0, size).Select(value => (byte)value)];
}
