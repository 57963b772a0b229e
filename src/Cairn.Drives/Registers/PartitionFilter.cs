using System.IO.Hashing;

namespace Cairn.Drives.Registers;

/// <summary>Some of the partitions: a drive leaves the registers of all others out of a listing.</summary>
/// <remarks>
/// Where a key belongs is on disks for ever and may never change: XXH64 of the bucket id (8 bytes, big endian) and the name up to
/// its first NUL, its upper bits. Names of objects hold none, so uploads and parts lie with the object they are to become.
/// Immutable.
/// </remarks>
public sealed class PartitionFilter
{
    public const int PartitionCount = 1 << PartitionBits;

    /// <summary>Bytes of <see cref="Bits"/>.</summary>
    public const int Size = PartitionCount / 8;

    private const int PartitionBits = 10;

    private readonly byte[] _bits;

    private PartitionFilter(byte[] bits) => _bits = bits;

    /// <summary>One for each partition, the lowest of a byte first.</summary>
    public ReadOnlyMemory<byte> Bits => _bits;

    /// <param name="partitions">By their numbers.</param>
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

    /// <param name="bits">As many as there are partitions.</param>
    public static PartitionFilter OfBits(ReadOnlySpan<byte> bits) => new(bits.ToArray());

    /// <summary>The partition of a register.</summary>
    /// <param name="key">As it is stored (RegisterKey.Encoded).</param>
    public static int PartitionOf(ReadOnlySpan<byte> key)
    {
        // Behind the space come the bucket and the name: just what is hashed.
        ReadOnlySpan<byte> placed = key[1..];
        int end = key[RegisterKey.HeaderSize..].IndexOf((byte)0);
        placed = end < 0 ? placed : placed[..(RegisterKey.HeaderSize - 1 + end)];
        return (int)(XxHash64.HashToUInt64(placed) >> (64 - PartitionBits));
    }

    /// <param name="key">As it is stored.</param>
    public bool Contains(ReadOnlySpan<byte> key)
    {
        int partition = PartitionOf(key);
        return (_bits[partition / 8] & (1 << (partition % 8))) != 0;
    }
}
