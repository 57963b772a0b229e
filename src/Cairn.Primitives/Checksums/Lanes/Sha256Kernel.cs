using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using Word = System.Runtime.Intrinsics.Vector256<uint>;

namespace Cairn.Primitives.Checksums.Lanes;

/// <summary>The compression function of SHA-256 (FIPS 180-4, section 6.2.2) on eight messages in lock step.</summary>
/// <remarks>
/// It needs AVX-512 for rotations and for functions of three words. It uses registers of 256 bits, for which more
/// execution ports exist, so that a single message is only a tenth slower than with the platform's code.
/// </remarks>
internal static unsafe class Sha256Kernel
{
    public const int LaneCount = 8;
    public const int StateWords = 8;

    private const int Rounds = 64;
    private const int BlockWords = 16;

    // The truth tables of functions of three bits.
    private const byte Parity = 0x96;
    private const byte Choice = 0xCA;
    private const byte Majority = 0xE8;

    private static ReadOnlySpan<uint> Constants =>
    [
        0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
        0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
        0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
        0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
        0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
        0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
        0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
        0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2,
    ];

    /// <param name="states">The first word of all lanes, then the second, and so on.</param>
    /// <param name="blocks">One pointer for each lane. Several may be equal.</param>
    /// <param name="blockCount">The number of blocks of 64 bytes that every lane takes.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Run(uint* states, byte** blocks, int blockCount)
    {
        Word* words = stackalloc Word[Rounds];
        fixed (uint* constants = Constants)
        {
            for (nint block = 0; block < blockCount; block++)
            {
                Md5Avx2Ops.Transpose(blocks, block * BlockHash.BlockSize, words);
                Vector256<byte> bigEndian = Vector256<byte>.Indices ^ Vector256.Create((byte)(sizeof(uint) - 1));
                for (int word = 0; word < BlockWords; word++)
                {
                    words[word] = Avx2.Shuffle(words[word].AsByte(), bigEndian).AsUInt32();
                }

                Compress((Word*)states, words, constants);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Compress(Word* state, Word* words, uint* constants)
    {
        for (Word* word = words + BlockWords; word < words + Rounds; word++)
        {
            Word early = word[-15];
            Word late = word[-2];
            *word = word[-16] + word[-7]
                + Xor(Avx512F.VL.RotateRight(early, 7), Avx512F.VL.RotateRight(early, 18), early >>> 3)
                + Xor(Avx512F.VL.RotateRight(late, 17), Avx512F.VL.RotateRight(late, 19), late >>> 10);
        }

        Word a = state[0];
        Word b = state[1];
        Word c = state[2];
        Word d = state[3];
        Word e = state[4];
        Word f = state[5];
        Word g = state[6];
        Word h = state[7];
        for (int round = 0; round < Rounds; round += StateWords, words += StateWords, constants += StateWords)
        {
            h = Mix(Add(ref d, h + words[0] + Vector256.Create(constants[0]), e, f, g), a, b, c);
            g = Mix(Add(ref c, g + words[1] + Vector256.Create(constants[1]), d, e, f), h, a, b);
            f = Mix(Add(ref b, f + words[2] + Vector256.Create(constants[2]), c, d, e), g, h, a);
            e = Mix(Add(ref a, e + words[3] + Vector256.Create(constants[3]), b, c, d), f, g, h);
            d = Mix(Add(ref h, d + words[4] + Vector256.Create(constants[4]), a, b, c), e, f, g);
            c = Mix(Add(ref g, c + words[5] + Vector256.Create(constants[5]), h, a, b), d, e, f);
            b = Mix(Add(ref f, b + words[6] + Vector256.Create(constants[6]), g, h, a), c, d, e);
            a = Mix(Add(ref e, a + words[7] + Vector256.Create(constants[7]), f, g, h), b, c, d);
        }

        state[0] += a;
        state[1] += b;
        state[2] += c;
        state[3] += d;
        state[4] += e;
        state[5] += f;
        state[6] += g;
        state[7] += h;
    }

    /// <summary>Computes the standard's T1, adds it to d, and returns it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Word Add(ref Word d, Word input, Word e, Word f, Word g)
    {
        Word sum = input + Avx512F.VL.TernaryLogic(e, f, g, Choice)
            + Xor(Avx512F.VL.RotateRight(e, 6), Avx512F.VL.RotateRight(e, 11), Avx512F.VL.RotateRight(e, 25));
        d += sum;
        return sum;
    }

    /// <summary>Adds the standard's T2 to T1.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Word Mix(Word sum, Word a, Word b, Word c) => sum + Avx512F.VL.TernaryLogic(a, b, c, Majority)
        + Xor(Avx512F.VL.RotateRight(a, 2), Avx512F.VL.RotateRight(a, 13), Avx512F.VL.RotateRight(a, 22));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Word Xor(Word x, Word y, Word z) => Avx512F.VL.TernaryLogic(x, y, z, Parity);
}
