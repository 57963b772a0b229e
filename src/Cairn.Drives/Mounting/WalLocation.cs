using System.Text;
using Cairn.Drives.Format;
using Cairn.Drives.Os;

namespace Cairn.Drives.Mounting;

/// <summary>Remembers on the drive where its log is.</summary>
/// <remarks>
/// Purpose: an index that is opened without its log has silently lost its latest writes, and one that is opened with an old
/// log takes them back. So the drive says where the log is, and the folder of the log carries a mark with the same token.
/// Invariants: the recorded place is where the last opening wrote its log. A log without the right token is never read: it
/// is of a time when the device was there, before one when it was not.
/// </remarks>
/// <param name="files">Of the drive.</param>
/// <param name="index">Folder of its index.</param>
/// <param name="token">Never used before.</param>
internal sealed class WalLocation(OsDriveFiles files, string index, string token)
{
    public const string DocumentName = "wal-location";
    private const string MarkName = "cairn-log";

    /// <summary>Where the last opening wrote its log; null: with the index.</summary>
    public static async ValueTask<WalPlace?> ReadAsync(OsDriveFiles files) =>
        WalPlace.Decode(await DriveDocuments.ReadAsync(files, DocumentName, CancellationToken.None));

    /// <summary>Whether the log that the drive needs is at its place.</summary>
    /// <exception cref="DriveIoException">It cannot be told.</exception>
    public static async ValueTask<bool> IsThereAsync(OsDriveFiles files, WalPlace place)
    {
        byte[]? mark = await DriveDocuments.ReadAsync(files.At(place.Folder), MarkName, CancellationToken.None);
        return mark is not null
            && (place.Token is null || Encoding.UTF8.GetString(mark).Contains(place.Token, StringComparison.Ordinal));
    }

    /// <summary>Begins an empty log; whatever is in its folder goes away.</summary>
    /// <param name="wal">Null: with the index.</param>
    public async ValueTask CreateAsync(string? wal)
    {
        if (wal is null)
        {
            await DriveDocuments.WriteAsync(files, DocumentName, default, CancellationToken.None);
            return;
        }

        OsFault.Guard(() =>
        {
            if (PathStatus.Find(wal) is not null)
            {
                Directory.Delete(wal, recursive: true);
            }

            Directory.CreateDirectory(wal);
        });
        LinuxCalls.SyncDirectory(Path.GetDirectoryName(wal)!);
        await MarkAsync(wal);
    }

    /// <summary>Makes sure that the log that the index needs is there, and moves to another place if one is asked for.</summary>
    /// <param name="wal">Where the log is to be; null: with the index.</param>
    /// <param name="closeAsync">Brings the index up to date from its log at the given place and closes it.</param>
    /// <exception cref="DriveIoException">The old place is not there at all: most likely not mounted.</exception>
    public async ValueTask SettleAsync(string? wal, Func<string?, ValueTask> closeAsync)
    {
        WalPlace? old = await ReadAsync(files);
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

    private static void DemandDevice(WalPlace old)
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

    // The mark first: a place that is recorded without a token takes any.
    private async ValueTask MarkAsync(string wal)
    {
        byte[] mark = Encoding.UTF8.GetBytes($"The log of a Cairn drive. Do not remove.\n{token}\n");
        await DriveDocuments.WriteAsync(files.At(wal), MarkName, mark, CancellationToken.None);
        await RecordAsync(new WalPlace(wal, token, MountPoints.Over(wal)));
    }

    private ValueTask RecordAsync(WalPlace place) =>
        DriveDocuments.WriteAsync(files, DocumentName, place.Encode(), CancellationToken.None);
}
