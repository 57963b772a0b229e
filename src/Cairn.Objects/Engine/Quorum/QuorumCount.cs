using Cairn.Drives;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Counts, for every partition, the drives that reads and writes could have now.</summary>
/// <remarks>
/// A drive whose node is doubted does not count: it is asked, and does not answer. What is merely slow counts. A full drive
/// counts for reads only, and for writes in telling whether room is all that they lack.
/// </remarks>
internal static class QuorumCount
{
    /// <param name="engine">The store.</param>
    /// <param name="withoutOwn">As if this node's drives were gone.</param>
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
    /// <param name="drives">By the number of a drive in the layout.</param>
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
                // Where even all drives bear no failure, that is how the store was made.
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

    // Also one that takes no writes at all because not even the room for deletes is left.
    private static bool IsFull(StoreEngine engine, DriveHandle drive) =>
        drive.Timing is { IsDoubted: false, IsSilent: false } && engine.Usages.Find(drive) is { IsFull: true };
}
