using Cairn.Drives.Format;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Mounting;

/// <summary>Finds the write-ahead log of a closed drive, even if its location or its marker is damaged. It changes nothing.</summary>
/// <remarks>
/// Purpose: the log may hold the only copy of the latest writes, so a small damaged file must not hide it. A wrong guess
/// is safe, because the index replays only the files that continue it, and notices if they are missing
/// (<see cref="LogSelection"/>).
/// Rules: (1) the log is in the recorded folder or in a given one, if that folder has the recorded token. (2) If a token
/// is unreadable, any marker or log file is enough. (3) A location that is not intact gives way to another place if
/// only that place has log files. (4) A checked copy may be an older one. It gives way if only the document leads to a
/// log's folder, or to the requested place.
/// Failure: the methods throw DriveIoException if a folder cannot be checked.
/// See: docs/formats/drive.md.
/// </remarks>
/// <param name="files">The drive's files.</param>
/// <param name="owner">The drive's ID, or null if it is unknown.</param>
/// <param name="parents">Folders that may hold the log's folder, as given with --wal-dir.</param>
internal sealed class WalSearch(OsDriveFiles files, DriveId? owner, IReadOnlyList<string> parents)
{
    /// <summary>
    /// True if a node is opening the drive. The recorded folder then comes before the given one, and no given folder
    /// means that the log is wanted with the index. Otherwise, the drive may be a copy whose record names the original's log.
    /// </summary>
    public bool IsOpening { get; init; }

    /// <summary>Searches for a drive whose format may be lost.</summary>
    public static async ValueTask<WalFinding> RunOfflineAsync(OsDriveFiles drive, IReadOnlyList<string> folders)
    {
        DriveFormat? format = null;
        try
        {
            format = await DriveFormatter.ReadAsync(drive, CancellationToken.None);
        }
        catch (DriveIoException)
        {
            // The recorded location names the drive too.
        }

        return await new WalSearch(drive, format?.Drive, folders).RunAsync();
    }

    public async ValueTask<WalFinding> RunAsync()
    {
        DocumentCopies copies = await CheckedDocuments.ReadAsync(files, WalPlace.FileName, owner, CancellationToken.None);
        WalFinding recorded = await FollowAsync(copies.Content);
        if (copies.IsIntact || HasLogFiles(recorded))
        {
            return recorded;
        }

        WalFinding plain = copies is { IsPlainDamaged: true, Plain: not null } ? await FollowAsync(copies.Plain) : recorded;
        List<WalFinding> others = [plain];
        if (recorded.IsThere)
        {
            others.Add(new WalFinding(Place: null, IsThere: true));
            others.AddRange(ListGiven(owner?.ToString()).Select(folder => new WalFinding(new(folder, null, null), IsThere: true)));
        }

        bool isCopyOlder = (IsRequested(plain) && !IsRequested(recorded))
            || (plain is { IsThere: true, Place: not null } && !recorded.IsThere);
        return others.Find(HasLogFiles) ?? (isCopyOlder ? plain : recorded); // (3) and (4)
    }

    private static long[] ListLogFiles(string folder) =>
        PathStatus.IsFolder(folder) ? new NumberedFiles(folder, IndexLog.FilePrefix).List() : [];

    private bool HasLogFiles(WalFinding found) =>
        found.IsThere && ListLogFiles(found.Place?.Folder ?? Path.Combine(files.Root, DriveFolders.Index)).Length > 0;

    private bool IsRequested(WalFinding found) =>
        IsOpening && found.IsThere && found.Place?.Folder == ListGiven(owner?.ToString()).FirstOrDefault();

    private IEnumerable<string> ListGiven(string? name) =>
        name is null ? [] : parents.Select(parent => Path.Combine(Path.GetFullPath(parent), name));

    private async ValueTask<WalFinding> FollowAsync(byte[]? document)
    {
        if (WalPlace.Decode(document, owner) is not { } place)
        {
            return new WalFinding(Place: null, IsThere: true);
        }

        IEnumerable<string> given = ListGiven(Path.GetFileName(place.Folder));
        foreach (string folder in IsOpening ? given.Prepend(place.Folder) : given.Append(place.Folder)) // (1)
        {
            if (await HoldsLogAsync(folder, place.Token))
            {
                return new WalFinding(place with { Folder = folder }, IsThere: true) { HasMoved = folder != place.Folder };
            }
        }

        return new WalFinding(place, IsThere: false);
    }

    private async ValueTask<bool> HoldsLogAsync(string folder, string? token)
    {
        WalMarker marker = await WalMarker.ReadAsync(files.At(folder), owner);
        if (token is null || marker.Tokens.Length == 0)
        {
            return marker.Exists || ListLogFiles(folder).Length > 0; // (2)
        }

        return marker.Has(token);
    }
}
