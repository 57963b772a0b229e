using System.Text.Json;
using Cairn.Drives.Format;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Mounting;

/// <summary>The file in which the nodes of a machine keep what they remember of their drives.</summary>
/// <remarks>
/// Invariants: replaced as a whole; a node changes no more than the lines of its own store and its own paths.
/// Failure: a file that cannot be read or understood is no proof that there were no drives (<see cref="RememberedDrives.Problem"/>);
/// the next start with drives writes it anew.
/// Concurrency: several nodes may share it, and take turns by a lock on its folder.
/// </remarks>
/// <param name="folder">Outside the drives. Made when it is not there.</param>
public sealed class RememberedDriveFile(string folder)
{
    private const string Name = ".cairn-drives";
    private const string Store = "store";
    private const string Drive = "drive";
    private const string MountPoint = "mountPoint";

    /// <summary>The folder that holds all drives: it goes away together with them, and not while one of them is unmounted.</summary>
    /// <param name="paths">Absolute.</param>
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

    public string FilePath => Path.Combine(folder, Name);

    public RememberedDrives Read()
    {
        try
        {
            return PathStatus.Find(FilePath) is null ? RememberedDrives.None : new RememberedDrives(Load());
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

    /// <summary>Notes the drives of a store, and forgets those it does not have any more. Durable on return.</summary>
    /// <param name="store">Whose drives they are.</param>
    /// <param name="paths">All that the node was started with.</param>
    /// <param name="drives">Those that are there; of the others, what was known stays.</param>
    /// <exception cref="DriveIoException">It cannot be written.</exception>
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

            if (before.Problem is not null || !next.SequenceEqual(before.ByPath.OrderBy(known => known.Key, StringComparer.Ordinal)))
            {
                Save(next);
            }
        });

    private Dictionary<string, RememberedDrive> Load() =>
        (JsonSerializer.Deserialize(File.ReadAllBytes(FilePath), DriveFormatJson.Default.RememberedLines) ?? []).ToDictionary(
            line => line.Key,
            line => new RememberedDrive(
                new DeploymentId(Guid.ParseExact(line.Value[Store], "N")),
                new DriveId(Guid.ParseExact(line.Value[Drive], "N")),
                line.Value.GetValueOrDefault(MountPoint)),
            StringComparer.Ordinal);

    private void Save(SortedDictionary<string, RememberedDrive> drives)
    {
        Dictionary<string, Dictionary<string, string>> lines = drives.ToDictionary(drive => drive.Key, drive => LineOf(drive.Value));
        StateFile.Put(FilePath, JsonSerializer.SerializeToUtf8Bytes(lines, DriveFormatJson.Default.RememberedLines));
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
