using System.Buffers.Binary;

namespace Cairn.Drives.Index.RocksDb.Tables;

/// <summary>Splits a MANIFEST into its records, and continues after damage.</summary>
/// <remarks>
/// Layout: blocks of 32 KiB hold fragments, each with a checksum (4), a length (2) and a type (1). A record is one
/// fragment, or a series across blocks. Zeros fill the end of a block that is too small for a header.
/// See: "Write Ahead Log File Format" in RocksDB's wiki.
/// </remarks>
internal static class ManifestRecords
{
    private const int BlockSize = 32 << 10;
    private const int HeaderSize = 7;
    private const byte Whole = 1;
    private const byte First = 2;
    private const byte Last = 4;

    /// <summary>Lists the intact records, and null for each stretch of bytes that belongs to none.</summary>
    public static IEnumerable<byte[]?> List(byte[] file)
    {
        List<byte>? record = null;
        bool isDamaged = false;
        for (int offset = 0; offset < file.Length;)
        {
            int left = BlockSize - (offset % BlockSize);
            if (left < HeaderSize)
            {
                offset += left;
                continue;
            }

            if (FindLength(file.AsSpan(offset, Math.Min(left, file.Length - offset))) is not { } length)
            {
                isDamaged = true;
                record = null;
                offset++;
                continue;
            }

            byte type = file[offset + HeaderSize - 1];
            isDamaged |= type is Whole or First ? record is not null : record is null;
            record = type is Whole or First ? [] : record;
            record?.AddRange(file.AsSpan(offset + HeaderSize, length));
            offset += HeaderSize + length;
            if (record is not null && type is Whole or Last)
            {
                if (isDamaged)
                {
                    yield return null;
                }

                yield return [.. record];
                isDamaged = false;
                record = null;
            }
        }

        if (isDamaged || record is not null)
        {
            yield return null;
        }
    }

    private static int? FindLength(ReadOnlySpan<byte> rest)
    {
        if (rest.Length < HeaderSize || rest[HeaderSize - 1] is < Whole or > Last)
        {
            return null;
        }

        int length = BinaryPrimitives.ReadUInt16LittleEndian(rest[sizeof(uint)..]);
        return HeaderSize + length <= rest.Length
            && BinaryPrimitives.ReadUInt32LittleEndian(rest) == TableBlock.ComputeMaskedCrc(rest.Slice(HeaderSize - 1, length + 1))
                ? length
                : null;
    }
}
