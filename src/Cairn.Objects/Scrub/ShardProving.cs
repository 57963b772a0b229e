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
    /// <summary>Returns the drive's position in the partition of a register, or -1 if it has none.</summary>
    public int PositionOf(RegisterKey key) =>
        Array.FindIndex(engine.PartitionOf(key).Drives, replica => replica.Members.Any(member => member.Id == drive.Id));

    public async ValueTask RunAsync(UnprovenShard shard, CancellationToken stopping)
    {
        // A comparison reads only one drive of a position that is moving, which may not be this one.
        Partition partition = engine.PartitionOf(shard.Key);
        if (Array.Find(partition.Drives, replica => replica.Id == drive.Id) is not DriveReplica own
            || await RegisterHealer.FindCommittedAsync(own, shard.Key, shard.Slot, Ballot.Zero) is not { } entry
            || engine.PiecesOf(shard.Key, entry.Body, entry.Data).FirstOrDefault(piece => piece.Id == shard.Data) is not { } piece)
        {
            return;
        }

        // With one data shard, all shards are copies, so it does not matter from which drive one comes.
        if (piece.Code.DataShards == 1 || await AgreesAsync(partition, shard.Key, entry, piece, own.Position, stopping))
        {
            _ = await drive.ProveAsync(shard, new ShardLabel((byte)own.Position, piece.Code.DataShards));

            // The response arrives on a thread for which the others of its batch still wait.
            await Task.Yield();
        }
    }

    private async ValueTask<bool> AgreesAsync(
        Partition partition, RegisterKey key, RegisterEntry entry, DataPiece piece, int position, CancellationToken stopping)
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

        if (!shards.Differing.IsEmpty)
        {
            _ = await engine.TryRepairContentAsync(key, RegisterValue.Of(entry), stopping);
            return false;
        }

        return isRead && shards.Agreeing.Contains(position) && shards.Agreeing.Count > piece.Code.DataShards;
    }
}
