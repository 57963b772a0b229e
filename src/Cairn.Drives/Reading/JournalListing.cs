using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Reading;

/// <summary>Reads the lines of the repair journal for one missing drive.</summary>
internal static class JournalListing
{
    /// <remarks>
    /// The caller resumes after a register, so a page includes all lines of a register, even beyond the limit. Only
    /// <see cref="MissedWrite.MaxPageLines"/> can end a page within a register.
    /// For a register that is not wanted, skip returns the lowest register key that may be. Otherwise it returns null.
    /// </remarks>
    public static IReadOnlyList<MissedWrite> Run(
        IDriveIndex index, DriveId missing, RegisterKey? after, int limit, Func<RegisterKey, byte[]?> skip)
    {
        List<MissedWrite> lines = [];
        using IIndexCursor cursor = index.OpenCursor(
            IndexFamily.Journal, JournalRow.LowerBound(missing, after), JournalRow.UpperBound(missing));
        bool hasLine = cursor.MoveNext();
        while (hasLine)
        {
            MissedWrite line = Decode(cursor);
            if (skip(line.Key) is { } next)
            {
                byte[] start = [.. JournalRow.LowerBound(missing, null), .. next];
                hasLine = KeyOrder.IsBelow(cursor.Key, start) ? cursor.Seek(start) : cursor.MoveNext();
                continue;
            }

            if (lines.Count >= limit && line.Key != lines[^1].Key)
            {
                break;
            }

            lines.Add(line);
            hasLine = lines.Count < MissedWrite.MaxPageLines && cursor.MoveNext();
        }

        return lines;
    }

    /// <summary>Skips the registers that lie outside a range.</summary>
    public static byte[]? SkipOutside(LostRange range, RegisterKey key) =>
        range.Covers(key) ? null
        : KeyOrder.IsBelow(key.Encoded.Span, range.First.Span) ? range.First.ToArray()
        : KeyOrder.End;

    /// <summary>Skips the registers that lie in a lost range, which may have a line for each of millions of them.</summary>
    public static byte[]? SkipInside(LossState loss, RegisterKey key) => loss.FindRange(key)?.Keys.Upper.ToArray();

    // The key says what to repair. An unreadable ballot is reported as the highest possible one, so that any repair
    // clears the line.
    private static MissedWrite Decode(IIndexCursor cursor)
    {
        byte[] row = cursor.Value.ToArray();
        try
        {
            return JournalRow.Decode(cursor.Key, row);
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            return JournalRow.Decode(cursor.Key, JournalRow.Encode(cursor.Key, new Ballot(ulong.MaxValue, ulong.MaxValue)));
        }
    }
}
