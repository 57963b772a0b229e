using Cairn.Drives.Format;
using Cairn.Drives.Index.RocksDb;
using Cairn.Primitives;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Resources;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Mounting;

/// <summary>The options that the drives of a node share.</summary>
public sealed record OsDriveOptions
{
    // With less, RocksDB would write a file for every few hundred objects.
    private const long MinWriteBufferBytes = 1 << 20;

    public required TimeProvider Time { get; init; }

    public required IEntropy Entropy { get; init; }

    public required IWorkScheduler Scheduler { get; init; }

    /// <summary>
    /// A folder on a faster device (--wal-dir) in which each drive has a subfolder for its write-ahead log. If it is
    /// null, each log is on its own drive.
    /// </summary>
    public string? WalDirectory { get; init; }

    /// <summary>The node's record of the drives that it had before.</summary>
    public RememberedDrives Remembered { get; init; } = RememberedDrives.None;

    public LocalDriveOptions Drive { get; init; } = new();

    /// <summary>The memory and file sizes of the indexes.</summary>
    public RocksDbSizes Index { get; init; } = new();

    /// <summary>The maximum number of threads in each of a drive's lanes. They are started as needed.</summary>
    public int ThreadsPerDrive { get; init; } = 16;

    /// <summary>How often a drive's presence is checked.</summary>
    public TimeSpan ProbePeriod { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// If true, drives that are formatted together also start as recovering, because only the other nodes know whether
    /// they replace drives that have voted. The caller ends the recovery once it learns that they do not.
    /// </summary>
    public bool DoNewDrivesRecover { get; init; }

    /// <summary>The same options, with caches and buffers that fit a memory budget.</summary>
    /// <param name="memory">The budget of the node.</param>
    /// <param name="driveCount">How many drives share it.</param>
    public OsDriveOptions FitInto(MemoryBudget memory, int driveCount)
    {
        ArgumentNullException.ThrowIfNull(memory);
        long writeBuffer = Math.Clamp(memory.IndexBytes / 2 / driveCount, MinWriteBufferBytes, Index.WriteBufferBytes);
        long heads = memory.ScaleCache(Drive.CachedHeads);

        // A write buffer that is being flushed stays in memory beside its successor.
        long maxCache = Math.Max(memory.IndexBytes / 2, memory.IndexBytes - (2 * driveCount * writeBuffer));
        return this with
        {
            Index = Index with
            {
                CacheBytes = Math.Clamp(Index.CacheBytes, memory.IndexBytes / 16, memory.IndexBytes / 2),
                MaxCacheBytes = maxCache,
                WriteBufferBytes = writeBuffer,
                BufferBytes = Math.Min(writeBuffer / 4, Index.BufferBytes),
            },
            Drive = Drive with { CachedHeads = (int)heads },
        };
    }

    /// <summary>The same options, with indexes that keep as many files open as the process can spare.</summary>
    public OsDriveOptions FitInto(DescriptorBudget descriptors, int driveCount)
    {
        int files = descriptors.CountIndexFiles(driveCount);
        return this with { Index = Index with { OpenFiles = files, OpenPacks = files } };
    }
}
