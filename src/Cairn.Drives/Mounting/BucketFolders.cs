using Cairn.Drives.Format;
using Cairn.Drives.Os;
using Cairn.Primitives.Files;

namespace Cairn.Drives.Mounting;

/// <summary>Records the empty folders in a drive that stand for buckets, as they do in MinIO.</summary>
/// <remarks>
/// Purpose: the drive is formatted before the store can create a bucket, so a marker keeps each name across a crash.
/// Invariants: nothing is deleted. Markers are created only in a Cairn drive, or in a folder without data.
/// See: docs/formats/drive.md.
/// </remarks>
public static class BucketFolders
{
    private const string MarkerPrefix = ".bucket.";
    private const string MovedPrefix = ".bucket-moved.";

    // Git stores no empty folders, so repositories put such a file into them.
    private static readonly string[] Placeholders = [".gitkeep", ".keep", ".gitignore"];

    /// <summary>Records a drive's empty folders durably, and returns the names of all recorded folders.</summary>
    /// <exception cref="DriveIoException">The drive cannot be read or written.</exception>
    public static IReadOnlyList<string> Record(string drive) => OsFault.Guard<IReadOnlyList<string>>(() =>
    {
        if (!PathStatus.IsFolder(drive))
        {
            return [];
        }

        bool isNew = IsNewDrive(drive);
        if (!isNew && DriveProber.Probe(drive).Finding == DriveFinding.Unusable)
        {
            return [];
        }

        foreach (string name in ListNames(drive).ToArray())
        {
            bool isReserved = DriveEraser.KnownNames.Contains(name);
            if ((isNew || !isReserved || IsCreatedAgain(drive, name)) && IsEmptyFolder(drive, name))
            {
                Mark(drive, name, isReserved);
            }
        }

        foreach (string name in Placeholders.Where(name => PathStatus.IsFile(Path.Join(drive, name))))
        {
            Mark(drive, name, isReserved: false);
        }

        // A reset with "rm -r *" leaves the markers, but the new store must not get the old buckets.
        return
        [
            .. new DirectoryInfo(drive).EnumerateDirectories().Select(folder => folder.Name)
                .Where(name => name.StartsWith(MarkerPrefix, StringComparison.Ordinal))
                .Select(name => name[MarkerPrefix.Length..])
                .Where(name => !Housekeeping.IsName(name))
                .Where(name => DriveEraser.KnownNames.Contains(name) || PathStatus.IsFolder(Path.Join(drive, name))),
        ];
    });

    /// <summary>Lists the empty folders that have no marker. It changes nothing, so the drive may be open.</summary>
    public static IReadOnlyList<string> ListAdded(string drive)
    {
        try
        {
            bool isFormatted = PathStatus.IsFile(Path.Join(drive, DriveFormat.FileName));
            IEnumerable<string> names = isFormatted ? ListNames(drive).Except(DriveEraser.KnownNames) : [];
            return [.. names.Where(name => !IsRecorded(drive, name) && IsEmptyFolder(drive, name))];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A folder was removed meanwhile, or the drive has failed and reports that itself.
            return [];
        }
    }

    /// <summary>Lists the names in a drive at which something else is mounted.</summary>
    public static IEnumerable<string> ListMounted(string drive) => MountPoints.Read()
        .Where(mount => Path.GetDirectoryName(mount.Point) == drive)
        .Select(mount => Path.GetFileName(mount.Point));

    /// <summary>Whether an existing folder holds nothing but empty folders.</summary>
    internal static bool IsNewDrive(string drive)
    {
        // A drive that has lost its files still has its own folders, and those are not buckets.
        string[] names = [.. ListNames(drive)];
        return !(names.Contains(DriveFolders.Index) && names.Contains(DriveFolders.Shards))
            && names.All(name => IsEmptyFolder(drive, name));
    }

    /// <summary>Whether an entry is a marker, a recorded placeholder, or a recorded empty folder.</summary>
    internal static bool IsIgnored(string drive, string name) => IsMarker(drive, name)
        || (IsRecorded(drive, name) && (IsPlaceholder(drive, name) || IsEmptyFolder(drive, name)));

    internal static IEnumerable<string> ListEmpty(string drive) =>
        ListNames(drive).Where(name => IsEmptyFolder(drive, name));

    /// <summary>Lists the entries of a folder, without placeholders, markers and housekeeping.</summary>
    internal static IEnumerable<string> ListNames(string folder) =>
        OwnEntries.List(folder).Where(name => !IsPlaceholder(folder, name) && !IsMarker(folder, name));

    private static void Mark(string drive, string name, bool isReserved)
    {
        Directory.CreateDirectory(Path.Join(drive, MarkerPrefix + name));
        LinuxCalls.SyncDirectory(drive);
        if (isReserved)
        {
            // The drive needs this name. Unlike a removal, a rename needs no permission for the folder's content.
            Directory.Move(Path.Join(drive, name), Path.Join(drive, $"{MovedPrefix}{Guid.NewGuid():N}"));
            LinuxCalls.SyncDirectory(drive);
        }
    }

    // Root repeats its mkdir at every start, perhaps before the drive has created its own folder of that name.
    private static bool IsCreatedAgain(string drive, string name) => IsRecorded(drive, name)
        && PathStatus.FindEntry(Path.Join(drive, name))?.Owner
            != PathStatus.FindEntry(Path.Join(drive, MarkerPrefix + name))?.Owner;

    private static bool IsRecorded(string drive, string name) =>
        (CanBeBucket(name) || Placeholders.Contains(name)) && PathStatus.IsEntry(Path.Join(drive, MarkerPrefix + name));

    private static bool IsPlaceholder(string folder, string name) =>
        Placeholders.Contains(name) && PathStatus.IsFile(Path.Join(folder, name));

    private static bool IsMarker(string folder, string name)
    {
        bool hasPrefix = name.StartsWith(MarkerPrefix, StringComparison.Ordinal)
            || name.StartsWith(MovedPrefix, StringComparison.Ordinal);
        return hasPrefix && IsEmptyTree(Path.Join(folder, name));
    }

    // Names with a leading dot belong to other software, such as .minio.sys. No bucket has more than 63 characters.
    private static bool CanBeBucket(string name) => name is [not '.', ..] and { Length: <= 63 };

    private static bool IsEmptyFolder(string drive, string name) =>
        CanBeBucket(name) && IsEmptyTree(Path.Join(drive, name));

    private static bool IsEmptyTree(string path) => PathStatus.FindEntry(path) is { IsDirectory: true }
        && ProcessUser.MayRead(path)
        && ListNames(path).All(name => IsEmptyTree(Path.Join(path, name)));
}
