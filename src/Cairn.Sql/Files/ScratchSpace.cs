using Cairn.Primitives.Resources;
using Cairn.Primitives.Scheduling;
using Cairn.Tables;

namespace Cairn.Sql.Files;

/// <summary>Keeps a reserve of free space on the file system that holds the temporary files of tables.</summary>
/// <remarks>
/// Purpose: results, imports and the cache each have a limit, but together they can exceed a small file system, which may also hold a
/// drive or the audit log. Large results and imports stop at the reserve, and the cache gives way. Flushes and small queries may use it.
/// Any statement with large files stops when half of the reserve is gone.
/// Concurrency: any thread. Writers that start together see the same free space, so the reserve is not exact.
/// </remarks>
/// <param name="readSpace">Returns the free and the total bytes of the file system.</param>
/// <param name="time">Measures for how long a refusal is reported.</param>
internal sealed class ScratchSpace(Func<(long FreeBytes, long TotalBytes)> readSpace, TimeProvider time)
{
    /// <summary>A statement whose files are no larger than this is never stopped for lack of space.</summary>
    public const long SmallStatementBytes = 32 << 20;

    private const long MaxReserveBytes = 512 << 20;
    private const int ReserveFraction = 20;

    private readonly RecentEvent _refused = new(time);

    /// <summary>The bounds of the pod, or null if the files are not in a pod's ephemeral storage.</summary>
    public EphemeralStorage? Pod { get; init; }

    private string Remedy => Pod is null
        ? "Free some space, or set --tables-cache-dir to a larger file system."
        : "Kubernetes would evict the pod. Raise its limit of ephemeral-storage, keep more than 15% of the machine's "
            + "disk free, or set --tables-cache-dir to a volume.";

    /// <summary>Reads the space of the file system that holds a folder. A folder that cannot be examined limits nothing.</summary>
    public static (long FreeBytes, long TotalBytes) Read(string folder)
    {
        try
        {
            DriveInfo fileSystem = new(folder);
            return (fileSystem.AvailableFreeSpace, fileSystem.TotalSize);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The folder is created at its first use, which reports any real problem.
            return (long.MaxValue, 0);
        }
    }

    /// <summary>The free bytes beyond the reserve. The value is negative if part of the reserve is in use.</summary>
    public long ReadSpareBytes()
    {
        (long free, long total) = readSpace();
        return free - ComputeReserve(total);
    }

    /// <summary>Whether more than half of the reserve is in use.</summary>
    public bool IsExhausted()
    {
        (long free, long total) = readSpace();
        return free < ComputeReserve(total) / 2;
    }

    /// <summary>Notes a refusal for the node's health, and returns the error for the client.</summary>
    public TableException Refuse(string subject)
    {
        _refused.Note();
        return new TableException(TableError.Unavailable, $"This node's cache directory has no space for {subject}. {Remedy}");
    }

    public ResourceShortage? FindShortage() => _refused.IsRecent
        ? new("temporary files", $"The node refuses imports and large query results for lack of space. {Remedy}", IsExhausted: true)
        : null;

    private static long ComputeReserve(long totalBytes) => Math.Min(MaxReserveBytes, totalBytes / ReserveFraction);
}
