using Cairn.Drives.Format;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Mounting;

/// <summary>Examines a path without changing anything.</summary>
public static class DriveProber
{
    private static readonly (string Folder, string Product)[] OtherStores =
        [(".minio.sys", "MinIO"), (".rustfs.sys", "RustFS")];

    // Enough for a disk that has to spin up first.
    internal static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Reports what is at the path. A path whose device hangs is unusable. Problems are returned, not thrown.
    /// </summary>
    public static Task<DriveProbe> ProbeAsync(string path, TimeProvider time) => DriveThreads.RunOnceAsync(
        () => Probe(path), Unusable(path, "its device is not responding; check the system log"), AnswerLimit, time);

    /// <summary>Reports what is at the path. Problems are returned, not thrown.</summary>
    public static DriveProbe Probe(string path)
    {
        try
        {
            string? root = NestedDrive.FindRoot(path);
            if (root is not null && !PathStatus.IsEntry(path))
            {
                return ProbeRoot(root) with { Path = path };
            }

            if (PathStatus.Find(path) is not { } status)
            {
                return PathStatus.IsEntry(path)
                    ? Unusable(path, "it is a symbolic link whose target does not exist; mount or create the target")
                    : new DriveProbe(path, DriveFinding.Missing) { MountPoint = MountPoints.Over(path) };
            }

            if (!status.IsDirectory)
            {
                return Unusable(path, "it is a file; specify a folder");
            }

            DriveProbe found = ProbeFolder(path);
            return found with { IsMountPoint = MountPoints.Contains(root ?? path), MountPoint = MountPoints.Over(path) };
        }
        catch (DriveIoException e)
        {
            string problem = e.IsDenied && AccessAdvice.For(path) is { } advice ? advice : e.Message.TrimEnd('.');
            return Unusable(path, problem) with { HasLostFormat = e.Fault == DriveFault.Corrupt };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Unusable(
                path, AccessAdvice.For(path) ?? $"it cannot be read ({e.Message}); check the device and the permissions");
        }
    }

    /// <summary>Reads a document of a drive that is not open. The value is null if the document does not exist.</summary>
    public static async Task<DriveResult<byte[]?>> ReadDocumentAsync(string path, DriveId drive, string name, TimeProvider time)
    {
        using DriveThreads threads = new("cairn-probe", count: 1, limit: 1);
        OsDriveFiles files = new(Path.GetFullPath(path), threads);
        try
        {
            Task<DocumentCopies> reading =
                CheckedDocuments.ReadAsync(files, DriveFolders.DocumentPath(name), drive, CancellationToken.None).AsTask();
            return await reading.EndsWithinAsync(AnswerLimit, time) ? (await reading).Content : DriveFault.Timeout;
        }
        catch (DriveIoException e)
        {
            return e.Fault;
        }
    }

    /// <summary>Whether an existing folder may be formatted.</summary>
    internal static bool IsEmpty(string folder) =>
        !PathStatus.IsEntry(Path.Combine(folder, DriveFormat.FileName)) && ProbeFolder(folder).Finding == DriveFinding.Empty;

    /// <summary>Reads the format in a folder, and returns null if there is none.</summary>
    /// <exception cref="DriveIoException">NewerFormat, Corrupt, or the device failed.</exception>
    internal static DriveFormat? ReadFormat(string folder) => OsFault.Guard(() => ProbeFolder(folder).Format);

    /// <summary>Lists the entries that keep a folder from counting as empty.</summary>
    internal static IEnumerable<string> ListContent(string folder) => OwnEntries.List(folder).Where(
        name => !BucketFolders.IsIgnored(folder, name)
            && !(DriveEraser.KnownNames.Contains(name) && OwnEntries.IsRemnant(Path.Join(folder, name))));

    /// <summary>A nested drive that does not exist yet may be created in an empty folder, or beside the files of another store.</summary>
    private static DriveProbe ProbeRoot(string root)
    {
        if (OtherStores.Select(store => store.Folder).Append(NestedDrive.FolderName).Any(name => PathStatus.IsFolder($"{root}/{name}")))
        {
            return new(root, DriveFinding.Empty) { IsMountPoint = MountPoints.Contains(root), MountPoint = MountPoints.Over(root) };
        }

        DriveProbe found = Probe(root);
        return found.Format is null ? found : Unusable(root, $"{root} is a drive of another store");
    }

    private static DriveProbe ProbeFolder(string path)
    {
        DocumentCopies copies = StateFile.Read(Path.Combine(path, DriveFormat.FileName), DriveFormat.FileName);
        DriveId? witness = copies.IsPlainDamaged
            ? StateFile.ReadCopy(Path.Combine(path, WalPlace.FileName), WalPlace.FileName).Owner
            : null;
        return DriveFormatCodec.Decode(copies, witness) is { } format
            ? new DriveProbe(path, DriveFinding.Formatted, format) { IsFormatChecked = copies.Owner == format.Drive }
            : ProbeUnformatted(path);
    }

    private static DriveProbe ProbeUnformatted(string path)
    {
        string[] names = [.. ListContent(path).Order(StringComparer.Ordinal)];

        // Only a drive that was in use has shards or documents. Its marker is then a leftover from an earlier copy.
        bool isUnfinished = names.Contains(DriveFormatter.MarkName)
            && names.All(name => name is not (DriveFolders.Shards or DriveFolders.Documents));

        // Lock files remain after an attempt to open an empty folder, or after a formatting that was interrupted at its
        // start.
        string[] others = [.. names.Except(
            [DriveLock.FileName, DriveLock.TokenName, DriveFormatter.MarkName + DriveDocuments.TemporarySuffix])];
        if (isUnfinished || others.Length == 0)
        {
            return new DriveProbe(path, DriveFinding.Empty);
        }

        return names.Contains(DriveFolders.Index) && names.Contains(WalPlace.FileName)
            ? Unusable(path, "its format.json is missing, " + DriveFormatCodec.LostAdvice) with { HasLostFormat = true }
            : Unusable(path, DescribeFiles(others));
    }

    private static string DescribeFiles(string[] names) =>
        names.Contains(NestedDrive.FolderName)
            ? "it was converted from a MinIO drive, and can be used only together with the other drives of that conversion"
        : OtherStores.FirstOrDefault(store => names.Contains(store.Folder)).Product is { } product
            ? $"it is a {product} drive; a new store converts such drives if you set CAIRN_CONVERT_MINIO=on. Otherwise, specify "
                + "an empty folder, and copy the data with 'cairn migrate' (docs/migrate/migrate.md)"
            : $"it is neither empty nor a Cairn drive: it holds '{names[0]}'"
                + (names.Length > 1 ? $" and {names.Length - 1} more" : "")
                + ", which may still be needed; specify an empty folder, or move the files elsewhere";

    private static DriveProbe Unusable(string path, string problem) =>
        new(path, DriveFinding.Unusable, Problem: problem);
}
