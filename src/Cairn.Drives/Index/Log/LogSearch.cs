namespace Cairn.Drives.Index.Log;

/// <summary>Finds the intact records behind a damaged one.</summary>
/// <remarks>
/// Purpose: a stored object may contain log records, which look real once the header before them is lost. A record is
/// therefore used only if its sequence number fits between its neighbors, given the number of bytes that separate them.
/// </remarks>
internal static class LogSearch
{
    /// <param name="rest">The bytes from the damaged record to the end of its file.</param>
    /// <param name="sequence">The sequence number of the damaged record, or null if it is unknown.</param>
    public static List<(int Offset, LogRecord Record)> FindRecords(ReadOnlySpan<byte> rest, long? sequence)
    {
        List<(int Offset, LogRecord Record)> found = [];

        // A header is certainly real if it begins where the damaged record does, or where such a real record ends.
        int real = 0;
        for (int offset = 0; rest[offset..].IndexOf(LogRecord.Magic) is var skipped and >= 0;)
        {
            offset += skipped;
            if (!LogRecord.TryReadHeader(rest[offset..], out LogRecord record) || record.PayloadLength < 0 || record.Sequence < 0)
            {
                offset++;
                continue;
            }

            int end = (int)Math.Min(rest.Length, (long)offset + LogRecord.HeaderSize + record.PayloadLength);
            bool isUsed = record.IsIntact(rest[(offset + LogRecord.HeaderSize)..end])
                && (sequence is not { } first || MayFollow(first, record.Sequence, offset));
            if (isUsed)
            {
                while (found is [.., var last] && !MayFollow(last.Record.Sequence, record.Sequence, offset - last.Offset))
                {
                    found.RemoveAt(found.Count - 1);
                }

                found.Add((offset, record));
            }

            real = offset == real ? end : real;
            offset = isUsed || real == end ? end : offset + 1;
        }

        return found;
    }

    private static bool MayFollow(long earlier, long later, int distanceBytes) =>
        later > earlier && later - earlier <= distanceBytes / LogRecord.HeaderSize;
}
