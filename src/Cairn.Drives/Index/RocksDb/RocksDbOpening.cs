using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Os;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>An index that has just been opened, with everything in it that its log had.</summary>
/// <remarks>
/// RocksDB shows each row as of any time since the files of the log that are left were begun: without a log of its own
/// its families keep no step. Going through all of the log once more, in order, brings every row to its last value.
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

    /// <summary>This opening found a damaged log, or an earlier one did and the drive has not taken note yet.</summary>
    public bool WasLossy { get; private init; }

    /// <summary>What the log has and RocksDB is not given, because nothing on the drive may change.</summary>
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
    /// RocksDB cannot be opened, or the log not be read. Full when there is no room for what an opening writes.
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
            // Here and now: who is told of the failure gives away the folder, and RocksDB still writes while it closes.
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

    // An opening writes tables, a manifest and messages, and RocksDB is not made for failing at the latter.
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
