using System.Text;
using Xunit;

namespace Cairn.UnitTests.Tables;

/// <summary>Damages a good input in seeded ways.</summary>
internal static class Mutations
{
    private const int Count = 2000;

    private static readonly byte[][] Extremes =
        [[0], [1], [0x7F], [0xFF], [0xFE, 0xFF, 0xFF, 0xFF, 0x0F], [.. Enumerable.Repeat<byte>(0xFF, 9), 1]];

    /// <summary>Fails if anything but a refusal is thrown, or if no mutation at all is refused or none is accepted.</summary>
    /// <param name="sample">The good input.</param>
    /// <param name="read">The code under test.</param>
    /// <param name="isRefusal">The exceptions that it declares.</param>
    /// <param name="words">Pieces to put in; without any, numbers at the ends of their ranges.</param>
    public static void Run(byte[] sample, Action<byte[]> read, Func<Exception, bool> isRefusal, params string[] words)
    {
        read(sample);
        byte[][] pieces = words.Length == 0 ? Extremes : [.. words.Select(Encoding.UTF8.GetBytes)];
        Random random = new(21);
        int refused = 0;
        for (int number = 0; number < Count; number++)
        {
            byte[] input = Mutate(sample, pieces, random);
            while (random.Next(3) == 0)
            {
                input = Mutate(input, pieces, random);
            }

            Exception? failure = Record.Exception(() => read(input));
            refused += failure is null ? 0 : 1;
            if (failure is not null && !isRefusal(failure))
            {
                Assert.Fail($"Mutation {number}: {failure}\n{Encoding.UTF8.GetString(input)}");
            }
        }

        Assert.InRange(refused, 1, Count - 1);
    }

    private static byte[] Mutate(byte[] input, byte[][] pieces, Random random)
    {
        int start = random.Next(input.Length + 1), end = Math.Min(input.Length, start + random.Next(1, 9));
        byte[] piece = pieces[random.Next(pieces.Length)];
        return random.Next(8) switch
        {
            0 => input[..start],
            1 => [.. input[..start], .. input[end..]],
            2 => [.. input[..end], .. input[start..]],
            3 or 4 => [.. input[..start], (byte)random.Next(256), .. input.Skip(start + 1)],
            5 => [.. input[..start], .. piece, .. input.Skip(start + piece.Length)],
            _ => [.. input[..start], .. piece, .. input[start..]],
        };
    }
}
