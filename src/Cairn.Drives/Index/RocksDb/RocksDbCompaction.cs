using System.Globalization;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>Compacts the column families whose table files hold many deleted rows.</summary>
/// <remarks>
/// Purpose: RocksDB compacts only in response to new writes, and the shards of tiny objects are in its table files.
/// Failure: a compaction that fails leaves the old files in place. RocksDB then reports the error to the next write.
/// </remarks>
internal static class RocksDbCompaction
{
    // RocksDB splits a compaction into jobs of about 1.6 GiB, and removes the inputs of each job before the next.
    private const long MaxJobBytes = 2L << 30;

    /// <summary>Blocks until the compactions have ended, or the database is closing.</summary>
    /// <exception cref="Os.DriveIoException">Offline: the database is closed.</exception>
    public static void Run(RocksDbHandle handle, ReclaimPlan plan, RocksDbSizes sizes)
    {
        foreach (IndexFamily family in Enum.GetValues<IndexFamily>())
        {
            if (IsDue(handle, family, plan, sizes))
            {
                handle.Compact(family);
            }
        }
    }

    private static bool IsDue(RocksDbHandle handle, IndexFamily family, ReclaimPlan plan, RocksDbSizes sizes)
    {
        long bytes = ParseNumber(handle.ReadProperty(family, "rocksdb.live-sst-files-size"));
        if (plan.Usage.IsOutOfInodes && bytes <= Math.Min(sizes.PackBytes, plan.SpareBytes))
        {
            // Each flush adds a file to level 0. Merging a small family costs little and frees these inodes.
            if (ParseNumber(handle.ReadProperty(family, "rocksdb.num-files-at-level0")) > 0)
            {
                return true;
            }
        }

        long minBytes = sizes.PackBytes / plan.Ratio;
        if (bytes < minBytes)
        {
            return false;
        }

        string tables = handle.ReadProperty(family, "rocksdb.aggregated-table-properties");
        long deletions = FindNumber(tables, "# deletions=");
        long values = FindNumber(tables, "# entries=") - deletions;

        // This assumes that each deletion hides one value of average size, so the space for the rest is doubled.
        long deadBytes = (long)(bytes * Math.Min(1, deletions / Math.Max(1.0, values)));
        long neededBytes = Math.Min(Math.Min(2 * (bytes - deadBytes), bytes), MaxJobBytes);
        return deadBytes >= minBytes && plan.IsWorthRewriting(deadBytes, bytes) && neededBytes <= plan.SpareBytes;
    }

    private static long FindNumber(string properties, string label)
    {
        string? property = properties.Split("; ").FirstOrDefault(p => p.StartsWith(label, StringComparison.Ordinal));
        return ParseNumber(property?[label.Length..]);
    }

    private static long ParseNumber(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out long number) ? number : 0;
}
