using System.Text;
using Cairn.Drives.Format;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Mounting;

/// <summary>Records on the drive where its write-ahead log is.</summary>
/// <remarks>
/// Purpose: an index that is opened without its log silently loses its latest writes, and one that is opened with a
/// stale log reverts them. So the drive records the log's location and a token, and the log's folder has a marker file
/// with the same token.
/// Invariants: the recorded location is where the index wrote its log when it was last open. A log with neither the
/// right token nor the index's stamp is never read. Such a log is stale: the drive has since run without the log's device.
/// </remarks>
/// <param name="files">The drive's files.</param>
/// <param name="index">The folder of the drive's index.</param>
/// <param name="token">A token that was never used before.</param>
internal sealed class WalLocation(OsDriveFiles files, string index, string token)
{
    private const string MarkName = "cairn-log";

    private WalPlace? _place;

    /// <summary>The drive's ID. Set it before the first write.</summary>
    public DriveId Owner { get; set; }

    /// <summary>Reads where the index last wrote its log. Returns null if the log is stored with the index.</summary>
    public static async ValueTask<WalPlace?> ReadAsync(OsDriveFiles files)
    {
        DocumentCopies copies = await ReadCopiesAsync(files, WalPlace.FileName, owner: null);
        if (copies.IsPlainDamaged)
        {
            DocumentCopies format = await ReadCopiesAsync(files, DriveFormat.FileName, owner: null);
            copies = await ReadCopiesAsync(files, WalPlace.FileName, format.Owner);
        }

        return WalPlace.Decode(copies.Content);
    }

    /// <summary>Whether the log that the drive needs is at the recorded location.</summary>
    /// <exception cref="DriveIoException">The location could not be checked.</exception>
    public static async ValueTask<bool> IsThereAsync(OsDriveFiles files, WalPlace place)
    {
        DocumentCopies marks = await ReadCopiesAsync(files.At(place.Folder), MarkName, owner: null);
        return HasToken(marks.Checked) || HasToken(marks.Plain);

        bool HasToken(byte[]? mark) => mark is not null
            && (place.Token is null || Encoding.UTF8.GetString(mark).Contains(place.Token, StringComparison.Ordinal));
    }

    /// <summary>Rewrites the damaged files of the location and its marker. Call it after <see cref="SettleAsync"/>.</summary>
    /// <exception cref="DriveIoException">A write failed.</exception>
    public async ValueTask RepairAsync(DocumentStore documents)
    {
        await documents.RepairAsync(WalPlace.FileName, _place?.Encode() ?? [], CancellationToken.None);
        if (_place is { Token: { } recorded })
        {
            await CheckedDocuments.RepairAsync(files.At(_place.Folder), MarkName, Owner, EncodeMark(recorded), CancellationToken.None);
        }
    }

    /// <summary>Renames the log of a replaced drive with the same ID, because it holds that drive's last writes.</summary>
    public void KeepFormer(string? wal)
    {
        if (wal is not null && PathStatus.IsFolder(wal))
        {
            OsFault.Guard(() => Directory.Move(wal, $"{wal}.replaced-{token}"));
        }
    }

    /// <summary>Starts an empty log. A folder with log files is renamed, because they may hold the only copy of writes.</summary>
    /// <param name="wal">The log's folder, or null to store the log with the index.</param>
    public async ValueTask CreateAsync(string? wal)
    {
        if (wal is null)
        {
            await RecordAsync(null);
            return;
        }

        OsFault.Guard(() =>
        {
            if (PathStatus.IsFolder(wal) && Directory.EnumerateFiles(wal, $"*{IndexLog.FilePrefix}*").Any())
            {
                KeepFormer(wal);
            }
            else if (PathStatus.Find(wal) is not null)
            {
                OwnEntries.Delete(wal);
            }

            Directory.CreateDirectory(wal);
        });
        LinuxCalls.SyncDirectory(Path.GetDirectoryName(wal)!);
        await MarkAsync(wal);
    }

