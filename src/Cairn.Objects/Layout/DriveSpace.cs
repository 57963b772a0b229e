using Cairn.Drives;

namespace Cairn.Objects.Layout;

/// <summary>The size of the file system that holds a drive.</summary>
/// <param name="TotalBytes">The size of the file system.</param>
/// <param name="FreeBytes">The free space of the file system.</param>
public readonly record struct DriveSpace(long TotalBytes, long FreeBytes)
{
    /// <summary>Null if it is unknown. The drive then counts as having its own disk.</summary>
    public DriveLocation? Location { get; init; }

    /// <summary>The free space that shards may use. The rest is reserved for deletes.</summary>
    internal long AvailableBytes => Math.Max(0, FreeBytes - new LocalDriveOptions().ReserveOf(TotalBytes));

    /// <summary>Adds up drives. It counts used space once per file system, and free space once per pool.</summary>
    public static DriveSpace Sum(IEnumerable<DriveSpace> drives)
    {
        (int Index, DriveSpace Item)[] all = [.. drives.Index()];
        long used = SumOnce(location => location.FileSystem, drive => drive.TotalBytes - drive.FreeBytes);
        long free = SumOnce(location => location.Pool, drive => drive.FreeBytes);
        return new DriveSpace(used + free, free);

        long SumOnce(Func<DriveLocation, string> sharedOf, Func<DriveSpace, long> bytesOf) => all
            .DistinctBy(drive => drive.Item.Location is { } location ? (sharedOf(location), 0) : ("", drive.Index))
            .Sum(drive => bytesOf(drive.Item));
    }

    internal static DriveSpace Of(DriveUsage usage) =>
        new(usage.TotalBytes, usage.FreeBytes) { Location = usage.Location };
}
