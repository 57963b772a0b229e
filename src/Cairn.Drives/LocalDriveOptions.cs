namespace Cairn.Drives;

/// <summary>The limits of one drive. The defaults suit production; tests lower them.</summary>
public sealed record LocalDriveOptions
{
    /// <summary>
    /// The free space reserved for deletes is the larger of this many bytes and <see cref="ReservePercent"/>.
    /// </summary>
    public long ReserveBytes { get; init; } = 256L << 20;

    /// <summary>The free space reserved for deletes, in percent of the file system; 0 for none.</summary>
    public int ReservePercent { get; init; } = 1;

    /// <summary>The maximum number of operations that wait for the committer. Further ones return Busy.</summary>
    public int MaxQueuedOperations { get; init; } = 8192;

    /// <summary>The maximum number of bytes that wait for the committer. Further operations return Busy.</summary>
    public long MaxQueuedBytes { get; init; } = 64L << 20;

    /// <summary>
    /// The maximum number of operations that one sync makes durable. It limits how long the first of them waits for the
    /// last.
    /// </summary>
    public int MaxBatchOperations { get; init; } = 1024;

    /// <summary>A batch takes no more operations once it has this many bytes to make durable with one sync.</summary>
    public long MaxBatchBytes { get; init; } = 4L << 20;

    /// <summary>The maximum number of register heads cached in memory. Each takes up to a kilobyte.</summary>
    public int CachedHeads { get; init; } = 16 << 10;

    /// <summary>Returns the percentage of a busy disk for the drive's sweeps. A node passes its setting.</summary>
    public Func<int> GetBackgroundShare { get; init; } = static () => 10;

    /// <summary>Returns <see cref="Registers.ChangeNote.Origin"/> for the body of a value, which a drive cannot decode itself.</summary>
    public Func<ReadOnlyMemory<byte>, Guid> FindOrigin { get; init; } = static _ => Guid.Empty;

    /// <summary>The number of bytes that a drive of this size reserves for deletes.</summary>
    public long ReserveOf(long totalBytes) => Math.Max(ReserveBytes, totalBytes / 100 * ReservePercent);

    /// <summary>
    /// Whether the free bytes or inodes barely exceed the reserve for deletes, so that a write may be refused.
    /// </summary>
    /// <remarks>
    /// A full drive stays full until it is above this threshold. All nodes use the same threshold, so they agree on the
    /// drive's state.
    /// </remarks>
    public bool IsNearlyFull(DriveUsage usage)
    {
        long reserve = ReserveOf(usage.TotalBytes);
        return usage.FreeBytes < reserve + (reserve / 8) || usage.IsOutOfInodes;
    }
}
