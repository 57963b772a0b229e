using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Engine.Data;

/// <summary>Searches all drives for the shards of a piece that its partition cannot supply.</summary>
/// <remarks>
/// Purpose: after a restore from snapshots, shards can lie where earlier layouts put them. Only healing searches,
/// because a search asks every drive of the store.
/// Invariants: a shard is used only under the index that its drive has recorded.
/// See: docs/design/restored-drives.md.
/// </remarks>
/// <param name="Sources">The partition, with the drive of each shard that was found at that shard's index.</param>
/// <param name="Found">The indexes of those shards.</param>
/// <param name="IsComplete">No drive has failed to respond, apart from those that are known to be absent.</param>
internal sealed record StrayShards(Partition Sources, PositionSet Found, bool IsComplete)
{
    /// <param name="engine">The store.</param>
    /// <param name="partition">The partition to which the piece belongs.</param>
    /// <param name="piece">The piece.</param>
    /// <param name="excluded">The positions whose drives must not be read, because their shards are being replaced.</param>
    public static async ValueTask<StrayShards> FindAsync(
        StoreEngine engine, Partition partition, DataPiece piece, PositionSet excluded)
    {
        DriveHandle[] drives = [.. FormerHolders.ListAll(engine.Placement).Where(drive =>
            drive.State != DriveState.Offline && !(partition.PositionOf(drive) is >= 0 and var held && excluded.Contains(held)))];
        DriveResult<int>[] indexes = await Task.WhenAll(drives.Select(drive => FindIndexAsync(partition, drive, piece)));
        Replica[] sources = [.. partition.Drives];
        PositionSet found = default;
        bool isComplete = true;
        foreach ((DriveHandle drive, DriveResult<int> index) in drives.Zip(indexes))
        {
            if (index.IsOk)
            {
                sources[index.Value] = new DriveReplica(drive, partition.Epoch, index.Value);
                found = found.With(index.Value);
            }
            else if (index.Fault is not (DriveFault.NotFound or DriveFault.Corrupt or DriveFault.Io))
            {
                isComplete &= partition.PositionOf(drive) >= 0 || engine.Absences.Observe(drive) is not null;
            }
        }

        return new StrayShards(partition.WithSources(sources), found, isComplete);
    }

    // A shard that is in place, or whose index is unknown, counts as not found.
    private static async Task<DriveResult<int>> FindIndexAsync(Partition partition, DriveHandle drive, DataPiece piece)
    {
        DriveResult<IShardReader> opened = await drive.OpenShardAsync(piece.Id);
        if (!opened.IsOk)
        {
            return opened.Fault;
        }

        await using IShardReader reader = opened.Value;
        if (reader.Label is not { Position: var index } || index >= partition.Width || index == partition.PositionOf(drive))
        {
            return DriveFault.NotFound;
        }

        DriveFault fault = await new DriveReplica(drive, partition.Epoch, index).ProbeShardAsync(reader);
        if (fault != DriveFault.None)
        {
            return fault;
        }

        return (int)index;
    }
}
