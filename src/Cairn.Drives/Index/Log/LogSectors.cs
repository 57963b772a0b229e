namespace Cairn.Drives.Index.Log;

/// <summary>The rule by which a reader recognizes a torn record, and what a writer must do for it to hold.</summary>
/// <remarks>
/// A device writes each sector completely or not at all, but the sectors of one write in any order. Released readers
/// apply the same rule after a rollback, so the constants must not change.
/// </remarks>
internal static class LogSectors
{
    /// <summary>This many bytes move any offset that is not a safe boundary to one that is.</summary>
    public const int PaddingBytes = LogRecord.HeaderSize + MinZeros;

    /// <summary>The size of a physical sector, and of a block of the usual file systems.</summary>
    public const int BlockBytes = 4096;

    private const int SectorSize = 512;

    // A shorter run of zeros can occur at the end of any valid record.
    private const int MinZeros = 16;

    /// <summary>Whether a missing sector is recognized both in the record that ends here and in the next one.</summary>
    /// <remarks>The first needs enough bytes in its last sector, and the second its header in one sector.</remarks>
    public static bool IsSafeBoundary(long offset) =>
        offset % SectorSize is 0 or (>= MinZeros and <= SectorSize - LogRecord.HeaderSize);

    /// <summary>Whether the record's part of some sector looks as if the device had never written it.</summary>
    /// <param name="bytes">The record.</param>
    /// <param name="offset">Its position in the file.</param>
    public static bool HasEmptySector(ReadOnlySpan<byte> bytes, long offset)
    {
        while (!bytes.IsEmpty)
        {
            int inSector = CountInSector(bytes.Length, offset);
            if (inSector >= MinZeros && !bytes[..inSector].ContainsAnyExcept((byte)0))
            {
                return true;
            }

            bytes = bytes[inSector..];
            offset += inSector;
        }

        return false;
    }

    /// <summary>How many of the bytes that begin at an offset lie in the first sector.</summary>
    public static int CountInSector(int sizeBytes, long offset) =>
        (int)Math.Min(sizeBytes, SectorSize - offset % SectorSize);
}
