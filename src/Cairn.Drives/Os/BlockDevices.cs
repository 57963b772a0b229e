namespace Cairn.Drives.Os;

/// <summary>Finds the disks below a file system.</summary>
/// <remarks>
/// Failure: a file system whose disks are hidden, such as a network file system, counts as one disk.
/// See: the kernel's documentation of sysfs-block, and docs/design/safety.md.
/// </remarks>
/// <param name="sys">The directory at which sysfs is mounted.</param>
/// <param name="machine">Distinguishes the devices of this machine from those of others.</param>
internal sealed class BlockDevices(string sys, string machine)
{
    /// <summary>All containers of a machine read the same value here, and see the same device names.</summary>
    private const string BootId = "/proc/sys/kernel/random/boot_id";

    private static readonly BlockDevices Own = new("/sys", ReadMachine());

    /// <summary>Locates a directory of this machine. It blocks while the device hangs.</summary>
    /// <returns>Null if the directory or its mount cannot be found.</returns>
    public static DriveLocation? Find(string path)
    {
        try
        {
            // An open drive is addressed through its file descriptor, which means nothing to an operator.
            return Mount.Find(path) is { } mount ? Own.Locate(LinuxCalls.ResolvePath(path), mount) : null;
        }
        catch (DriveIoException)
        {
            return null;
        }
    }

    public DriveLocation Locate(string path, Mount mount)
    {
        string pool = mount.FileSystem == "zfs" ? "zfs:" + mount.Source.Split('/')[0] : mount.Device;
        IEnumerable<string> disks = FindDisks(mount).DefaultIfEmpty(pool).Select(disk => $"{machine}/{disk}");
        return new DriveLocation(path, $"{machine}/{mount.Device}", $"{machine}/{pool}", [.. disks]);
    }

    private string[] FindDisks(Mount mount)
    {
        try
        {
            return OsFault.Guard(
                () => FindDevices(mount).SelectMany(FindDisksBelow).Distinct().Order(StringComparer.Ordinal).ToArray());
        }
        catch (DriveIoException)
        {
            return [];
        }
    }

    private string[] FindDevices(Mount mount)
    {
        if (mount.FileSystem != "btrfs")
        {
            return [$"{sys}/dev/block/{mount.Device}"];
        }

        // The device number of btrfs belongs to no block device, and the mount names only one of its devices.
        string source = PathStatus.IsEntry(mount.Source) ? LinuxCalls.ResolvePath(mount.Source) : mount.Source;
        return List($"{sys}/fs/btrfs").Select(fileSystem => List($"{fileSystem}/devices"))
            .FirstOrDefault(devices => devices.Any(device => Path.GetFileName(device) == Path.GetFileName(source)), []);
    }

    // A partition is a subdirectory of its disk. Logical volumes, encrypted devices and arrays link to their members.
    private static IEnumerable<string> FindDisksBelow(string link)
    {
        string device = LinuxCalls.ResolvePath(link);
        if (PathStatus.IsFile($"{device}/partition"))
        {
            device = Path.GetDirectoryName(device)!;
        }

        return List($"{device}/slaves").SelectMany(FindDisksBelow).DefaultIfEmpty(Path.GetFileName(device));
    }

    private static string[] List(string folder) =>
        PathStatus.IsFolder(folder) ? Directory.GetFileSystemEntries(folder) : [];

    private static string ReadMachine()
    {
        try
        {
            return OsFault.Guard(() => File.ReadAllText(BootId).Trim());
        }
        catch (DriveIoException)
        {
            // The drives of this process can still be compared with each other.
            return Guid.NewGuid().ToString();
        }
    }
}
