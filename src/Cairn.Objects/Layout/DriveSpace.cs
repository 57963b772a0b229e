using Cairn.Drives;

namespace Cairn.Objects.Layout;

/// <summary>The size of the file system that holds a drive.</summary>
/// <param name="TotalBytes">The size of the file system.</param>
/// <param name="FreeBytes">The free space of the file system.</param>
public readonly record struct DriveSpace(long TotalBytes, long FreeBytes)
{
    /// <summary>The free space that shards may use. The rest is reserved for deletes.</summary>
    internal long AvailableBytes => Math.Max(0, FreeBytes - new LocalDriveOptions().ReserveOf(TotalBytes));
}
