namespace Cairn.Drives.Os;

/// <summary>Finds drives that are folders on the same device. Such drives fail together, whatever the parity.</summary>
public static class SharedDevices
{
    /// <summary>A sentence for the user; null when each drive has a device of its own.</summary>
    /// <param name="paths">The paths of the drives that are present.</param>
    public static string? Describe(IReadOnlyList<string> paths)
    {
        ArgumentNullException.ThrowIfNull(paths);
        string[][] shared =
        [
            .. paths.GroupBy(DeviceOf).Where(group => group.Key is not null && group.Count() > 1).Select(group => group.ToArray()),
        ];
        return shared.Length == 0 ? null
            : shared[0].Length == paths.Count
                ? "all drives are on one device; if it fails, everything is lost. Put each drive on its own device"
                : $"{string.Join("; ", shared.Select(group => string.Join(", ", group)))} are on one device and fail together";
    }

    private static ulong? DeviceOf(string path)
    {
        try
        {
            return PathStatus.Find(path)?.Device;
        }
        catch (DriveIoException)
        {
            // The drive's bay reports the problem.
            return null;
        }
    }
}
