namespace Cairn.Drives.Index.Log;

/// <summary>Finds the intact records behind a damaged one.</summary>
/// <remarks>
/// Purpose: a stored object may contain log records, which look real once the header before them is lost. Their
/// checksums have no secret, and their sequence numbers can be guessed.
/// Rules: adjacent records form a chain, which is used only if it cannot lie within a value. That is so if (1) it begins
/// where a real record ends, (2) it reaches the end of the data, because a checksum follows every value, or (3) it is
/// longer than any inline shard. (4) A record's sequence number must also fit its distance from the last real one.
/// </remarks>
internal static class LogSearch
{
    // Twice the size of the largest inline shard.
    private const int MaxValueBytes = 128 << 10;

    /// <param name="rest">The bytes from the damaged record to the end of its file.</param>
    /// <param name="sequence">The sequence number of the damaged record, or null if it is unknown.</param>
    public static List<(int Offset, LogRecord Record)> FindRecords(ReadOnlySpan<byte> rest, long? sequence)
    {
        List<(int Offset, LogRecord Record)> found = [];
        int dataEnd = rest.TrimEnd((byte)0).Length;
        int realEnd = 0;
        for (int offset = 0; rest[offset..].IndexOf(LogRecord.Magic) is var skipped and >= 0;)
        {
            int start = offset + skipped;
            List<(int Offset, LogRecord Record)> chain = ReadChain(rest, start, out offset);
            if (chain.Count == 0 && start == realEnd && ReadHeader(rest[start..]) is { } damaged)
            {
                offset = FindEnd(rest, start, damaged);
                realEnd = offset;
            }
            else if (chain.Count == 0)
            {
                offset++;
            }
            else if (start == realEnd || offset >= dataEnd || offset - start > MaxValueBytes) // (1), (2), (3)
            {
                (int Offset, long? Sequence) last = found is [.., var tail] ? (tail.Offset, tail.Record.Sequence) : (0, sequence);
                found.AddRange(chain.SkipWhile(next => !MayFollow(last.Sequence, next.Record.Sequence, next.Offset - last.Offset))); // (4)
                realEnd = offset;
            }
        }

        return found;
    }

    private static List<(int Offset, LogRecord Record)> ReadChain(ReadOnlySpan<byte> rest, int start, out int end)
    {
        List<(int Offset, LogRecord Record)> chain = [];
        end = start;
        while (ReadHeader(rest[end..]) is { } record
            && (chain.Count == 0 || record.Sequence == chain[^1].Record.Sequence + 1)
            && record.IsIntact(rest[(end + LogRecord.HeaderSize)..FindEnd(rest, end, record)]))
        {
            chain.Add((end, record));
            end = FindEnd(rest, end, record);
        }

        return chain;
    }

    private static LogRecord? ReadHeader(ReadOnlySpan<byte> bytes) =>
        LogRecord.TryReadHeader(bytes, out LogRecord record) && record.Sequence >= 0 ? record : null;

    private static int FindEnd(ReadOnlySpan<byte> rest, int start, LogRecord record) =>
        (int)Math.Min(rest.Length, (long)start + LogRecord.HeaderSize + record.PayloadLength);

    private static bool MayFollow(long? earlier, long later, int distanceBytes) =>
        earlier is null || (later > earlier && later - earlier <= distanceBytes / LogRecord.HeaderSize);
}
