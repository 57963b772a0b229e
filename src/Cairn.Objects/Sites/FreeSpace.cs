using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Sites;

/// <summary>Estimates whether a write fits, so that a full site does not fetch bytes only to discard them.</summary>
internal sealed class FreeSpace(StoreEngine engine)
{
    private static readonly TimeSpan Freshness = TimeSpan.FromSeconds(1);
    private static readonly LocalDriveOptions Defaults = new();

    private long? _asked;

    public async ValueTask<bool> HasAsync(RegisterKey key, long bytes, CancellationToken cancellationToken)
    {
        if (_asked is not { } asked || engine.Environment.Time.GetElapsedTime(asked) >= Freshness)
        {
            _asked = engine.Environment.Time.GetTimestamp();
            await engine.Usages.RefreshAsync(cancellationToken);
        }

        Partition partition = engine.PartitionOf(key);
        long shardBytes = bytes / (partition.Layout.FindWriteCode(StorageClasses.Standard)?.DataShards ?? 1);
        return partition.Quorums.CanWrite(partition.Find(
            position => engine.Usages.Find(position.Members[0].Drive) is not { } usage || GetAvailable(usage) > shardBytes));
    }

    // A drive that is not full although it is below the usual reserve has a smaller one.
    private static long GetAvailable(DriveUsage usage) =>
        usage.FreeBytes - Defaults.ReserveOf(usage.TotalBytes) is var rest && (rest > 0 || usage.IsFull) ? rest : usage.FreeBytes;
}
