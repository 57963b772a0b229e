namespace Cairn.Sql.Files;

/// <summary>The space that a Kubernetes pod can use on its machine's disk without being evicted.</summary>
/// <remarks>
/// Purpose: the kubelet never refuses a write. It evicts a pod that exceeds its limit, and evicts pods long before the
/// disk is full. The file system's free space shows neither bound.
/// </remarks>
/// <param name="limitBytes">The pod's limit of ephemeral storage, or zero if it has none.</param>
internal sealed class EphemeralStorage(long limitBytes)
{
    /// <summary>The container's log counts toward the limit. By default, it has up to five files of 10 MiB.</summary>
    private const long LogBytes = 50 << 20;

    /// <summary>The kubelet's default thresholds for images and for other files, and that of K3s.</summary>
    private static readonly int[] EvictionPercents = [15, 10, 5];

    /// <summary>The most that temporary files may take. A tenth is left for the writes between two checks.</summary>
    public long UsableBytes { get; } = limitBytes == 0 ? long.MaxValue : Math.Max(0, (limitBytes / 10 * 9) - LogBytes);

    /// <summary>Reduces the space of the disk to what the pod may use. The free space can be negative.</summary>
    public (long FreeBytes, long TotalBytes) Narrow((long FreeBytes, long TotalBytes) disk, long usedBytes)
    {
        // A pod cannot read its kubelet's threshold. If it runs although others have crossed one, a lower one applies.
        long threshold = EvictionPercents.Select(percent => disk.TotalBytes / 100 * percent)
            .FirstOrDefault(bytes => bytes - usedBytes <= disk.FreeBytes);
        return (Math.Min(disk.FreeBytes - threshold, UsableBytes - usedBytes), Math.Min(disk.TotalBytes, UsableBytes));
    }
}
