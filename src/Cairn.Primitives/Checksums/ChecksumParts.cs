using System.Buffers.Binary;

namespace Cairn.Primitives.Checksums;

/// <summary>Computes the two types of checksum that S3 derives from the checksums of an object's parts.</summary>
public static class ChecksumParts
{
    /// <summary>Returns the checksum of all bytes, or null if the algorithm is not a CRC.</summary>
    public static byte[]? ComputeFull(
        ChecksumAlgorithm algorithm, IEnumerable<(ReadOnlyMemory<byte> Checksum, long Size)> parts)
    {
        if (!IsCombinable(algorithm))
        {
            return null;
        }

        ulong combined = 0;
        foreach ((ReadOnlyMemory<byte> checksum, long size) in parts)
        {
            ReadOnlySpan<byte> value = checksum.Span;
            combined = algorithm switch
            {
                ChecksumAlgorithm.Crc32 => Crc32.Combine(
                    (uint)combined, BinaryPrimitives.ReadUInt32BigEndian(value), size),
                ChecksumAlgorithm.Crc32C => Crc32C.Combine(
                    (uint)combined, BinaryPrimitives.ReadUInt32BigEndian(value), size),
                _ => Crc64Nvme.Combine(combined, BinaryPrimitives.ReadUInt64BigEndian(value), size),
            };
        }

        byte[] bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, combined);
        return bytes[^ChecksumKind.Of(algorithm).Size..];
    }

    /// <summary>Returns the checksum of the parts' checksums, or null if the algorithm is unknown.</summary>
    public static byte[]? ComputeComposite(ChecksumAlgorithm algorithm, IEnumerable<ReadOnlyMemory<byte>> checksums)
    {
        using ChecksumHash? hash = ChecksumHash.TryStart(algorithm);
        if (hash is null)
        {
            return null;
        }

        foreach (ReadOnlyMemory<byte> checksum in checksums)
        {
            hash.Append(checksum.Span);
        }

        return hash.Finish();
    }

    /// <summary>Whether the checksums of any ranges can be combined into the checksum of all bytes.</summary>
    public static bool IsCombinable(ChecksumAlgorithm algorithm) =>
        algorithm is ChecksumAlgorithm.Crc32 or ChecksumAlgorithm.Crc32C or ChecksumAlgorithm.Crc64Nvme;
}
