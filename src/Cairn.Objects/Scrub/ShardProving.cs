using Cairn.Drives;
using Cairn.Drives.Local;
using Cairn.Drives.Registers;
using Cairn.Drives.Scrub;
using Cairn.Objects.Checks;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Scrub;

/// <summary>Compares a shard that has no proof with the other shards of its piece, and gives it a proof if they agree.</summary>
/// <remarks>
/// Failure: a shard that cannot be compared now stays without a proof, so the next scrub tries again.
/// See: docs/design/integrity.md.
/// </remarks>
internal sealed class ShardProving(StoreEngine engine, LocalDrive drive)
{
    // A scrub meets the parts of concurrent uploads in turn. Reading their record for each would take quadratic time.
    private const int MaxRecent = 8;

    private readonly Dictionary<DataId, DataPiece>?[] _recent = new Dictionary<DataId, DataPiece>?[MaxRecent];
    private uint _added;

    /// <summary>Returns the drive's position in the partition of a register, or -1 if it has none.</summary>
    public int PositionOf(RegisterKey key) =>
        Array.FindIndex(engine.PartitionOf(key).Drives, replica => replica.Members.Any(member => member.Id == drive.Id));

    public async ValueTask RunAsync(UnprovenShard shard, CancellationToken stopping)
    {
        // A comparison reads only one drive of a position that is moving, which may not be this one.
        Partition partition = engine.PartitionOf(shard.Key);
        if (Array.Find(partition.Drives, replica => replica.Id == drive.Id) is not DriveReplica own
            || await FindPieceAsync(own, shard) is not { } piece)
        {
            return;
        }

        // With one data shard, all shards are copies, so it does not matter from which drive one comes.
        if (piece.Code.DataShards == 1 || await AgreesAsync(partition, own, shard, piece, stopping))
        {
            _ = await drive.ProveAsync(shard, new ShardLabel((byte)own.Position, piece.Code.DataShards));

            // The response arrives on a thread for which the others of its batch still wait.
            await Task.Yield();
        }
    }

    private static ValueTask<RegisterEntry?> FindEntryAsync(DriveReplica own, UnprovenShard shard) =>
        RegisterHealer.FindCommittedAsync(own, shard.Key, shard.Slot, Ballot.Zero);

    // The size and the data shards of a piece never change, so a piece that was read earlier is as good as a fresh one.
    private async ValueTask<DataPiece?> FindPieceAsync(DriveReplica own, UnprovenShard shard)
    {
        Dictionary<DataId, DataPiece>? pieces = Array.Find(_recent, known => known?.ContainsKey(shard.Data) == true);
        if (pieces is null && await FindEntryAsync(own, shard) is { } entry)
        {
            pieces = engine.PiecesOf(shard.Key, entry.Body, entry.Data).DistinctBy(piece => piece.Id).ToDictionary(piece => piece.Id);
            if (pieces.Count > 1)
            {
                _recent[Interlocked.Increment(ref _added) % MaxRecent] = pieces;
            }
        }

        return pieces?.GetValueOrDefault(shard.Data);
    }

    private async ValueTask<bool> AgreesAsync(
        Partition partition, DriveReplica own, UnprovenShard shard, DataPiece piece, CancellationToken stopping)
    {
        if (partition.ReachableAtAll().Count <= piece.Code.DataShards)
        {
            return false;
        }

        ShardComparison shards = new(partition, piece);
        bool isRead;
        await using (shards)
        {
            isRead = await shards.RunAsync(static _ => { }, engine.Pace, stopping);
        }

        if (shards.Differing.IsEmpty)
        {
            return isRead && shards.Agreeing.Contains(own.Position) && shards.Agreeing.Count > piece.Code.DataShards;
        }

        if (await FindEntryAsync(own, shard) is { } entry)
        {
            _ = await engine.TryRepairContentAsync(shard.Key, RegisterValue.Of(entry), stopping);
        }

        return false;
    }
}
