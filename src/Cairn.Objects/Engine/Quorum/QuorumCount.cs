using Cairn.Drives;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Counts, for every partition, the drives that are currently available for reads and for writes.</summary>
/// <remarks>
/// A drive whose node is suspect is not counted, because it would not respond if asked. A drive that is merely slow is
/// counted. A full drive is counted for reads. For writes, it is counted only to determine whether free space is all
/// that they lack.
/// </remarks>
internal static class QuorumCount
{
    /// <param name="engine">The store.</param>
    /// <param name="withoutOwn">Count as if this node's drives were offline.</param>
    public static QuorumStatus Of(StoreEngine engine, bool withoutOwn)
    {
        StorePlacement placement = engine.Placement;
        return Of(placement, [.. placement.Drives.Select(drive => withoutOwn && drive.IsOwn ? default : GetView(engine, drive))]);
    }

    public static DriveView GetView(StoreEngine engine, DriveHandle drive)
    {
        bool isThere = IsThere(drive);
        return new DriveView(isThere, isThere && drive.State == DriveState.Online, IsFull(engine, drive));
    }

    /// <param name="placement">The partitions.</param>
    /// <param name="drives">The state of each drive, by its number in the layout.</param>
    public static QuorumStatus Of(StorePlacement placement, DriveView[] drives)
    {
        StoreLayout layout = placement.Layout;
        int readQuorum = Math.Max(layout.ReadQuorum, layout.Standard.DataShards);
        bool[] isVoting = [.. drives.Select(drive => drive.Votes)];
        bool[] isFull = [.. drives.Select(drive => drive.IsFull)];
        bool[] hasRoom = [.. drives.Select(drive => drive is { Responds: true, IsFull: false })];
        bool[] isThereOrFull = [.. drives.Select(drive => drive.Responds || drive.IsFull)];
        bool[] isVotingOrFull = [.. drives.Select(drive => drive.Votes || drive.IsFull)];
        int unreadable = 0;
        int unwritable = 0;
        int withoutRoom = 0;
        int atRisk = 0;
        int fewest = layout.Width;
        foreach (Partition partition in placement.Partitions)
        {
            int voting = Count(partition, isVoting);
            int taking = Count(partition, hasRoom);
            bool isReadable = voting >= readQuorum;
            fewest = Math.Min(fewest, voting);
            unreadable += isReadable ? 0 : 1;
            if (isReadable && taking >= layout.WriteQuorum)
            {
                // A partition whose quorum is all of its drives is not reported as at risk: the store was created that
                // way.
                atRisk += (taking == layout.WriteQuorum && layout.WriteQuorum < layout.Width)
                    || (voting == readQuorum && readQuorum < layout.Width) ? 1 : 0;
            }
            else
            {
                unwritable++;
                withoutRoom += Count(partition, isThereOrFull) >= layout.WriteQuorum
                    && Count(partition, isVotingOrFull) >= readQuorum ? 1 : 0;
            }
        }

        int[] present = [.. Enumerable.Range(0, drives.Length).Where(index => layout.Drives[index].Duty != LayoutDuty.Left)];
        return new QuorumStatus(readQuorum, layout.WriteQuorum, placement.Partitions.Count, unreadable, unwritable)
        {
            WithoutRoom = withoutRoom,
            AtRisk = atRisk,
            ParityShards = layout.StandardParity,
            FewestDrives = fewest,
            Drives = present.Length,
            AbsentDrives = present.Count(index => !isThereOrFull[index]),
            FullDrives = present.Count(index => isFull[index]),
        };
    }

    private static int Count(Partition partition, bool[] isCounted)
    {
        int count = 0;
        foreach (Replica replica in partition.Drives)
        {
            count += replica.Members.All(member => isCounted[member.Drive.Index]) ? 1 : 0;
        }

        return count;
    }

    private static bool IsThere(DriveHandle drive) =>
        drive.State is DriveState.Online or DriveState.Recovering && drive.Timing is { IsDoubted: false, IsSilent: false };

    // This includes a drive that refuses all writes because it lacks even the space for deletes.
    private static bool IsFull(StoreEngine engine, DriveHandle drive) =>
        drive.Timing is { IsDoubted: false, IsSilent: false } && engine.Usages.Find(drive) is { IsFull: true };
}
