using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace Cairn.Cli.Bench;

/// <summary>The content of the benchmark's objects.</summary>
/// <remarks>
/// Purpose: content that neither compresses nor deduplicates within an object, that a reader can check without having
/// kept it, and whose hash is computed once and not once per request.
/// Invariant: the content of an object follows from its number and size, and from the prefix if the objects are unique.
/// Concurrency: any thread.
/// </remarks>
internal sealed class BenchPayload
{
    private const int SharedVariants = 16;

    // Prime, so that variants of the same size do not overlap in step with common block sizes.
    private const int SharedStep = 4_099;

    // These variants start one byte apart, so no two of them have the same block of 1 MiB.
    private const int UniqueVariants = 1 << 20;

    private readonly int _variants;
    private readonly int _step;
    private readonly byte[] _block;
    private readonly ConcurrentDictionary<(int Variant, int Offset, int Length), byte[]> _hashes = new();

    /// <param name="largestSize">The size of the largest object.</param>
    /// <param name="uniquePrefix">The prefix of a run whose objects must differ from each other and from those of other prefixes.</param>
    public BenchPayload(int largestSize, string? uniquePrefix = null)
    {
        (_variants, _step) = uniquePrefix is null ? (SharedVariants, SharedStep) : (UniqueVariants, 1);
        _block = new byte[largestSize + (_variants * _step)];

        // The same bytes in each run: a kept run can be read by a later one.
        int seed = uniquePrefix is null ? 20_260_101 : BitConverter.ToInt32(SHA256.HashData(Encoding.ASCII.GetBytes(uniquePrefix)));
        new Random(seed).NextBytes(_block);
    }

    public ReadOnlySpan<byte> Content(long number, int size) => _block.AsSpan(VariantOf(number) * _step, size);

    /// <summary>SHA-256 of a part of the content in lower-case hexadecimal ASCII; computed once per part.</summary>
    public ReadOnlySpan<byte> Hash(long number, int offset, int length) => _hashes.GetOrAdd(
        (VariantOf(number), offset, length),
        static (part, self) => self.Compute(part.Variant, part.Offset, part.Length),
        this);

    /// <summary>Computes the hashes that uploads of this size need, so that a measurement does not include them.</summary>
    public void PrepareHashes(long objects, int size, int partSize) => Parallel.For(0, Math.Min(objects, _variants), number =>
    {
        for (int offset = 0; offset < size; offset += partSize)
        {
            _ = Hash(number, offset, Math.Min(partSize, size - offset));
        }
    });

    private int VariantOf(long number) => (int)(number % _variants);

    private byte[] Compute(int variant, int offset, int length) => Encoding.ASCII.GetBytes(
        Convert.ToHexStringLower(SHA256.HashData(_block.AsSpan((variant * _step) + offset, length))));
}
