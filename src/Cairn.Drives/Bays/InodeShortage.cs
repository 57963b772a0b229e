using Cairn.Primitives.Resources;

namespace Cairn.Drives.Bays;

/// <summary>Reports the drives of a node that have run out of inodes, or are about to.</summary>
public static class InodeShortage
{
    private const string Resource = "inodes";
    private const string Remedy = "Delete objects, grow the file system, or add drives.";

    /// <summary>Uses the last reading of each drive, so it does not wait for a device.</summary>
    /// <returns>Null while all drives have enough inodes.</returns>
    public static ResourceShortage? Find(IReadOnlyList<DriveBay> bays)
    {
        if (ListDrives(bays, usage => usage.IsOutOfInodes) is { } exhausted)
        {
            string message = $"Too few inodes are free on {exhausted}, so new data is refused there. "
                + $"Reads and deletes still work. {Remedy}";
            return new ResourceShortage(Resource, message, IsExhausted: true);
        }

        if (ListDrives(bays, usage => !usage.HasInodes((usage.TotalInodes / 10) + 1)) is { } low)
        {
            string message = $"At least 90% of the inodes are in use on {low}. "
                + $"A drive without free inodes refuses new data. {Remedy}";
            return new ResourceShortage(Resource, message, IsExhausted: false);
        }

        return null;
    }

    private static string? ListDrives(IReadOnlyList<DriveBay> bays, Func<DriveUsage, bool> isShort)
    {
        string[] paths = [.. bays.Where(bay => bay.Drive?.LastUsage is { } last && isShort(last)).Select(b => b.Name)];
        return paths.Length == 0 ? null : string.Join(", ", paths);
    }
}
