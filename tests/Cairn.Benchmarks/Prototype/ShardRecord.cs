using System.Buffers.Binary;
using Cairn.Primitives.Checksums;

namespace Cairn.Benchmarks.Prototype;

/// <summary>A run of one shard, laid out once as a drive stores it: the data, and then a block of checksums.</summary>
/// <remarks>The memory is aligned for direct writes. A link keeps its authentication tag in the same block.</remarks>
internal sealed class ShardRecord
{
    public const int BlockBytes = 4096;
    public const int ChecksumsBytes = 256;
    public const int TagBytes = 16;
    public const int MaxDataBytes = 256 << 10;

    private const int ChunkBytes = 64 << 10;

    private readonly Memory<byte> _memory = Allocate();

    /// <summary>The length of the data, in whole blocks.</summary>
    public int Length { get; set; }

    public Memory<byte> Data => _memory[..Length];

    /// <summary>The bytes that a drive stores.</summary>
    public Span<byte> Stored => _memory.Span[..(Length + BlockBytes)];

    /// <summary>The bytes that a link carries: the data, its checksums and the tag.</summary>
    public Span<byte> Sent => _memory.Span[..(Length + ChecksumsBytes + TagBytes)];

    /// <summary>Returns the length of the next record of each shard, when this much of a piece remains.</summary>
    public static int LengthFor(long remainingBytes) =>
        (int)Math.Min(MaxDataBytes, (remainingBytes + (2 * BlockBytes) - 1) / (2 * BlockBytes) * BlockBytes);

    public void WriteChecksums()
    {
        for (int start = 0; start < Length; start += ChunkBytes)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(PlaceOfChecksum(start), ComputeChecksum(start));
        }
    }

    /// <exception cref="InvalidDataException">A chunk does not match its checksum.</exception>
    public void Verify()
    {
        for (int start = 0; start < Length; start += ChunkBytes)
        {
            if (BinaryPrimitives.ReadUInt64LittleEndian(PlaceOfChecksum(start)) != ComputeChecksum(start))
            {
                throw new InvalidDataException("A chunk does not match its checksum.");
            }
        }
    }

    private static unsafe Memory<byte> Allocate()
    {
        byte[] bytes = GC.AllocateUninitializedArray<byte>(MaxDataBytes + (2 * BlockBytes), pinned: true);
        fixed (byte* start = bytes)
        {
            return bytes.AsMemory(BlockBytes - (int)((nuint)start % BlockBytes));
        }
    }

    private Span<byte> PlaceOfChecksum(int start) => _memory.Span[(Length + (start / ChunkBytes * sizeof(ulong)))..];

    private ulong ComputeChecksum(int start) =>
        Crc64Nvme.Compute(_memory.Span[start..Math.Min(Length, start + ChunkBytes)]);
}
