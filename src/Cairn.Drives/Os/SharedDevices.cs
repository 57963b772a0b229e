namespace Cairn.Drives.Os;

/// <summary>Finds drives that are on the same disk. Such drives fail together, whatever the parity.</summary>
public static class SharedDevices
{
    /// <summary>A sentence for the user; null when each drive has a device of its own.</summary>
    /// <param name="paths">The paths of the drives that are present.</param>
    public static string? Describe(IReadOnlyList<string> paths)
    {
        ArgumentNullException.ThrowIfNull(paths);
        int[] disks = DriveLocation.NumberByDisk([.. paths.Select(BlockDevices.Find)]);
        string[][] shared =
        [
            .. paths.Index().GroupBy(path => disks[path.Index], path => path.Item)
                .Select(group => group.ToArray()).Where(group => group.Length > 1),
        ];
        return shared.Length == 0 ? null
            : shared[0].Length == paths.Count
                ? "all drives are on one device; if it fails, everything is lost. Put each drive on its own device"
                : $"{string.Join("; ", shared.Select(group => string.Join(", ", group)))} are on one device and fail together";
    }
}
