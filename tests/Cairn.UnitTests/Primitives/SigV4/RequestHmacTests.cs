using System.Security.Cryptography;
using Cairn.Primitives.SigV4;
using Xunit;

namespace Cairn.UnitTests.Primitives.SigV4;

public sealed class RequestHmacTests
{
    [Fact]
    public void Results_equal_the_library_while_keys_repeat_and_change_on_several_threads() => Parallel.For(0, 4, seed =>
    {
        Random random = new(seed);
        byte[] key = new byte[32];
        byte[] actual = new byte[HMACSHA256.HashSizeInBytes];
        for (int step = 0; step < 2_000; step++)
        {
            // Half of the steps change one bit of the key, in the same memory.
            key[random.Next(key.Length)] ^= (byte)random.Next(2);
            byte[] text = new byte[random.Next(300)];
            random.NextBytes(text);
            RequestHmac.Write(key, text, actual);
            Assert.Equal(HMACSHA256.HashData(key, text), actual);
        }
    });

    [Fact]
    public void A_failed_call_does_not_affect_the_next_one()
    {
        byte[] actual = new byte[HMACSHA256.HashSizeInBytes];
        RequestHmac.Write("key"u8, "first"u8, actual);
        Assert.Throws<ArgumentException>(() => RequestHmac.Write("key"u8, "second"u8, new byte[1]));
        RequestHmac.Write("key"u8, "third"u8, actual);
        Assert.Equal(HMACSHA256.HashData("key"u8, "third"u8), actual);
    }
}
