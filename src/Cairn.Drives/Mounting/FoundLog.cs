using Cairn.Drives.Format;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Os;

namespace Cairn.Drives.Mounting;

/// <summary>Where the write-ahead log of a closed drive was found.</summary>
/// <param name="Recorded">Where the drive last kept it, or null if that is with the index or is unknown.</param>
/// <param name="Folder">The folder outside the drive that holds the log, or null.</param>
/// <param name="Problem">Why the log is missing, as a sentence, or null if it is not.</param>
internal sealed record FoundLog(WalPlace? Recorded, string? Folder, string? Problem)
{
    /// <param name="files">The drive's files.</param>
    /// <param name="parents">Folders that may hold the log's folder, as given with --wal-dir.</param>
    public static async Task<FoundLog> FindAsync(OsDriveFiles files, IReadOnlyList<string> parents)
    {
        FoundLog marked = await FindByMarkerAsync(files, parents);
        if (marked.Folder is not null || marked.Failure is { Fault: not DriveFault.Corrupt })
        {
            return marked;
        }

        // The stamps of the log's files prove where they belong, even if the location or the marker is lost.
        string index = Path.Combine(files.Root, DriveFolders.Index);
        string? stamped = parents
            .SelectMany(ListFolders)
            .Concat(marked.Recorded is { } recorded ? [recorded.Folder] : [])
            .FirstOrDefault(folder => IsContinuedIn(index, folder));
        return stamped is null ? marked : new FoundLog(marked.Recorded, stamped, null);
    }

    private static string[] ListFolders(string parent)
    {
        try
        {
            return [.. Directory.GetDirectories(parent).Order(StringComparer.Ordinal)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A log that is not found is reported as missing.
            return [];
        }
    }

    private static bool IsContinuedIn(string index, string folder)
    {
        try
        {
            return CheckpointSearch.IsContinuedIn(index, folder);
        }
        catch (DriveIoException)
        {
            // The folder may belong to another user, as lost+found does.
            return false;
        }
    }

    private static async Task<FoundLog> FindByMarkerAsync(OsDriveFiles files, IReadOnlyList<string> parents)
    {
        WalPlace? recorded = null;
        try
        {
            recorded = await WalLocation.ReadAsync(files);
            if (recorded is null)
            {
                return new FoundLog(null, null, null);
            }

            // The given folders come first. If the drive is a copy, the recorded folder holds the original's log.
            string name = Path.GetFileName(recorded.Folder);
            foreach (string folder in parents.Select(parent => Path.Combine(parent, name)).Append(recorded.Folder))
            {
                if (await WalLocation.IsThereAsync(files, recorded with { Folder = folder }))
                {
                    return new FoundLog(recorded, folder, null);
                }
            }

            return new FoundLog(
                recorded,
                null,
                $"Its write-ahead log is not in {Path.GetDirectoryName(recorded.Folder)}, so it may lack its latest "
                + "writes. If that folder has moved, name it with --wal-dir.");
        }
        catch (DriveIoException failure)
        {
            return new FoundLog(
                recorded, null, $"It may lack its latest writes, because its write-ahead log cannot be read: {failure.Message}")
            {
                Failure = failure,
            };
        }
    }

    /// <summary>The error that prevented the search, or null if the log is certainly present or absent.</summary>
    public DriveIoException? Failure { get; private init; }
}
