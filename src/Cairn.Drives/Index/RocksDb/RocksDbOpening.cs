using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Os;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>An index that has just been opened and whose log has been replayed.</summary>
/// <remarks>
/// RocksDB's own log is disabled, so its families are not consistent with each other after a crash. Each row may be in
/// any state that it had since the oldest remaining log file was started. Replaying the whole log in order brings every
/// row to its latest value.
/// Steps: (1) judge the index read-only (<see cref="IndexVerdict"/>), quarantine its unexplained files, and replay
/// the log files that continue it; (2) record a loss, or else delete the other log files; (3) flush RocksDB; (4) begin
/// a file with a new stamp; (5) store the checkpoint that names it; (6) drop the replayed files.
/// After a crash before (5), the next opening selects the same files.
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

    /// <summary>The names of the log files and manifests that did not belong to the index.</summary>
    public string[] StaleFiles { get; private init; } = [];

    /// <summary>The log's changes that were not written to RocksDB, because the index is read-only.</summary>
    public List<IndexChange>[]? Unstored { get; private init; }

    /// <inheritdoc cref="IDriveIndex.PendingAtOpening"/>
    public byte[][]? PendingKeys { get; private init; }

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
        string[] manifests = ListStaleManifests(settings.Path);
        IndexVerdict? verdict = settings.Mode == RocksDbMode.Open ? IndexVerdict.Read(settings, files) : null;
        DemandIntactLog(settings, files, verdict?.Log);
        Array.ForEach(verdict?.UnexplainedFiles ?? [], name => NumberedFiles.Quarantine(settings.Path, name));
        RocksDbHandle handle = RocksDbHandle.Open(settings, whenUnused);
        PackStore? packs = null;
        IndexLog? log = null;
        try
        {
            bool isLogOnly = settings.Mode == RocksDbMode.LogOnly;
            bool isReadOnly = isLogOnly || settings.Mode == RocksDbMode.ReadOnly;
            verdict ??= IndexVerdict.Read(settings, files, handle);
            packs = PackStore.Open(settings.Path, verdict.Packs, isReadOnly, sizes.OpenPacks);
            RocksDbBuffer buffer = new(handle, new PackWriter(packs, handle.FindShard, sizes.PackBytes))
            {
                IsReplay = true,
                Pending = !isReadOnly && settings.IsPendingHead is { } isPending ? new PendingHeads(isPending) : null,
            };
            LogSelection selection = verdict.Log; // (1)
            bool isTracked = buffer.Pending?.TryLoad(FindPendingRow(handle), selection, handle.GetSequence()) == true;
            string[] stale = [.. selection.Ignored.Select(files.NameOf), .. manifests];
            LogEnd end = new LogReader(files).Run(selection, (record, size) =>
            {
                buffer.Add(record, size);
                if (!isReadOnly && buffer.SizeBytes >= sizes.BufferBytes)
                {
                    buffer.Drain();
                }
            });
            end = end with { IsLossy = end.IsLossy || selection.IsLossy };
            if (settings.Mode != RocksDbMode.ReadOnly)
            {
                Tidy(files, selection, end, settings); // (2)
            }

            log = CreateLog(files, selection, end, settings);
            CutEnd(log, selection, end, settings.Mode);
            if (!isReadOnly)
            {
                buffer.Drain();
                handle.Flush(); // (3)
                Restart(log, files, buffer, end.IsLossy, hadStaleFiles: stale.Length > 0, ListStaleRows(selection, end, isTracked));
            }

            buffer.IsReplay = false;
            return new RocksDbOpening(handle, packs, buffer, log)
            {
                Environment = settings.Environment,
                WasLossy = end.IsLossy || LossMark.IsAt(settings.Path),
                StaleFiles = stale,
                PendingKeys = buffer.Pending?.List(),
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

    // The records behind a gap can refer to rows that were lost in it, and only a repair makes them consistent.
    private static void DemandIntactLog(RocksDbSettings settings, NumberedFiles files, LogSelection? log)
    {
        if (settings.CanRepair is { } canRepair
            && log is { Replayed.Length: > 0 }
            && !log.IsWhole(files)
            && OsFault.Guard(canRepair))
        {
            throw new DriveIoException(DriveFault.Corrupt, "The index is damaged: its log has lost records.") { IsOfIndex = true };
        }
    }

    private static byte[]? FindPendingRow(RocksDbHandle handle)
    {
        try
        {
            return handle.TryGet(IndexFamily.System, PendingHeads.Key, BlockUse.NotKept, out byte[]? row) ? row : null;
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            // The drive then scans its heads.
            return null;
        }
    }

    private static void Tidy(NumberedFiles files, LogSelection selection, LogEnd end, RocksDbSettings settings)
    {
        // Nothing may be appended behind a damaged record, whose successors a rollback would not read.
        if (end.IsLossy && settings.Mode == RocksDbMode.LogOnly)
        {
            throw new DriveIoException(
                DriveFault.Full, "Its log is damaged, and too few bytes or inodes are free to repair it. Free some.");
        }

        if (end.IsLossy)
        {
            LossMark.Put(settings.Path);
        }
        else
        {
            Array.ForEach(selection.Unrelated, files.Quarantine);
            Delete(files, [.. selection.Ignored.Except(selection.Unrelated)]);
        }
    }

    private static IndexLog CreateLog(NumberedFiles files, LogSelection selection, LogEnd end, RocksDbSettings settings)
    {
        long lastDropped = (selection.Checkpoint?.FirstFile ?? 1) - 1;
        if (settings.Mode == RocksDbMode.LogOnly)
        {
            // No checkpoint can be written, so the log must continue where the stored one expects it.
            end = end with { NewestFile = selection.Replayed.LastOrDefault(lastDropped) };
            return new IndexLog(files, end, long.MaxValue) { Opening = selection.Checkpoint?.Opening };
        }

        long newest = files.List().Append(lastDropped).Max();
        end = end with { OldestFile = newest + 1, NewestFile = newest };
        return new IndexLog(files, end, settings.Environment.Sizes.LogFileBytes) { Opening = LogCheckpoint.NewOpening() };
    }

    private static void CutEnd(IndexLog log, LogSelection selection, LogEnd end, RocksDbMode mode)
    {
        if (mode == RocksDbMode.ReadOnly || end.IsLossy || selection.Replayed.Length == 0)
        {
            return;
        }

        log.Correct(end);
        if (mode == RocksDbMode.LogOnly)
        {
            log.Resume(end);
        }
        else
        {
            log.Trim(end);
        }
    }

    private static void Restart(
        IndexLog log, NumberedFiles files, RocksDbBuffer buffer, bool isLossy, bool hadStaleFiles, IndexChange[] reset)
    {
        // After a loss, the files may hold the only copy of writes, for example of another copy of this drive.
        if (isLossy)
        {
            Array.ForEach(files.List(), files.Quarantine);
        }

        // Stale shard files come with stale index files. Without the marker of a clean shutdown, the drive sweeps them.
        IndexChange[] sweep = hadStaleFiles ? [new(IndexFamily.System, UnstampedLog.Stopped.Bytes, default, true)] : [];
        long[] replayed = files.List();
        log.BeginFile(); // (4)
        buffer.Store(new LogCheckpoint(log.Opening!.Value, log.Newest, NeedsFile: true), [.. sweep, .. reset]); // (5)
        Delete(files, replayed); // (6)
    }

    private static IndexChange[] ListStaleRows(LogSelection selection, LogEnd end, bool isTracked)
    {
        IndexChange[] upgrade = selection.Checkpoint is { IsOfOlderRelease: false }
            ? []
            : [new(IndexFamily.System, RecoveryKeys.Upgraded, default, true)];
        return !isTracked || end.IsLossy ? [.. RecoveryKeys.Removals, .. upgrade]
            : upgrade.Length > 0 ? [new(IndexFamily.System, RecoveryKeys.Duplicated, default, true), .. upgrade]
            : [];
    }

    // Each removal is synced, for the reason given in IndexLog.DropBefore.
    private static void Delete(NumberedFiles files, long[] numbers)
    {
        foreach (long number in numbers)
        {
            files.Delete(number);
            files.Sync();
        }
    }

    // Each opening replaces the manifest. RocksDB ignores and deletes those that CURRENT does not name.
    private static string[] ListStaleManifests(string folder) =>
        Manifest.ReadCurrentName(folder) is { } current ? [.. Manifest.List(folder).Except([current])] : [];

    // Opening writes tables, a manifest and messages, and RocksDB does not handle a failure to write its messages.
    private static void DemandRoom(RocksDbSettings settings)
    {
        if (settings.Mode == RocksDbMode.Open && !HasRoom(FileSystemUsage.Read(settings.Path)))
        {
            throw new DriveIoException(
                DriveFault.Full, $"The index cannot be opened: it needs {LeastRoom} bytes and {MinInodes} inodes.");
        }
    }
}
