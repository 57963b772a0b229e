using System.Buffers.Binary;
using System.IO.Hashing;
using System.Numerics;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Codecs;

namespace Cairn.Drives.Index.RocksDb.Tables;

/// <summary>Decodes the blocks of RocksDB's table format 5, as <see cref="RocksDbOptions"/> has them written.</summary>
/// <remarks>
/// Layout: entries, the offsets of restart points, an optional hash table, their count (4), the type of compression (1),
/// and a checksum (4). An entry has the length of the prefix that it shares with the previous key, the length of the
/// rest, the length of the value, that rest, and the value. The first restart point is zero, which no entry begins with.
/// See: "Rocksdb BlockBasedTable Format" in RocksDB's wiki, and its block_builder.cc.
/// </remarks>
internal static class TableBlock
{
    public const int TrailerSize = 5;

    /// <summary>The keys of rows end with their type (1) and their sequence number (7).</summary>
    public const int KeySuffixSize = 8;

    private const byte Uncompressed = 0;
    private const byte Deletion = 0;
    private const byte Put = 1;

    public static bool IsIntact(ReadOnlySpan<byte> block)
    {
        if (block.Length < TrailerSize || block[^TrailerSize] != Uncompressed)
        {
            return false;
        }

        uint checksum = BinaryPrimitives.ReadUInt32LittleEndian(block[^sizeof(uint)..]);
        return checksum == unchecked((uint)XxHash3.HashToUInt64(block[..^TrailerSize]))
            || checksum == ComputeMaskedCrc(block[..^sizeof(uint)]);
    }

    /// <summary>RocksDB's form of CRC-32C, which the MANIFEST and the tables of early releases use.</summary>
    public static uint ComputeMaskedCrc(ReadOnlySpan<byte> bytes) =>
        unchecked(BitOperations.RotateRight(Crc32C.Compute(bytes), 15) + 0xa282ead8);

    /// <param name="block">The bytes from the start of the block.</param>
    /// <param name="size">The size of the entries.</param>
    /// <returns>Null if the entries are malformed.</returns>
    public static List<(byte[] Key, byte[] Value)>? DecodeEntries(ReadOnlySpan<byte> block, out int size)
    {
        List<(byte[] Key, byte[] Value)> entries = [];
        ByteReader reader = new(block, createException: null);
        byte[] key = [];
        while (!reader.HasFailed && !IsEnd(block[reader.Offset..]))
        {
            int shared = (int)reader.Number64((ulong)key.Length);
            int restLength = reader.Count();
            int valueLength = reader.Count();
            key = [.. key.AsSpan(0, shared), .. reader.Raw(restLength)];
            entries.Add((key, reader.Raw(valueLength).ToArray()));
        }

        size = reader.Offset;
        return reader.HasFailed ? null : entries;
    }

    /// <returns>Null if this is no block of rows.</returns>
    public static List<TableEntry>? DecodeRows(ReadOnlySpan<byte> block, out int size)
    {
        if (DecodeEntries(block, out size) is not [_, ..] entries
            || entries.Exists(entry => entry.Key.Length < KeySuffixSize || entry.Key[^KeySuffixSize] is not (Deletion or Put)))
        {
            return null;
        }

        return entries.ConvertAll(entry => new TableEntry(
            entry.Key[..^KeySuffixSize],
            (long)(BinaryPrimitives.ReadUInt64LittleEndian(entry.Key.AsSpan(^KeySuffixSize)) >> 8),
            entry.Key[^KeySuffixSize] == Put ? entry.Value : null));
    }

    public static bool IsEnd(ReadOnlySpan<byte> rest) => rest is [0, 0, ..];
}
