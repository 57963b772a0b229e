namespace Cairn.Drives.Os;

/// <summary>Whether a folder is a good place for a secret without which data on drives is lost.</summary>
public static class SecretFolder
{
    /// <param name="folder">It exists.</param>
    /// <param name="drives">Paths of the drives.</param>
    /// <returns>Why it is none, as a sentence without its full stop; null: it is one.</returns>
    /// <exception cref="DriveIoException">It cannot be told.</exception>
    public static string? FindProblem(string folder, IEnumerable<string> drives)
    {
        bool isOnDrive = drives.Any(drive => IsOnDeviceOf(drive, folder));
        bool isOnRoot = IsOnDeviceOf("/", folder);

        // Of a container's own files not every engine says overlay: on btrfs and ZFS they are of the host's kind.
        string kind = new DriveInfo(folder).DriveFormat;
        bool isOfContainer = kind.StartsWith("overlay", StringComparison.Ordinal)
            || (isOnRoot && (PathStatus.IsFile("/.dockerenv") || PathStatus.IsFile("/run/.containerenv")));
        return (isOfContainer || kind is "tmpfs" or "ramfs") && !isOnDrive
                ? $"{folder} is lost when this container is removed or the machine restarts, but the drives are not"
            : isOnDrive && !isOnRoot ? $"{folder} is on the same device as a drive, so anyone who takes the drive would have the secret"
            : null;
    }

    private static bool IsOnDeviceOf(string path, string folder) => PathStatus.Find(path)?.Device == PathStatus.Find(folder)?.Device;
}
