using System.Text.Json;
using Cairn.Drives.Format;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Mounting;

/// <summary>The file in which the nodes of a machine record their drives.</summary>
/// <remarks>
/// Invariants: the file is replaced as a whole. A node changes only the entries of its own store and its own paths.
/// Failure: a damaged file is read from its checked copy. Without that, it does not prove that there were no drives
/// (<see cref="RememberedDrives.Problem"/>). The next start that finds drives rewrites it. Deleting the file makes the
/// node forget its drives, so the copy alone does not apply.
/// Concurrency: several nodes may share the file. A lock on its folder serializes their writes.
/// </remarks>
/// <param name="folder">A folder outside the drives. It is created if it does not exist.</param>
public sealed class RememberedDriveFile(string folder)
{
    private const string Name = ".cairn-drives";
    private const string Store = "store";
    private const string Drive = "drive";
    private const string MountPoint = "mountPoint";

    /// <summary>
    /// Returns the common parent folder of all drives. It disappears together with them, but stays when one is
    /// unmounted.
    /// </summary>
    /// <param name="paths">The absolute paths of the drives.</param>
    public static string FolderAbove(IReadOnlyList<string> paths)
    {
        ArgumentNullException.ThrowIfNull(paths);
        string? folder = Path.GetDirectoryName(paths[0]);
        while (folder is not null && !paths.All(path => path.StartsWith(Path.Combine(folder, " ")[..^1], StringComparison.Ordinal)))
        {
            folder = Path.GetDirectoryName(folder);
        }

        return folder ?? "/";
    }

    /// <summary>Reads the record of a node that keeps it in the common parent folder of its drives.</summary>
    /// <remarks>
    /// An added drive can change that folder. The record is then still in the parent folder of the earlier drives,
    /// which come first among the paths.
    /// </remarks>
    /// <param name="paths">The absolute paths of the drives.</param>
    public static RememberedDrives ReadAbove(IReadOnlyList<string> paths)
    {
        ArgumentNullException.ThrowIfNull(paths);
        RememberedDrives[] records =
        [
            .. Enumerable.Range(0, paths.Count)
                .Select(added => FolderAbove([.. paths.SkipLast(added)]))
                .Distinct()
                .Select(above => new RememberedDriveFile(above).Read()),
        ];
        return Array.Find(records, record => record.Problem is not null || record.ByPath.ContainsKey(paths[0])) ?? records[0];
    }

    public string FilePath => Path.Combine(folder, Name);

    public RememberedDrives Read()
    {
        try
        {
            return PathStatus.Find(FilePath) is null
                ? RememberedDrives.None
                : new RememberedDrives(Decode(StateFile.ReadChecked(FilePath).Content));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException or FormatException
            or KeyNotFoundException)
        {
            return RememberedDrives.None with
            {
                Problem = $"{FilePath} cannot be read ({e.Message.TrimEnd('.')}); repair it, or remove it if the node had no drives",
            };
        }
    }

    /// <summary>
    /// Records the drives of a store, and removes those that it no longer has. The result is durable on return.
    /// </summary>
    /// <param name="store">The store that the drives belong to.</param>
    /// <param name="paths">All paths that the node was started with.</param>
    /// <param name="drives">The drives that are present. The other paths keep their existing entries.</param>
    /// <exception cref="DriveIoException">The file cannot be written.</exception>
    public void Put(
        DeploymentId store, IReadOnlyCollection<string> paths, IReadOnlyDictionary<string, RememberedDrive> drives) =>
        OsFault.Guard(() =>
        {
            Directory.CreateDirectory(folder);
            using var turn = LinuxCalls.OpenDirectory(folder);
            LinuxCalls.Lock(turn);
            RememberedDrives before = Read();
            SortedDictionary<string, RememberedDrive> next = new(StringComparer.Ordinal);
            foreach ((string path, RememberedDrive drive) in before.ByPath
                .Where(known => known.Value.Deployment != store || paths.Contains(known.Key))
                .Concat(drives))
            {
                next[path] = drive;
            }

            if (before.Problem is not null
                || !next.SequenceEqual(before.ByPath.OrderBy(known => known.Key, StringComparer.Ordinal))
                || (next.Count > 0 && !StateFile.ReadChecked(FilePath).IsIntact))
            {
                Save(next);
            }
        });

    private static Dictionary<string, RememberedDrive> Decode(ReadOnlySpan<byte> json) =>
        (JsonSerializer.Deserialize(json, DriveFormatJson.Default.RememberedLines) ?? []).ToDictionary(
            line => line.Key,
            line => new RememberedDrive(
                new DeploymentId(Guid.ParseExact(line.Value[Store], "N")),
                new DriveId(Guid.ParseExact(line.Value[Drive], "N")),
                line.Value.GetValueOrDefault(MountPoint)),
            StringComparer.Ordinal);

    private void Save(SortedDictionary<string, RememberedDrive> drives)
    {
        Dictionary<string, Dictionary<string, string>> lines = drives.ToDictionary(drive => drive.Key, drive => LineOf(drive.Value));
        StateFile.PutChecked(FilePath, JsonSerializer.SerializeToUtf8Bytes(lines, DriveFormatJson.Default.RememberedLines));
    }

    private static Dictionary<string, string> LineOf(RememberedDrive drive)
    {
        Dictionary<string, string> line = new() { [Store] = drive.Deployment.ToString(), [Drive] = drive.Drive.ToString() };
        if (drive.MountPoint is { } mountPoint)
        {
            line[MountPoint] = mountPoint;
        }

        return line;
    }
}
