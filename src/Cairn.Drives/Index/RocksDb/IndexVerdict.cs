using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Os;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>What an index looks like before anything has written to it. Reading the verdict changes nothing.</summary>
/// <remarks>
/// Purpose: RocksDB takes a MANIFEST that has lost its last records for intact, and a writable opening deletes the
/// tables and packs that the index does not name. They may hold the only copy of acknowledged writes.
/// Rules: (1) an index without unknown files needs no further look, so a normal start reads no table in full.
/// (2) A crash leaves unknown files whose rows are all in an intact log or in known files. They are deleted.
/// (3) Otherwise, an unknown table with newer rows proves that the index is damaged.
/// (4) All other unknown files are quarantined.
/// (5) A listed table that is missing, or is another file, is damage. RocksDB opens only a few tables at its start.
/// See: docs/design/index-repair.md.
/// </remarks>
/// <param name="Packs">The rows of the packs.</param>
/// <param name="Log">The log that continues the index.</param>
/// <param name="UnexplainedFiles">The names of the tables and packs to quarantine.</param>
internal sealed record IndexVerdict(List<(long Number, long Length, long Live)> Packs, LogSelection Log, string[] UnexplainedFiles)
{
    /// <summary>Opens the index for reading, judges it, and closes it.</summary>
    /// <exception cref="DriveIoException">The index is damaged (IsOfIndex), or the device failed.</exception>
    public static IndexVerdict Read(RocksDbSettings settings, NumberedFiles logs)
    {
        RocksDbHandle handle = RocksDbHandle.Open(settings with { Mode = RocksDbMode.ReadOnly }, static _ => { });
        try
        {
            return Read(settings, logs, handle);
        }
        finally
        {
            handle.Close();
        }
    }

    /// <summary>Judges an index that is new, or is open only for reading.</summary>
    /// <exception cref="DriveIoException">The index is damaged (IsOfIndex), or the device failed.</exception>
    public static IndexVerdict Read(RocksDbSettings settings, NumberedFiles logs, RocksDbHandle handle)
    {
        Manifest manifest = Manifest.Read(Path.Combine(settings.Path, Manifest.ReadCurrentName(settings.Path)!));
        long[] listed = handle.ListTables();
        foreach (long number in listed)
        {
            DemandTable(Path.Combine(settings.Path, TableFile.NameOf(number)), manifest.Tables.GetValueOrDefault(number)); // (5)
        }

        IndexVerdict verdict = new(ReadPacks(handle), SelectLog(logs, handle, settings), []);
        NumberedFiles packs = new(settings.Path, PackStore.Prefix);
        long[] packFiles = packs.List();
        long[] packRows = [.. verdict.Packs.Select(pack => pack.Number)];
        long[] tables = [.. TableFile.List(settings.Path).Except(listed)];
        string[] unknown = [.. tables.Select(TableFile.NameOf), .. packFiles.Except(packRows).Select(packs.NameOf)];
        if (unknown.Length == 0)
        {
            return verdict; // (1)
        }

        // RocksDB skips a block of zeros in the MANIFEST without an error.
        if (manifest.HasGap)
        {
            throw Damaged("its MANIFEST has lost records");
        }

        if (!packRows.Except(packFiles).Any() && ShowsCrash(verdict.Log, logs))
        {
            return verdict; // (2)
        }

        if (tables.Length > 0 && TableInventory.Read(settings.Path).HasUnlistedRows)
        {
            throw Damaged("its MANIFEST does not list its newest tables"); // (3)
        }

        return verdict with { UnexplainedFiles = unknown }; // (4)
    }

    // A read reports an unreadable footer, and can tell a passing error of the device from damage.
    private static void DemandTable(string path, ListedTable? listed)
    {
        if (!PathStatus.IsFile(path))
        {
            throw Damaged($"its table {Path.GetFileName(path)} is missing");
        }

        long length = OsFault.Guard(() => new FileInfo(path).Length);
        if (listed is not null
            && (length != listed.Length || (TableProperties.TryRead(path, length) is { } found && !listed.Describes(found, length))))
        {
            throw Damaged($"{Path.GetFileName(path)} is not the table that its MANIFEST lists");
        }
    }

    // An opening that is interrupted before it stores its checkpoint leaves the checkpoint's first file, without changes.
    // A later file shows that the first one was dropped after a flush, which the MANIFEST must have recorded.
    private static bool ShowsCrash(LogSelection log, NumberedFiles files)
    {
        if (log.Replayed.Length > 0)
        {
            return log.IsWhole(files);
        }

        return !log.IsLossy && log.Unrelated.Length == 0 && log.Ignored.Any(number => number == log.Checkpoint?.FirstFile);
    }

    private static DriveIoException Damaged(string cause) =>
        new(DriveFault.Corrupt, $"The index is damaged: {cause}.") { IsOfIndex = true };

    private static LogSelection SelectLog(NumberedFiles files, RocksDbHandle handle, RocksDbSettings settings)
    {
        try
        {
            return LogSelection.Read(files, FindRow, isExternal: settings.WalDirectory is not null);
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt && settings.Mode == RocksDbMode.ReadOnly)
        {
            // The rest of a damaged index is still worth reading, but the age of its log is unknown.
            return new LogSelection(files.List(), IsLossy: true);
        }

        byte[]? FindRow(IndexKey key) => handle.TryGet(key.Family, key.Bytes.Span, BlockUse.NotKept, out byte[]? row) ? row : null;
    }

    private static List<(long Number, long Length, long Live)> ReadPacks(RocksDbHandle handle)
    {
        List<(long Number, long Length, long Live)> packs = [];
        using RocksDbCursor cursor = new(handle, null, IndexFamily.Shards, PackRow.Lower, PackRow.Upper);
        while (cursor.MoveNext())
        {
            if (PackRow.IsKey(cursor.Key))
            {
                (long length, long live) = PackRow.Decode(cursor.Key, cursor.Value.ToArray());
                packs.Add((PackRow.PackOf(cursor.Key), length, live));
            }
        }

        return packs;
    }
}
