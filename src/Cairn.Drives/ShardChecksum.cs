using System.Buffers.Binary;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Ids;

namespace Cairn.Drives;

/// <summary>The checksum of a whole shard: the CRC-64 of the checksums that its chunks have in the file.</summary>
/// <remarks>
/// Purpose: the sender of a shard and the drive each compute it, and the drive seals the shard only if they agree. The drive needs no
/// further pass over the bytes for it. See: docs/design/integrity.md.
/// </remarks>
public struct ShardChecksum
{
    private Crc64Nvme _ofChunks;

    public readonly ulong Value => _ofChunks.Value;

    /// <summary>
    /// Starts the checksum of a chunk; the caller then appends the chunk's bytes. The checksum includes the data ID and
    /// the chunk number, so it is valid only at that position.
    /// </summary>
    public static Crc64Nvme BeginChunk(DataId data, long chunk)
    {
        Span<byte> place = stackalloc byte[DataId.Size + sizeof(long)];
        data.Write(place);
        BinaryPrimitives.WriteInt64LittleEndian(place[DataId.Size..], chunk);
        Crc64Nvme checksum = default;
        checksum.Append(place);
        return checksum;
    }

    public static ulong ComputeChunk(DataId data, long chunk, ReadOnlySpan<byte> content)
    {
        Crc64Nvme checksum = BeginChunk(data, chunk);
        checksum.Append(content);
        return checksum.Value;
    }

    /// <summary>Adds the checksum of the next chunk.</summary>
    public void Add(ulong chunkChecksum)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, chunkChecksum);
        _ofChunks.Append(bytes);
    }
}
