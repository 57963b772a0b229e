using Cairn.Drives.Index.Log;
using Cairn.Drives.Os;

namespace Cairn.Drives.Index.RocksDb.Tables;

/// <summary>Compares a log with the newest readable checkpoint in table files, without opening RocksDB.</summary>
/// <remarks>Failure: the methods throw DriveIoException if a file cannot be opened.</remarks>
internal static class CheckpointSearch
{
    /// <summary>Whether a folder has a log file that the last opening of an index wrote, and that the index needs.</summary>
    public static bool IsContinuedIn(string index, string folder)
    {
        NumberedFiles files = new(folder, IndexLog.FilePrefix);
        if (!PathStatus.IsFolder(folder) || files.List().Length == 0 || FindRow(TableInventory.Read(index).Tables) is not { } row)
        {
            return false;
        }

        LogCheckpoint checkpoint = LogCheckpoint.Decode(row);
        return files.List().Any(number => number >= checkpoint.FirstFile && LogStamp.Read(files, number) == checkpoint.Opening);
    }

    /// <summary>Whether an intact log holds every change that was made after the tables' checkpoint.</summary>
    public static bool HasWholeLog(IEnumerable<TableFile> tables, NumberedFiles files) =>
        FindRow(tables) is { } row
        && LogSelection.Read(files, key => IsCheckpoint(key) ? row : null, isExternal: false)
            is { Checkpoint.NeedsFile: true, IsLossy: false, Unrelated: [] } log
        && log.IsWhole(files);

    private static bool IsCheckpoint(IndexKey key) => key.Equals(new IndexKey(IndexFamily.System, LogCheckpoint.Key));

    private static byte[]? FindRow(IEnumerable<TableFile> tables)
    {
        byte[]? row = (
            from table in tables
            where table.Family == IndexFamily.System
            from entry in table.Read(LogCheckpoint.Key, KeyOrder.After(LogCheckpoint.Key))
            where entry.GapEnd is null
            orderby entry.Sequence descending, table.Number descending
            select entry.Value).FirstOrDefault();
        return RowSeal.IsIntact(IndexFamily.System, LogCheckpoint.Key, row) ? row : null;
    }
}
