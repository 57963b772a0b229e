namespace Cairn.Drives;

/// <summary>The size and the free space of a drive's file system.</summary>
public readonly record struct DriveUsage(long TotalBytes, long FreeBytes)
{
    /// <summary>The drive refuses data for lack of bytes or inodes, or is about to. Deletes work.</summary>
    public bool IsFull { get; init; }

    /// <summary>Null if the drive is not on a real file system, or its node runs an older release.</summary>
    public DriveLocation? Location { get; init; }

    /// <summary>Zero if the file system has no limit, such as btrfs, or if the drive belongs to another node.</summary>
    public long TotalInodes { get; init; }

    /// <summary>Valid only if <see cref="TotalInodes"/> is not zero.</summary>
    public long FreeInodes { get; init; }

    /// <summary>The inodes that are kept for the index, so that it can record deletes and be opened again.</summary>
    /// <remarks>
    /// The lower bound covers the files that an opening and a few flushes create. The upper bound covers the largest
    /// compaction many times over, so a larger reserve would be wasted.
    /// </remarks>
    public long ReservedInodes => Math.Clamp(TotalInodes / 100, 24, 4096);

    /// <summary>True if the free inodes barely exceed the reserve, so that the next write may be refused.</summary>
    public bool IsOutOfInodes => !HasInodes(ReservedInodes + (ReservedInodes / 8));

    /// <summary>Whether the file system can create this many files.</summary>
    public bool HasInodes(long count) => TotalInodes == 0 || FreeInodes >= count;
}
