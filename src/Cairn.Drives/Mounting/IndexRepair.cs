using Cairn.Drives.Index;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Losses;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Salvage;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Mounting;

/// <summary>Replaces a damaged index with a new one that holds all of its readable rows.</summary>
/// <remarks>
/// Steps: (1) copy a scan of the old index into a new one; (2) record the losses in it, and update its copies of heads;
/// (3) swap the two; (4) record that the log is with the index. A log outside the drive is never changed, because the
/// drive may be a copy.
/// If the copy does not fit and the store does not need the old index, that is deleted, and the steps build an empty one.
/// Failure: otherwise, the old index stays in use before (3), and none of its rows has changed. After a crash before (4),
/// the new index ignores the old log by its numbers. The repair can always be repeated.
/// See: docs/design/index-repair.md.
/// </remarks>
internal static class IndexRepair
{
    /// <exception cref="DriveIoException">
    /// The index belongs to another drive, the log's file system is not mounted, or the device failed or is full.
    /// </exception>
    public static async Task<IndexRepairResult> RunAsync(IndexRepairParts parts, CancellationToken cancellationToken)
    {
        FoundLog log = await FoundLog.FindAsync(parts.Files, parts.LogFolders);
        if (log.Failure is { Fault: not DriveFault.Corrupt } failure)
        {
            throw failure;
        }

        if (log is { Folder: null, Recorded: { } recorded })
        {
            await parts.Threads.RunAsync(() => WalLocation.DemandDevice(recorded));
        }

        IndexFolders folders = new(parts.Files.Root);
        try
        {
            return await ReplaceAsync(parts, folders, log, cancellationToken);
        }
        catch (DriveIoException full) when (full.Fault == DriveFault.Full)
        {
            if (!await IsSpareAsync(parts, folders, log, cancellationToken))
            {
                throw;
            }
        }

        await parts.Threads.RunAsync(() => OsFault.Guard(folders.Discard));
        return await ReplaceAsync(parts, folders, log with { Folder = null }, cancellationToken);
    }

    /// <summary>Deletes the old indexes that repairs have kept in a drive's folder. It waits for the device.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public static void DeleteOldIndexes(string root) => OsFault.Guard(new IndexFolders(root).DeleteOld);

    private static async Task<IndexRepairResult> ReplaceAsync(
        IndexRepairParts parts, IndexFolders folders, FoundLog log, CancellationToken cancellationToken)
    {
        await parts.Threads.RunAsync(() => OsFault.Guard(folders.MakeRoom));
        RocksDbSettings settings = new() { Environment = parts.Environment, Path = folders.New };
        IndexRepairResult result;
        await parts.Threads.RunAsync(() => OsFault.Guard(folders.Prepare));
        try
        {
            result = await parts.Threads.RunAsync(() => OsFault.Guard(() => Copy(parts, folders, log, cancellationToken))); // (1)
            await using RocksDbIndex index = await RocksDbIndex.OpenAsync(settings, parts.Threads);
            await new LossRecorder(parts.Drive).FinishAsync(index, result.Losses); // (2)
            await CopyHeadsAsync(index);
        }
        catch
        {
            // The new index may have filled the drive.
            await parts.Threads.RunAsync(() => OsFault.Guard(folders.DeleteNew));
            throw;
        }

        string old = await parts.Threads.RunAsync(() => OsFault.Guard(folders.Swap)); // (3)

        // Without a location, a start would take a log that was not found here for a stale one of its own, and delete it.
        await new WalLocation(parts.Files, folders.Current, token: "") { Owner = parts.Drive }.CreateAsync(wal: null); // (4)
        return result with { OldIndex = old };
    }

    // The next opening would do this too, but further damage may come first.
    private static async Task CopyHeadsAsync(RocksDbIndex index)
    {
        IndexBatch completion = new();
        await new HeadCopies(index, isFullAsync: static _ => new(false)).UpdateAsync(completion);
        if (!completion.IsEmpty)
        {
            await index.WriteAsync(completion);
        }
    }

    // A drive that is outdated, refused or not merged yet can hold values of which the other drives know nothing.
    private static async Task<bool> IsSpareAsync(
        IndexRepairParts parts, IndexFolders folders, FoundLog log, CancellationToken cancellationToken)
    {
        if (parts.IsIndexSpareAsync is not { } isSpareAsync || parts.IsThorough)
        {
            return false;
        }

        RocksDbSettings settings = new()
        {
            Environment = parts.Environment,
            Path = folders.Current,
            LogDirectory = folders.Current,
            WalDirectory = log.Folder,
        };
        SalvageIndex old;
        using (IndexScan scan = await parts.Threads.RunAsync(
            () => OsFault.Guard(() => new IndexScan(settings, isLogMissing: log.Problem is not null))))
        {
            old = await SalvageIndex.LoadAsync(scan, static _ => { });
        }

        return old is { IsRestored: false, Testimony: null or { IsAccepted: false } }
            && await isSpareAsync(old.Testimony, cancellationToken);
    }

    private static IndexRepairResult Copy(
        IndexRepairParts parts, IndexFolders folders, FoundLog log, CancellationToken cancellationToken)
    {
        RocksDbSettings settings = new() { Environment = parts.Environment, Path = folders.New, LogDirectory = folders.New };
        using IndexScan scan = new(
            settings with { Path = folders.Current, WalDirectory = log.Folder }, isLogMissing: log.Problem is not null);
        using IndexBuilder index = new(settings with { Mode = RocksDbMode.Create });
        IndexCopy copy = new(scan, index, cancellationToken)
        {
            RescuedShards = new PackScan(folders.Retained),
            FindFileSize = data => new FileInfo(Path.Combine(parts.Files.Root, ShardFiles.PathOf(data))) is { Exists: true } file
                ? file.Length
                : null,
            Report = LossRecorder.NoteWith((family, key, row) => index.Put(family, key, row)) + parts.OnDamagedKey,
            OnProgress = rows => parts.OnProgress?.Invoke(rows),
        };
        IndexLosses losses = copy.Run(parts.Drive);
        index.Complete(folders.Current, firstLog: scan.LastLogFile + 1);
        if (log.Folder is not null)
        {
            folders.KeepLog(log.Folder);
        }

        if (parts.IsThorough && (copy.ChecksAll || !losses.IsEmpty))
        {
            folders.KeepShards(IsUnused);
        }

        if (parts.OnDamagedKey is { } report)
        {
            EarlierLosses.ReportKeys(index, copy.FindFileSize, report, cancellationToken);
        }

        return new IndexRepairResult(losses, copy.Rows, OldIndex: "", EarlierLosses.Read(index));

        bool IsUnused(DataId data)
        {
            byte[] key = ShardRow.Key(data);
            return scan.Packs.Resolve(key, index.Find(IndexFamily.Shards, key)) is not { } row
                || ShardRow.Decode(key, row).Referrers.Count == 0;
        }
    }
}
