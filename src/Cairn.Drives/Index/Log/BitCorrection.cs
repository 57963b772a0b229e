using Cairn.Primitives.Checksums;

namespace Cairn.Drives.Index.Log;

/// <summary>Corrects a single flipped bit in a log record, by means of the record's checksums.</summary>
/// <remarks>
/// Purpose: a lost record can concern any key, so it makes the whole drive recover. A CRC is linear, so the difference
/// between the stored and the computed one, the syndrome, identifies a single flipped bit.
/// Failure: other damage passes for a flipped bit of the payload with a probability of its number of bits in 2^64.
/// </remarks>
internal static class BitCorrection
{
    // The syndrome of a payload's last bit is the polynomial itself.
    private static readonly ulong Polynomial = Crc64Nvme.Compute([0x80]) ^ Crc64Nvme.Compute([0]);

    /// <summary>Makes an invalid header valid, if one bit is enough for that.</summary>
    /// <returns>The position of the corrected byte, or null if nothing has changed.</returns>
    public static int? CorrectHeader(Span<byte> header)
    {
        if (header.Length < LogRecord.HeaderSize || LogRecord.TryReadHeader(header, out _))
        {
            return null;
        }

        for (int bit = 0; bit < 8 * LogRecord.PayloadChecksumOffset; bit++)
        {
            int position = Flip(header, bit);
            if (LogRecord.TryReadHeader(header, out _))
            {
                return position;
            }

            Flip(header, bit);
        }

        return null;
    }

    /// <summary>Makes the payload of a complete record match its checksum, if one bit is enough for that.</summary>
    /// <returns>The position of the corrected byte in the record, or null if nothing has changed.</returns>
    public static int? CorrectPayload(Span<byte> record)
    {
        if (!LogRecord.TryReadHeader(record, out LogRecord header) || header.PayloadLength != record.Length - LogRecord.HeaderSize)
        {
            return null;
        }

        ulong syndrome = header.PayloadChecksum ^ Crc64Nvme.Compute(record[LogRecord.HeaderSize..]);
        if (syndrome == 0)
        {
            return null;
        }

        if (ulong.IsPow2(syndrome))
        {
            return Flip(record, (8L * LogRecord.PayloadChecksumOffset) + (long)ulong.Log2(syndrome));
        }

        // Each step moves the syndrome one bit toward the start. The CRC reads the lowest bit of a byte first.
        ulong expected = Polynomial;
        for (long bit = (8L * record.Length) - 1; bit >= 8 * LogRecord.HeaderSize; bit--)
        {
            if (expected == syndrome)
            {
                return Flip(record, bit);
            }

            expected = (expected >> 1) ^ ((expected & 1) * Polynomial);
        }

        return null;
    }

    private static int Flip(Span<byte> bytes, long bit)
    {
        int position = (int)(bit / 8);
        bytes[position] ^= (byte)(1 << (int)(bit % 8));
        return position;
    }
}
