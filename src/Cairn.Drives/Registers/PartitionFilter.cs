using System.IO.Hashing;

namespace Cairn.Drives.Registers;

/// <summary>A set of partitions. A drive omits the registers of all other partitions from a listing.</summary>
/// <remarks>
/// The mapping from keys to partitions determines where stored data is, so it must never change. The partition is the
/// upper bits of the XXH64 of the bucket ID (8 bytes, big endian) and the name up to its first NUL. Object names
/// contain no NUL, so uploads and parts are in the same partition as the object that they will become.
/// Instances are immutable.
/// </remarks>
public sealed class PartitionFilter
{
    public const int PartitionCount = 1 << PartitionBits;

    /// <summary>The size of <see cref="Bits"/> in bytes.</summary>
    public const int Size = PartitionCount / 8;

    private const int PartitionBits = 10;

    private readonly byte[] _bits;

    private PartitionFilter(byte[] bits) => _bits = bits;

    /// <summary>One bit for each partition, starting with the least significant bit of each byte.</summary>
    public ReadOnlyMemory<byte> Bits => _bits;

    /// <param name="partitions">The partition numbers.</param>
    public static PartitionFilter Of(IEnumerable<int> partitions)
    {
        ArgumentNullException.ThrowIfNull(partitions);
        byte[] bits = new byte[Size];
        foreach (int partition in partitions)
        {
            bits[partition / 8] |= (byte)(1 << (partition % 8));
        }

        return new PartitionFilter(bits);
    }

    /// <param name="bits">One bit for each partition.</param>
    public static PartitionFilter OfBits(ReadOnlySpan<byte> bits) => new(bits.ToArray());

    /// <summary>The partition of a register.</summary>
    /// <param name="key">The key as it is stored (RegisterKey.Encoded).</param>
    public static int PartitionOf(ReadOnlySpan<byte> key)
    {
        // The bucket and the name follow the space byte, and they are exactly what is hashed.
        ReadOnlySpan<byte> placed = key[1..];
        int end = key[RegisterKey.HeaderSize..].IndexOf((byte)0);
        placed = end < 0 ? placed : placed[..(RegisterKey.HeaderSize - 1 + end)];
        return (int)(XxHash64.HashToUInt64(placed) >> (64 - PartitionBits));
    }

    /// <param name="key">The key as it is stored.</param>
    public bool Contains(ReadOnlySpan<byte> key)
    {
        int partition = PartitionOf(key);
        return (_bits[partition / 8] & (1 << (partition % 8))) != 0;
    }
}
