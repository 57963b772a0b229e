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
    /// </remarks>
    public static IReadOnlyList<MissedWrite> Run(
        IDriveIndex index, DriveId missing, RegisterKey? after, int limit, Func<RegisterKey, bool> isWanted)
    {
        List<MissedWrite> lines = [];
        using IIndexCursor cursor = index.OpenCursor(
            IndexFamily.Journal, JournalRow.LowerBound(missing, after), JournalRow.UpperBound(missing));
        while (lines.Count < MissedWrite.MaxPageLines && cursor.MoveNext())
        {
            MissedWrite line = Decode(cursor);
            if (!isWanted(line.Key))
            {
                continue;
            }

            if (lines.Count >= limit && line.Key != lines[^1].Key)
            {
                break;
            }

            lines.Add(line);
        }

        return lines;
    }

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
