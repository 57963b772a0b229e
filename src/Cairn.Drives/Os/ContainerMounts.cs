using System.Text.RegularExpressions;

namespace Cairn.Drives.Os;

/// <summary>The mounts of a container, and which of them outlive it.</summary>
/// <remarks>
/// Method: engines do not report the kind of a volume to the container, but its path on the host reveals it.
/// Failure: a volume whose path follows no known pattern is taken to be persistent.
/// See: docs/deploy/containers.md.
/// </remarks>
/// <param name="all">The mounts, the earliest first.</param>
public sealed partial class ContainerMounts(IReadOnlyList<Mount> all)
{
    /// <summary>The mounts of this process, or null unless it runs in one of Cairn's images.</summary>
    /// <remarks>The file /.dockerenv is no criterion: pods lack it, and long-lived development machines have it.</remarks>
    public static ContainerMounts? Own { get; } =
        IsSet("container") && IsSet("STATE_DIRECTORY") ? new(MountPoints.Read()) : null;

    public IReadOnlyList<Mount> All => all;

    /// <summary>Whether a path is the folder itself or lies below it.</summary>
    public static bool IsWithin(string path, string folder) =>
        (path + "/").StartsWith(folder.TrimEnd('/') + "/", StringComparison.Ordinal);

    /// <summary>Follows the symbolic links in the part of an absolute path that exists and is accessible.</summary>
    public static string Resolve(string path)
    {
        try
        {
            return LinuxCalls.ResolvePath(path);
        }
        catch (DriveIoException)
        {
            return Path.GetDirectoryName(path) is { } parent ? Path.Join(Resolve(parent), Path.GetFileName(path)) : path;
        }
    }

    /// <summary>Finds the mount that holds a path, or null if the container's own file system does.</summary>
    public Mount? Find(string path)
    {
        string resolved = Resolve(path);

        // A later mount hides an earlier one at the same point.
        return all.Where(mount => mount.Point != "/" && IsWithin(resolved, mount.Point))
            .OrderBy(mount => mount.Point.Length)
            .LastOrDefault();
    }

    public bool IsPersistent(string path) => GetKind(path) == StorageKind.Persistent;

    public StorageKind GetKind(string path) => Find(path) switch
    {
        null => StorageKind.Layer,

        // Secrets are mounted from memory, but the next container gets them too.
        { IsReadOnly: true } => StorageKind.Persistent,
        { FileSystem: "tmpfs" or "ramfs" } => StorageKind.Memory,
        { Root: var root } when root.Contains("/kubernetes.io~empty-dir/", StringComparison.Ordinal) =>
            StorageKind.EmptyDir,
        { Root: var root } when AnonymousVolume().IsMatch(root) => StorageKind.AnonymousVolume,
        _ => StorageKind.Persistent,
    };

    private static bool IsSet(string variable) => Environment.GetEnvironmentVariable(variable) is { Length: > 0 };

    // The alternatives are those of Docker and Podman, of containerd, and of CRI-O.
    [GeneratedRegex("/[0-9a-f]{64}/(_data|volumes|userdata)(/|$)")]
    private static partial Regex AnonymousVolume();
}
