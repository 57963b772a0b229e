using System.Buffers.Binary;
using System.Text;
using Cairn.Primitives.Checksums;
using Cairn.Tables.Engine;

namespace Cairn.Tables.Keys;

/// <summary>The layout of the pages of a run. See docs/formats/tables.md.</summary>
internal static class RunPage
{
    public const int SizeBytes = 4_096;
    public const int ContentBytes = SizeBytes - sizeof(uint);
    public const int MaxEntries = (ContentBytes - sizeof(int)) / KeyEntry.SizeBytes;

    private const int Probes = 8;

    /// <summary>Spreads hashes evenly over some pages, and keeps their order.</summary>
    public static int Choose(KeyHash hash, int pages) => (int)(((hash.High >> 32) * (ulong)pages) >> 32);

    /// <summary>Returns what binds the checksums of a run's pages to that run.</summary>
    public static uint SeedOf(string key) => Crc32C.Compute(Encoding.UTF8.GetBytes(key[(key.LastIndexOf('/') + 1)..]));

    public static void Seal(Span<byte> page, uint seed, long number) =>
        BinaryPrimitives.WriteUInt32BigEndian(page[ContentBytes..], ChecksumOf(page, seed, number));

    /// <exception cref="InvalidDataException">The page is damaged or misplaced.</exception>
    public static void Check(ReadOnlySpan<byte> page, uint seed, long number)
    {
        if (BinaryPrimitives.ReadUInt32BigEndian(page[ContentBytes..]) != ChecksumOf(page, seed, number))
        {
            throw new InvalidDataException($"Its page {number} has a wrong checksum.");
        }
    }

    public static void AddToFilter(Span<byte> page, KeyHash hash)
    {
        for (int probe = 0; probe < Probes; probe++)
        {
            int bit = BitOf(hash, probe);
            page[bit >> 3] |= (byte)(1 << (bit & 7));
        }
    }

    public static bool MayBeInFilter(ReadOnlySpan<byte> page, KeyHash hash)
    {
        for (int probe = 0; probe < Probes; probe++)
        {
            int bit = BitOf(hash, probe);
            if ((page[bit >> 3] & (1 << (bit & 7))) == 0)
            {
                return false;
            }
        }

        return true;
    }

    public static int CountEntries(ReadOnlySpan<byte> page) =>
        BinaryPrimitives.ReadInt32BigEndian(page) is >= 0 and <= MaxEntries and var count
            ? count
            : throw new InvalidDataException("A page has an invalid number of entries.");

    public static KeyEntry GetEntry(ReadOnlySpan<byte> page, int index) => KeyEntry.Read(page[OffsetOf(index)..]);

    /// <summary>Appends an entry to a page that is not full.</summary>
    public static void AddEntry(Span<byte> page, KeyEntry entry)
    {
        int count = CountEntries(page);
        entry.Write(page[OffsetOf(count)..]);
        BinaryPrimitives.WriteInt32BigEndian(page, count + 1);
    }

    private static int OffsetOf(int index) => sizeof(int) + (index * KeyEntry.SizeBytes);

    private static uint ChecksumOf(ReadOnlySpan<byte> page, uint seed, long number) =>
        Crc32C.Compute(page[..ContentBytes]) ^ seed ^ (uint)(number & uint.MaxValue);

    private static int BitOf(KeyHash hash, int probe) =>
        (int)(((hash.High & uint.MaxValue) + ((ulong)probe * hash.Low)) % (ContentBytes * 8));
}
