using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>Reads a slot from all reachable drives. Unlike a client's read, it does not stop at a quorum.</summary>
internal static class SlotSurvey
{
    public static async ValueTask<ReplicaViews> ReadAsync(
        StoreEngine engine, Partition partition, RegisterKey key, VersionId slot)
    {
        DriveResult<RegisterView>[] replies = await Task.WhenAll(partition.Drives.Select(drive =>
            drive.State == DriveState.Offline
                ? Task.FromResult<DriveResult<RegisterView>>(DriveFault.Offline)
                : drive.ReadAsync(key, slot, withInline: false).AsTask()));
        ReplicaViews views = new(key, slot, partition, engine.Records);
        foreach (int position in partition.All)
        {
            if (replies[position].IsOk)
            {
                views.Add(position, replies[position].Value);
            }
            else if (replies[position].Fault == DriveFault.Corrupt)
            {
                engine.Repairs.Add(new RepairTicket(key, slot));
            }
        }

        return views;
    }
}
