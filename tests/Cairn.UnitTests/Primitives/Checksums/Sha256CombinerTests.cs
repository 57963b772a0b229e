using System.Runtime.Intrinsics.X86;
using System.Security.Cryptography;
using Cairn.Http.Bodies;
using Cairn.Primitives.Checksums;
using Xunit;

namespace Cairn.UnitTests.Primitives.Checksums;

/// <summary>Compares every digest with the platform's SHA-256.</summary>
public sealed class Sha256CombinerTests
{
    public Sha256CombinerTests() => Assert.SkipUnless(Avx512F.VL.IsSupported, "The kernel needs AVX-512.");

    [Fact]
    public void Message_of_any_length_around_the_padding_gets_its_digest()
    {
        byte[] bytes = CreateBytes(new Random(1), 300);
        for (int length = 0; length <= bytes.Length; length++)
        {
            Sha256 message = new();
            message.Append(bytes.AsSpan(0, length / 3));
            message.Append(bytes.AsSpan((length / 3)..length));
            Assert.Equal(SHA256.HashData(bytes.AsSpan(0, length)), GetDigest(message));
        }
    }

    [Fact]
    public void Pieces_of_different_lengths_in_any_number_of_lanes_get_their_own_digests()
    {
        Random random = new(2);
        for (int lanes = 1; lanes <= 8; lanes++)
        {
            Sha256[] messages = [.. Enumerable.Range(0, lanes).Select(_ => new Sha256())];
            byte[][] contents = [.. messages.Select(_ => Array.Empty<byte>())];
            for (int round = 0; round < 30; round++)
            {
                byte[][] pieces = [.. messages.Select(_ => CreateBytes(random, random.Next(random.Next(1, 600))))];
                Sha256.Append(messages, Array.ConvertAll(pieces, piece => (ReadOnlyMemory<byte>)piece));
                contents = [.. contents.Zip(pieces, (content, piece) => content.Concat(piece).ToArray())];
                Assert.Equal(contents.Select(content => SHA256.HashData(content)), messages.Select(GetDigest));
            }
        }
    }

    [Fact]
    public async Task Concurrent_bodies_get_their_own_digests()
    {
        Md5Combiner md5 = new();
        Sha256Combiner sha256 = new();
        await Task.WhenAll(Enumerable.Range(0, 40).Select(seed => Task.Run(async () =>
        {
            Random random = new(seed);
            byte[] body = CreateBytes(random, random.Next(1, 300_000));
            using BodyDigests digests = new(md5, body.Length, needsSha256: true, null, null) { Sha256Combiner = sha256 };
            foreach (byte[] piece in body.Chunk(random.Next(1_000, 400_000)))
            {
                await digests.AppendAsync(piece);
            }

            digests.Finish(body.Length);
            byte[] expected = new byte[Md5.DigestSize];
            Md5.HashData(body, expected);
            Assert.Equal(expected, digests.Md5);
            Assert.Equal(SHA256.HashData(body), digests.Sha256);
        })));
        Assert.Equal(0, sha256.OpenCount);
    }

    private static byte[] CreateBytes(Random random, int length)
    {
        byte[] bytes = new byte[length];
        random.NextBytes(bytes);
        return bytes;
    }

    private static byte[] GetDigest(Sha256 message)
    {
        byte[] digest = new byte[SHA256.HashSizeInBytes];
        message.WriteDigest(digest);
        return digest;
    }
}
