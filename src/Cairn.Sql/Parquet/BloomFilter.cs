using System.Buffers.Binary;
using System.Globalization;
using System.IO.Hashing;
using System.Numerics;
using System.Text;
using Cairn.Tables.Storage;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Sql.Parquet;

/// <summary>The split block bloom filter of one column chunk. A value sets one bit in each of the eight words of one block.</summary>
/// <remarks>See: BloomFilter.md in Parquet's specification.</remarks>
internal sealed class BloomFilter(long valueCount)
{
    private const int BlockBytes = 32;
    private const int MaxHeaderBytes = 64;
    private const int StackBytes = 128;

    // This gives at most 0.5 % false positives. A full row group is rounded up to 17 bits per value, which gives 0.1 %.
    private const int MinBitsPerValue = 12;

    private static readonly uint[] Salts = [0x47b6137b, 0x44974d91, 0x8824ad5b, 0xa2b7289d, 0x705495c7, 0x2df1424b, 0x9efc4947, 0x5c6bfb31];

    // Some readers accept only a power of two as the size.
    private readonly byte[] _bits = new byte[Math.Max(BlockBytes, BitOperations.RoundUpToPowerOf2((uint)valueCount * MinBitsPerValue / 8))];

    /// <summary>The rest of the header after the size: the block algorithm, XXH64 and no compression.</summary>
    private static ReadOnlySpan<byte> HeaderEnd => [0x1C, 0x1C, 0, 0, 0x1C, 0x1C, 0, 0, 0x1C, 0x1C, 0, 0, 0];

    /// <summary>Hashes a value in Parquet's plain encoding. Returns null if the type is unsupported or the text does not fit it.</summary>
    public static ulong? FindHash(string type, string text)
    {
        Span<byte> bytes = stackalloc byte[StackBytes];
        switch (type)
        {
            case "string":
                bool fits = Encoding.UTF8.TryGetBytes(text, bytes, out int length);
                return XxHash64.HashToUInt64(fits ? bytes[..length] : Encoding.UTF8.GetBytes(text));
            case "int" when int.TryParse(text, CultureInfo.InvariantCulture, out int small):
                BinaryPrimitives.WriteInt32LittleEndian(bytes, small);
                return XxHash64.HashToUInt64(bytes[..sizeof(int)]);
            case "long" when long.TryParse(text, CultureInfo.InvariantCulture, out long large):
                BinaryPrimitives.WriteInt64LittleEndian(bytes, large);
                return XxHash64.HashToUInt64(bytes[..sizeof(long)]);
            case "uuid" when Guid.TryParseExact(text, "D", out Guid uuid) && uuid.TryWriteBytes(bytes, bigEndian: true, out int written):
                return XxHash64.HashToUInt64(bytes[..written]);
            default:
                return null;
        }
    }

    /// <summary>Tests a stored filter by reading its header and one block. A filter in an unknown format excludes nothing.</summary>
    public static bool Excludes(SafeFileHandle file, ByteRange filter, ulong hash)
    {
        Span<byte> block = stackalloc byte[BlockBytes];
        if (FindBits(file, filter) is not { } bits || RandomAccess.Read(file, block, bits.Offset + BlockOf(hash, bits.Length)) < BlockBytes)
        {
            return false;
        }

        for (int word = 0; word < Salts.Length; word++)
        {
            int bit = BitOf(hash, word);
            if ((block[bit >> 3] & (1 << (bit & 7))) == 0)
            {
                return true;
            }
        }

        return false;
    }

    public void Add(ulong hash)
    {
        Span<byte> block = _bits.AsSpan(BlockOf(hash, _bits.Length), BlockBytes);
        for (int word = 0; word < Salts.Length; word++)
        {
            int bit = BitOf(hash, word);
            block[bit >> 3] |= (byte)(1 << (bit & 7));
        }
    }

    public ByteRange WriteTo(Stream file)
    {
        long start = file.Position;
        ThriftWriter.WriteFirstField(file, _bits.Length);
        file.Write(HeaderEnd);
        file.Write(_bits);
        return new ByteRange(start, file.Position - start);
    }

    private static int BlockOf(ulong hash, long sizeBytes) => (int)(((hash >> 32) * (ulong)(sizeBytes / BlockBytes)) >> 32) * BlockBytes;

    private static int BitOf(ulong hash, int word) => (word * 32) + (int)(unchecked((uint)hash * Salts[word]) >> 27);

    private static ByteRange? FindBits(SafeFileHandle file, ByteRange filter)
    {
        byte[] start = new byte[MaxHeaderBytes];
        RandomAccess.Read(file, start, filter.Offset);
        try
        {
            ThriftStruct header = new ThriftReader(start).ReadStruct();
            (int headerBytes, long size) = (header.StopOffset + 1, header.FindNumber(1) ?? 0);
            bool isKnown = start.AsSpan(..headerBytes).EndsWith(HeaderEnd) && size is > 0 and <= int.MaxValue && size % BlockBytes == 0;
            return isKnown && headerBytes + size <= filter.Length ? new ByteRange(filter.Offset + headerBytes, size) : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
