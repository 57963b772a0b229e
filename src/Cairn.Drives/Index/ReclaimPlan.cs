namespace Cairn.Drives.Index;

/// <summary>How much an index may rewrite to reclaim space. The less space is free, the more it may rewrite.</summary>
/// <param name="Usage">The state of the drive's file system.</param>
/// <param name="Ratio">A file is rewritten if at least one in this many of its bytes is dead.</param>
internal readonly record struct ReclaimPlan(DriveUsage Usage, int Ratio)
{
    private const int RelaxedRatio = 4;
    private const int LowSpaceRatio = 16;
    private const int FullRatio = 64;

    // Deletes must still find space for their log records while a file is being rewritten.
    private const long MarginBytes = 4 << 20;

    /// <summary>The drive is full or close to it, so the work does not wait until clients are quiet.</summary>
    public bool IsUrgent => Ratio != RelaxedRatio;

    /// <summary>The bytes that may be written before the files that they replace are removed.</summary>
    public long SpareBytes => Math.Max(0, Usage.FreeBytes - MarginBytes);

    public static ReclaimPlan Compute(DriveUsage usage, LocalDriveOptions options)
    {
        if (usage.IsFull)
        {
            return new ReclaimPlan(usage, FullRatio);
        }

        bool isLow = usage.FreeBytes / 2 < options.ReserveOf(usage.TotalBytes);
        return new ReclaimPlan(usage, isLow ? LowSpaceRatio : RelaxedRatio);
    }

    /// <summary>Whether enough of a file is dead to justify copying the rest.</summary>
    public bool IsWorthRewriting(long deadBytes, long totalBytes) => deadBytes > 0 && deadBytes * Ratio >= totalBytes;
}
