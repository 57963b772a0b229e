using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Cairn.MinioDrives.Formats;

/// <summary>Computes HighwayHash-256 with MinIO's fixed key. MinIO stores this hash before each shard to detect bitrot.</summary>
/// <remarks>See: Alakuijala, Cox and Wassenberg, "Fast keyed hash/pseudo-random function using SIMD multiply and permute", 2016.</remarks>
internal static class HighwayHash
{
    public const int Size = 32;

    private const int HalfSize = Size / 2;
    private const int FinalRounds = 10;

    private static readonly byte[] Key = Convert.FromHexString("4be734fa8e238acd263e83e6bb968552040f935da39f441497e09d1322de36a0");

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Compute(ReadOnlySpan<byte> input, Span<byte> hash)
    {
        Lanes low = new(
            Load(Key), Vector128.Create(0xdbe6d5d5fe4cce2f, 0xa4093822299f31d0), Vector128.Create(0x3bd39e10cb0ef593, 0xc0acf169b5f18a8c));
        Lanes high = new(
            Load(Key.AsSpan(HalfSize)),
            Vector128.Create(0x13198a2e03707344UL, 0x243f6a8885a308d3),
            Vector128.Create(0xbe5466cf34e90c6c, 0x452821e638d01377));
        for (; input.Length >= Size; input = input[Size..])
        {
            low.Update(Load(input));
            high.Update(Load(input[HalfSize..]));
        }

        if (!input.IsEmpty)
        {
            Span<byte> packet = stackalloc byte[Size];
            Pad(input, packet);
            low.UpdateRest(Load(packet), input.Length);
            high.UpdateRest(Load(packet[HalfSize..]), input.Length);
        }

        for (int round = 0; round < FinalRounds; round++)
        {
            Vector128<ulong> fromLow = low.Permuted;
            low.Update(high.Permuted);
            high.Update(fromLow);
        }

        BinaryPrimitives.WriteUInt128LittleEndian(hash, low.Reduce());
        BinaryPrimitives.WriteUInt128LittleEndian(hash[HalfSize..], high.Reduce());
    }

    private static void Pad(ReadOnlySpan<byte> rest, Span<byte> packet)
    {
        int whole = rest.Length & ~3;
        rest[..whole].CopyTo(packet);
        if (rest.Length >= HalfSize)
        {
            rest[^4..].CopyTo(packet[^4..]);
        }
        else if (rest.Length > whole)
        {
            packet[HalfSize] = rest[whole];
            packet[HalfSize + 1] = rest[(whole + rest.Length) / 2];
            packet[HalfSize + 2] = rest[^1];
        }
    }

    private static Vector128<ulong> Load(ReadOnlySpan<byte> bytes) => Vector128.Create(bytes).AsUInt64();

    private static Vector128<ulong> SwapHalves(Vector128<ulong> words) => (words << 32) | (words >> 32);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<ulong> MultiplyLowByHigh(Vector128<ulong> left, Vector128<ulong> right) => Sse2.IsSupported
        ? Sse2.Multiply(left.AsUInt32(), (right >> 32).AsUInt32())
        : (left << 32 >> 32) * (right >> 32);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<ulong> ZipperMerge(Vector128<ulong> words) =>
        Vector128.Shuffle(words.AsByte(), Vector128.Create((byte)3, 12, 2, 5, 14, 1, 15, 0, 11, 4, 10, 13, 9, 6, 8, 7)).AsUInt64();

    /// <summary>Two of the four lanes of the state. The two pairs are independent until the final rounds.</summary>
    private struct Lanes(Vector128<ulong> key, Vector128<ulong> mul0, Vector128<ulong> mul1)
    {
        private Vector128<ulong> _v0 = mul0 ^ key;
        private Vector128<ulong> _v1 = mul1 ^ SwapHalves(key);
        private Vector128<ulong> _mul0 = mul0;
        private Vector128<ulong> _mul1 = mul1;

        public readonly Vector128<ulong> Permuted => SwapHalves(_v0);

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Update(Vector128<ulong> packet)
        {
            _v1 += packet + _mul0;
            _mul0 ^= MultiplyLowByHigh(_v1, _v0);
            _v0 += _mul1;
            _mul1 ^= MultiplyLowByHigh(_v0, _v1);
            _v0 += ZipperMerge(_v1);
            _v1 += ZipperMerge(_v0);
        }

        public void UpdateRest(Vector128<ulong> packet, int size)
        {
            _v0 += Vector128.Create(size).AsUInt64();
            _v1 = ((_v1.AsUInt32() << size) | (_v1.AsUInt32() >> (32 - size))).AsUInt64();
            Update(packet);
        }

        public readonly UInt128 Reduce()
        {
            Vector128<ulong> lower = _v0 + _mul0;
            Vector128<ulong> upper = _v1 + _mul1;
            UInt128 overflow = new(upper[1] << 2 >> 2, upper[0]);
            return new UInt128(lower[1], lower[0]) ^ (overflow << 1) ^ (overflow << 2);
        }
    }
}