    /// <summary>
    /// Checks that the log that the index needs is present, and moves it if another location is requested.
    /// </summary>
    /// <param name="wal">The requested folder, or null to store the log with the index.</param>
    /// <param name="closeAsync">Replays the log at the given location into the index, and closes the index.</param>
    /// <exception cref="DriveIoException">The old location is unavailable, most likely because it is not
    /// mounted.</exception>
    public async ValueTask SettleAsync(string? wal, Func<string?, ValueTask> closeAsync)
    {
        WalPlace? old = await ChooseAsync(wal);
        _place = old;
        bool isThere = old is null || await IsThereAsync(files, old);
        if (isThere && old?.Folder == wal)
        {
            if (old is { Token: null })
            {
                await MarkAsync(old.Folder);
            }
            else if (old is not null && MountPoints.Over(old.Folder) is var mountPoint && mountPoint != old.MountPoint)
            {
                await RecordAsync(old with { MountPoint = mountPoint });
            }

            return;
        }

        // The log's folder was moved to the requested location, where creating a log would delete it.
        if (!isThere && wal is not null && old is { Token: not null } && await IsThereAsync(files, old with { Folder = wal }))
        {
            await RecordAsync(new WalPlace(wal, old.Token, MountPoints.Over(wal)));
            return;
        }

        // The stamps of the log's files prove where they belong, even if the location or the marker is lost.
        if ((old is null || !isThere) && wal is not null && CheckpointSearch.IsContinuedIn(index, wal))
        {
            await MarkAsync(wal);
            return;
        }

        if (isThere)
        {
            await closeAsync(old?.Folder);
        }
        else
        {
            DemandDevice(old!);
            LossMark.Put(index);
        }

        await CreateAsync(wal);
    }

    /// <summary>Throws if the log may be absent only because its file system is not mounted.</summary>
    public static void DemandDevice(WalPlace old)
    {
        string itsLog = $"its write-ahead log is in {old.Folder}, and ";
        if (old.MountPoint is { } mountPoint && !(PathStatus.IsFolder(mountPoint) && MountPoints.Contains(mountPoint)))
        {
            throw new DriveIoException(
                DriveFault.Offline,
                $"{itsLog}nothing is mounted at {mountPoint}; mount that device or, if the device is lost, an empty replacement");
        }

        if (old is { MountPoint: null, Token: not null } && MountPoints.Over(old.Folder) is { } cover)
        {
            throw new DriveIoException(
                DriveFault.Offline,
                $"{itsLog}the file system at {cover} was mounted after the log was written and now hides it; "
                + $"unmount {cover} and start the node once without --wal-dir");
        }

        if (!PathStatus.IsFolder(Path.GetDirectoryName(old.Folder)!))
        {
            throw new DriveIoException(
                DriveFault.Offline,
                $"{itsLog}that folder does not exist; mount that device, or start with --wal-dir "
                + $"{Path.GetDirectoryName(old.Folder)} once more");
        }
    }

    private static ValueTask<DocumentCopies> ReadCopiesAsync(OsDriveFiles folder, string name, DriveId? owner) =>
        CheckedDocuments.ReadAsync(folder, name, owner, CancellationToken.None);

    private static byte[] EncodeMark(string token) => Encoding.UTF8.GetBytes($"The log of a Cairn drive. Do not remove.\n{token}\n");

    // A checked copy may be an older one. It gives way if only the document itself leads to a log at the requested place.
    private async ValueTask<WalPlace?> ChooseAsync(string? wal)
    {
        DocumentCopies copies = await ReadCopiesAsync(files, WalPlace.FileName, Owner);
        WalPlace? recorded = WalPlace.Decode(copies.Content);
        WalPlace? plain = WalPlace.Decode(copies.Plain);
        bool isOutdated = copies is { IsPlainDamaged: true, Plain: not null } && !await FitsAsync(recorded) && await FitsAsync(plain);
        return isOutdated ? plain : recorded;

        async ValueTask<bool> FitsAsync(WalPlace? place) => place?.Folder == wal && (place is null || await IsThereAsync(files, place));
    }

    // Write the marker first. A location that is recorded without a token accepts any marker, so a crash in between is
    // safe.
    private async ValueTask MarkAsync(string wal)
    {
        await CheckedDocuments.WriteAsync(files.At(wal), MarkName, Owner, EncodeMark(token), CancellationToken.None);
        await RecordAsync(new WalPlace(wal, token, MountPoints.Over(wal)));
    }

    private ValueTask RecordAsync(WalPlace? place)
    {
        _place = place;
        return CheckedDocuments.WriteAsync(files, WalPlace.FileName, Owner, place?.Encode() ?? [], CancellationToken.None);
    }
}
