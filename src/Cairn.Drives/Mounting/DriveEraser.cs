using Cairn.Drives.Format;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Mounting;

/// <summary>Empties a drive that has left its store, so that it can be formatted under a new ID.</summary>
/// <remarks>Failure: the file with the drive's ID is deleted last, so the next call completes an interrupted one.</remarks>
public static class DriveEraser
{
    private static readonly string[] Documents = [DriveFormat.FileName, DriveFormatter.MarkName, WalPlace.FileName];

    /// <summary>The names that a drive uses in its own folder.</summary>
    internal static readonly string[] KnownNames =
    [
        DriveFolders.Index, DriveFolders.Shards, DriveFolders.Documents, DriveLock.FileName, DriveLock.TokenName,
        DriveFolders.Retained, .. Documents, .. Documents.Select(name => name + DriveDocuments.TemporarySuffix),
    ];

    /// <summary>Erases the drive at a path if it has one of the IDs, and returns whether it did. The result is durable on return.</summary>
    /// <exception cref="DriveIoException">The drive is in use, its folder holds other files, or its device failed.</exception>
    public static async Task<bool> TryEraseAsync(string path, IReadOnlyList<DriveId> drives, TimeProvider time)
    {
        if ((await DriveProber.ProbeAsync(path, time)).Format is not { } format || !drives.Contains(format.Drive))
        {
            return false;
        }

        using DriveLock held = DriveLock.Take(path, token: []);
        OsFault.Guard(() =>
        {
            // Skipping other files would not help, because only an empty folder is formatted.
            string[] names = [.. DriveProber.ListContent(path)];
            if (names.Except(KnownNames).FirstOrDefault() is { } foreign)
            {
                throw new DriveIoException(
                    DriveFault.Io, $"The drive at {path} was not erased, because '{foreign}' is not part of it. Move that elsewhere.");
            }

            foreach (string name in names.Except([DriveFormat.FileName, DriveLock.FileName]))
            {
                OwnEntries.Delete(Path.Join(path, name));
            }

            LinuxCalls.SyncDirectory(path);
            File.Delete(Path.Combine(path, DriveFormat.FileName));
            LinuxCalls.SyncDirectory(path);
        });
        return true;
    }
}
