using System.Buffers.Binary;
using Cairn.Drives.Os;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Shards;

/// <summary>The format of a shard file: a header, then chunks that are each followed by a checksum.</summary>
/// <remarks>
/// Purpose: a checksum covers every byte. It is seeded with the data ID and the chunk's number, so a chunk is valid
/// only in its own piece and at its own offset. The label and ChunkTags tell the shards of one piece apart.
/// Layout: "cairnshd" (8), version (1), label (2), zero (5), data ID (16), checksum of the header (8); then chunks of
/// 64 KiB, the last one shorter, each with CRC-64/NVME (8, little endian). An empty shard has no chunk.
/// A shard's length is stored in its row of the index. A file of any other length is corrupt.
/// </remarks>
internal static class ShardLayout
{
    public const int ChunkSize = 64 << 10;
    public const int ChecksumSize = Crc64Nvme.DigestSize;
    public const int FrameSize = ChunkSize + ChecksumSize;
    public const int HeaderSize = 40;
    private const byte Layout = 1;
    private const int LabelOffset = 9;
    private const int ChecksummedHeaderSize = HeaderSize - ChecksumSize;

    private static ReadOnlySpan<byte> Magic => "cairnshd"u8;

    /// <summary>The size of a shard's file in bytes.</summary>
    public static long FileSize(long shardLength) => HeaderSize + shardLength + ChunkCount(shardLength) * ChecksumSize;

    public static long ChunkCount(long shardLength) => (shardLength + ChunkSize - 1) / ChunkSize;

    /// <summary>Finds the bytes of the file that hold some chunks. The header goes with the first chunk.</summary>
    /// <param name="first">The first of the chunks.</param>
    /// <param name="end">The chunk after the last one.</param>
    /// <param name="shardLength">The length of the whole shard.</param>
    public static (long Position, int Size) Locate(long first, long end, long shardLength)
    {
        long position = first == 0 ? 0 : HeaderSize + (first * FrameSize);
        return (position, (int)(FileSize(Math.Min(shardLength, end * ChunkSize)) - position));
    }

    public static void WriteHeader(ShardId shard, Span<byte> header)
    {
        header[..HeaderSize].Clear();
        Magic.CopyTo(header);
        header[8] = Layout;
        ShardLabel.Write(shard.Label, header[LabelOffset..]);
        shard.Data.Write(header[16..]);
        BinaryPrimitives.WriteUInt64LittleEndian(
            header[ChecksummedHeaderSize..], Crc64Nvme.Compute(header[..ChecksummedHeaderSize]));
    }

    /// <returns>The label, or null if an older release wrote or sent the shard.</returns>
    /// <exception cref="DriveIoException">Corrupt, or written by a newer release.</exception>
    public static ShardLabel? CheckHeader(DataId data, ReadOnlySpan<byte> header)
    {
        if (header.Length < HeaderSize
            || !header.StartsWith(Magic)
            || BinaryPrimitives.ReadUInt64LittleEndian(header[ChecksummedHeaderSize..])
                != Crc64Nvme.Compute(header[..ChecksummedHeaderSize]))
        {
            throw new DriveIoException(DriveFault.Corrupt, $"The header of shard {data} is damaged.");
        }

        if (header[8] != Layout)
        {
            throw new DriveIoException(
                DriveFault.NewerFormat, $"Shard {data} has format {header[8]}, but this release reads formats up to {Layout}.");
        }

        if (DataId.Read(header[16..]) != data)
        {
            throw new DriveIoException(DriveFault.Corrupt, $"The file of shard {data} holds another shard.");
        }

        return ShardLabel.Read(header[LabelOffset..]);
    }

    /// <returns>The checksum.</returns>
    public static ulong WriteChecksum(DataId data, long chunk, ReadOnlySpan<byte> content, Span<byte> target)
    {
        ulong checksum = ShardChecksum.ComputeChunk(data, chunk, content);
        BinaryPrimitives.WriteUInt64LittleEndian(target, checksum);
        return checksum;
    }

    public static bool IsIntact(DataId data, long chunk, ReadOnlySpan<byte> frame) =>
        frame.Length > ChecksumSize && IsIntact(data, chunk, frame[..^ChecksumSize], frame[^ChecksumSize..]);

    public static bool IsIntact(DataId data, long chunk, ReadOnlySpan<byte> content, ReadOnlySpan<byte> checksum) =>
        BinaryPrimitives.ReadUInt64LittleEndian(checksum) == ShardChecksum.ComputeChunk(data, chunk, content);
}
