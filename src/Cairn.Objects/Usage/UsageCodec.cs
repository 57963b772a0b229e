using Cairn.Primitives.Codecs;

namespace Cairn.Objects.Usage;

/// <summary>Range tables and summaries to the content of documents and back.</summary>
/// <remarks>Failure: decoding throws RecordFormatException. See: docs/formats/records.md.</remarks>
internal static class UsageCodec
{
    private const byte Format = 1;
    private const int ScratchBytes = 512;

    public static byte[] Encode(RangeTable table)
    {
        ByteWriter writer = new(stackalloc byte[ScratchBytes], canGrow: true);
        writer.Byte(Format);
        writer.Number(table.Generation);
        writer.Number(table.Epoch);
        writer.Bytes(table.Cursor);
        writer.Number(table.Ranges.Count);
        foreach (KeyRange range in table.Ranges)
        {
            writer.Bytes(range.From);
            Write(ref writer, range.Totals);
            Write(ref writer, range.Written);
            writer.Ballot(range.Counted);
            writer.Number(range.IsStale ? 1 : 0);
        }

        return writer.Detach();
    }

    public static byte[] Encode(UsageSummary summary)
    {
        ByteWriter writer = new(stackalloc byte[ScratchBytes], canGrow: true);
        writer.Byte(Format);
        writer.Number(summary.Generation);
        writer.Number(summary.Epoch);
        Write(ref writer, summary.Totals);
        writer.Number(summary.IsStale ? 1 : 0);
        Write(ref writer, summary.History);
        return writer.Detach();
    }

    public static RangeTable DecodeTable(ReadOnlyMemory<byte> content)
    {
        ByteReader reader = RecordFormat.Reader(content.Span);
        reader.Format("range table", Format);
        (long generation, long epoch, byte[] cursor) = (reader.Number(), reader.Number(), reader.Bytes().ToArray());
        var ranges = new KeyRange[reader.Count()];
        for (int index = 0; index < ranges.Length; index++)
        {
            ranges[index] = new KeyRange(
                reader.Bytes().ToArray(), ReadTotals(ref reader), ReadDays(ref reader), reader.Ballot(), reader.Number() != 0);
        }

        return ranges is [{ From: [] }, ..]
            ? new RangeTable(generation, epoch, cursor, ranges)
            : throw RecordFormatException.Malformed("a range table does not begin with the first key");
    }

    public static UsageSummary DecodeSummary(ReadOnlyMemory<byte> content)
    {
        ByteReader reader = RecordFormat.Reader(content.Span);
        reader.Format("usage summary", Format);
        return new UsageSummary(reader.Number(), reader.Number(), ReadTotals(ref reader), reader.Number() != 0, ReadDays(ref reader));
    }

    private static void Write(ref ByteWriter writer, UsageTotals totals)
    {
        writer.Number(totals.Bytes);
        writer.Number(totals.CurrentBytes);
        writer.Number(totals.Objects);
        writer.Number(totals.Versions);
        writer.Number(totals.DeleteMarkers);
    }

    private static void Write(ref ByteWriter writer, DayBytes[] days)
    {
        writer.Number(days.Length);
        foreach (DayBytes day in days)
        {
            writer.Number(day.Day);
            writer.Number(day.Bytes);
        }
    }

    private static UsageTotals ReadTotals(ref ByteReader reader) =>
        new(reader.Number(), reader.Number(), reader.Number(), reader.Number(), reader.Number());

    private static DayBytes[] ReadDays(ref ByteReader reader)
    {
        var days = new DayBytes[reader.Count()];
        for (int index = 0; index < days.Length; index++)
        {
            days[index] = new DayBytes(reader.Number32(), reader.Number());
        }

        return days;
    }
}
