using System.Numerics;
using System.Runtime.InteropServices;

namespace Cairn.MinioCiphers;

/// <summary>Derives a key from a key and 16 bytes, as in section 2.2 of draft-irtf-cfrg-xchacha. .NET has no implementation.</summary>
internal static class HChaCha20
{
    private const int Rounds = 20;

    public static byte[] Derive(ReadOnlySpan<byte> key, ReadOnlySpan<byte> input)
    {
        Span<byte> bytes = [.. "expand 32-byte k"u8, .. key, .. input];
        Span<uint> state = MemoryMarshal.Cast<byte, uint>(bytes);
        for (int round = 0; round < Rounds; round++)
        {
            // Even rounds mix the columns of the 4 x 4 state, and odd rounds mix its diagonals.
            int slope = round % 2;
            for (int column = 0; column < 4; column++)
            {
                ref uint a = ref state[column];
                ref uint b = ref state[4 + ((column + slope) % 4)];
                ref uint c = ref state[8 + ((column + (2 * slope)) % 4)];
                ref uint d = ref state[12 + ((column + (3 * slope)) % 4)];
                d = BitOperations.RotateLeft(d ^ (a += b), 16);
                b = BitOperations.RotateLeft(b ^ (c += d), 12);
                d = BitOperations.RotateLeft(d ^ (a += b), 8);
                b = BitOperations.RotateLeft(b ^ (c += d), 7);
            }
        }

        return [.. bytes[..16], .. bytes[48..]];
    }
}
