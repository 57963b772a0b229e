namespace Cairn.Drives.Os;

/// <summary>
/// Checks whether a folder is a safe place for a secret that is needed to read the data on the drives.
/// </summary>
public static class SecretFolder
{
    /// <param name="folder">An existing folder.</param>
    /// <param name="drives">Paths of the drives.</param>
    /// <returns>The problem, as a sentence without its full stop, or null if the folder is suitable.</returns>
    /// <exception cref="DriveIoException">The folder could not be checked.</exception>
    public static string? FindProblem(string folder, IEnumerable<string> drives)
    {
        string[] paths = [.. drives];
        bool isOnDrive = paths.Any(drive => IsOnDeviceOf(drive, folder));
        bool isOnRoot = IsOnDeviceOf("/", folder);

        // A container's own files are not always reported as overlay. On btrfs and ZFS they have the host's file system
        // type.
        string kind = new DriveInfo(folder).DriveFormat;
        bool isOfContainer = kind.StartsWith("overlay", StringComparison.Ordinal)
            || (isOnRoot && (PathStatus.IsFile("/.dockerenv") || PathStatus.IsFile("/run/.containerenv")));
        bool isOutlived =
            ContainerMounts.Own is { } mounts && !mounts.IsPersistent(folder) && paths.Any(mounts.IsPersistent);
        return isOutlived || ((isOfContainer || kind is "tmpfs" or "ramfs") && !isOnDrive)
                ? $"{folder} is lost when this container is removed or the machine restarts, but the drives are not"
            : isOnDrive && !isOnRoot ? $"{folder} is on the same device as a drive, so anyone who takes the drive would have the secret"
            : null;
    }

    private static bool IsOnDeviceOf(string path, string folder) => PathStatus.Find(path)?.Device == PathStatus.Find(folder)?.Device;
}
