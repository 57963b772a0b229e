namespace Cairn.Drives.Os;

/// <summary>A mounted file system.</summary>
/// <param name="Point">Where it is mounted.</param>
/// <param name="Device">Major and minor number.</param>
/// <param name="FileSystem">Its type.</param>
/// <param name="Flags">The options of the mount and its file system that have no value.</param>
public sealed record Mount(string Point, string Device, string FileSystem, IReadOnlyList<string> Flags)
{
    /// <summary>The device or the dataset that is mounted.</summary>
    public string Source { get; init; } = "";

    /// <summary>The folder within the file system that is mounted. In a container, it ends the host's path.</summary>
    public string Root { get; init; } = "/";

    public bool IsReadOnly => Flags.Contains("ro");

    /// <summary>Finds the file system that holds a folder. It blocks while the device hangs.</summary>
    /// <returns>Null if the path cannot be resolved, or the system does not report its mounts.</returns>
    public static Mount? Find(string path)
    {
        try
        {
            string point = MountPoints.Over(LinuxCalls.ResolvePath(path)) ?? "/";
            // A later mount hides an earlier one at the same point.
            return MountPoints.Read().LastOrDefault(mount => mount.Point == point);
        }
        catch (DriveIoException)
        {
            return null;
        }
    }
}
