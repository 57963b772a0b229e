using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Os;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>An index that has just been opened and whose log has been replayed.</summary>
/// <remarks>
/// RocksDB's own log is disabled, so its families are not consistent with each other after a crash. Each row may be in
/// any state that it had since the oldest remaining log file was started. Replaying the whole log in order brings every
/// row to its latest value.
/// </remarks>
internal sealed class RocksDbOpening
{
    private const long LeastRoom = 8 << 20;

    // A manifest, CURRENT, the options, RocksDB's log, a table for each family, a pack, a log file and a document.
    private const long MinInodes = 12;

    private RocksDbOpening(RocksDbHandle handle, PackStore packs, RocksDbBuffer buffer, IndexLog log)
    {
        Handle = handle;
        Packs = packs;
        Buffer = buffer;
        Log = log;
    }

    public RocksDbHandle Handle { get; }

    public PackStore Packs { get; }

    public RocksDbBuffer Buffer { get; }

    public IndexLog Log { get; }

    public required RocksDbEnvironment Environment { get; init; }

    /// <summary>
    /// True if the log was found damaged, now or at an earlier opening that the drive has not yet recorded.
    /// </summary>
    public bool WasLossy { get; private init; }

    /// <summary>The log's changes that were not written to RocksDB, because the index is read-only.</summary>
    public List<IndexChange>[]? Unstored { get; private init; }

    /// <summary>RocksDB and the packs are read-only, and all changes stay in the log and the buffer.</summary>
    public bool IsLogOnly { get; private init; }

    /// <summary>Whether an index may be opened for writing. Replaying a long log can still run out of space.</summary>
    public static bool HasRoom(DriveUsage usage) => usage.FreeBytes >= LeastRoom && usage.HasInodes(MinInodes);

    /// <summary>Whether enough was freed since an opening failed for lack of space to try it again.</summary>
    public static bool IsWorthRetrying(DriveUsage before, DriveUsage now) =>
        HasRoom(now)
        && (!HasRoom(before)
            || now.FreeBytes >= before.FreeBytes + LeastRoom
            || now.FreeInodes >= before.FreeInodes + MinInodes);

    /// <exception cref="DriveIoException">
    /// RocksDB cannot be opened, or the log cannot be read. The fault is Full if there is no space for the files that
    /// opening creates.
    /// </exception>
    public static RocksDbOpening Run(RocksDbSettings settings, Action<RocksDbHandle> whenUnused)
    {
        RocksDbSizes sizes = settings.Environment.Sizes;
        DemandRoom(settings);
        NumberedFiles files = new(settings.WalDirectory ?? settings.Path, IndexLog.FilePrefix);
        RocksDbHandle handle = RocksDbHandle.Open(settings, whenUnused);
        PackStore? packs = null;
        IndexLog? log = null;
        try
        {
            bool isLogOnly = settings.Mode == RocksDbMode.LogOnly;
            bool isReadOnly = isLogOnly || settings.Mode == RocksDbMode.ReadOnly;
            packs = PackStore.Open(settings.Path, ReadPacks(handle), isReadOnly);
            RocksDbBuffer buffer = new(handle, new PackWriter(packs, handle.FindShard, sizes.PackBytes)) { IsReplay = true };
            LogEnd end = new LogReader(files).Run((record, size) =>
            {
                buffer.Add(record, size);
                if (!isReadOnly && buffer.SizeBytes >= sizes.BufferBytes)
                {
                    buffer.Drain();
                }
            });
            if (!isReadOnly && end.IsLossy)
            {
                LossMark.Put(settings.Path);
            }

            log = new(files, end, isLogOnly ? long.MaxValue : sizes.LogFileBytes);
            if (isLogOnly && log.HasFiles)
            {
                Resume(log, end);
            }

            if (!isReadOnly && log.HasFiles)
            {
                buffer.Drain();
                handle.Flush();
                log.DropAll();
            }

            buffer.IsReplay = false;
            return new RocksDbOpening(handle, packs, buffer, log)
            {
                Environment = settings.Environment,
                WasLossy = end.IsLossy || LossMark.IsAt(settings.Path),
                Unstored = isReadOnly && !isLogOnly ? buffer.Sort() : null,
                IsLogOnly = isLogOnly,
            };
        }
        catch
        {
            // Close synchronously. The caller releases the folder after a failure, and RocksDB still writes while it
            // closes.
            handle.Close();
            packs?.Dispose();
            log?.Dispose();
            throw;
        }
    }

    private static void Resume(IndexLog log, LogEnd end)
    {
        // Records that follow a damaged one would never be read again.
        if (end.IsLossy)
        {
            throw new DriveIoException(
                DriveFault.Full, "Its log is damaged, and too few bytes or inodes are free to repair it. Free some.");
        }

        log.Resume(end.IntactBytes);
    }

    // Opening writes tables, a manifest and messages, and RocksDB does not handle a failure to write its messages.
    private static void DemandRoom(RocksDbSettings settings)
    {
        if (settings.Mode == RocksDbMode.Open && !HasRoom(FileSystemUsage.Read(settings.Path)))
        {
            throw new DriveIoException(
                DriveFault.Full, $"The index cannot be opened: it needs {LeastRoom} bytes and {MinInodes} inodes.");
        }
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
