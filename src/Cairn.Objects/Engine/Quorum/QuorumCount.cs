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
        MarginNeed[] reads = MarginNeeds.ToRead(layout, StorageClasses.Standard);
        MarginNeed[] writes = MarginNeeds.ToWrite(layout, StorageClasses.Standard);
        PositionSet inUse = PositionSet.First(reads.Max(need => need.Among));

        // A partition whose quorum is all of its drives is not reported as at risk: the store was created that way.
        bool hasSpareReaders = CountSpare(inUse, reads) > 0;
        bool hasSpareWriters = CountSpare(inUse, writes) > 0;
        bool[] isVoting = [.. drives.Select(drive => drive.Votes)];
        bool[] isFull = [.. drives.Select(drive => drive.IsFull)];
        bool[] hasRoom = [.. drives.Select(drive => drive is { Responds: true, IsFull: false })];
        bool[] isThereOrFull = [.. drives.Select(drive => drive.Responds || drive.IsFull)];
        bool[] isVotingOrFull = [.. drives.Select(drive => drive.Votes || drive.IsFull)];

        // A drive that has no space even for deletes does not respond to writes, but it still serves reads.
        bool[] isRead = [.. drives.Select(drive => drive.Votes || drive is { Responds: false, IsFull: true })];
        int unreadable = 0;
        int unwritable = 0;
        int withoutRoom = 0;
        int atRisk = 0;
        int fewest = layout.Width;
        int readTolerance = layout.Width;
        int writeTolerance = layout.Width;
        foreach (Partition partition in placement.Partitions)
        {
            PositionSet voting = partition.FindMarked(isVoting);
            int spareReaders = CountSpare(voting, reads);
            int spareWriters = CountSpare(partition.FindMarked(hasRoom), writes);
            fewest = Math.Min(fewest, (voting & inUse).Count);
            readTolerance = Math.Min(readTolerance, spareReaders);
            writeTolerance = Math.Min(writeTolerance, CountSpare(voting, writes));
            unreadable += spareReaders >= 0 || CountSpare(partition.FindMarked(isRead), reads) >= 0 ? 0 : 1;
            if (spareReaders >= 0 && spareWriters >= 0)
            {
                atRisk += (spareWriters == 0 && hasSpareWriters) || (spareReaders == 0 && hasSpareReaders) ? 1 : 0;
            }
            else
            {
                unwritable++;
                withoutRoom += CountSpare(partition.FindMarked(isThereOrFull), writes) >= 0
                    && CountSpare(partition.FindMarked(isVotingOrFull), reads) >= 0 ? 1 : 0;
            }
        }

        int[] present = [.. Enumerable.Range(0, drives.Length).Where(index => layout.Drives[index].Duty != LayoutDuty.Left)];
        int readQuorum = reads.Max(need => need.Count);
        int writeQuorum = writes.Max(need => need.Count);
        return new QuorumStatus(readQuorum, writeQuorum, placement.Partitions.Count, unreadable, unwritable)
        {
            WithoutRoom = withoutRoom,
            AtRisk = atRisk,
            ParityShards = MarginNeeds.GetWeakestCode(layout, StorageClasses.Standard).ParityShards,
            FewestDrives = fewest,
            ReadTolerance = readTolerance,
            WriteTolerance = writeTolerance,
            Drives = present.Length,
            AbsentDrives = present.Count(index => !isThereOrFull[index]),
            FullDrives = present.Count(index => isFull[index]),
        };
    }

    /// <summary>
    /// Returns how many of the positions can fail while all needs are met. It is negative if one is unmet.
    /// </summary>
    public static int CountSpare(PositionSet positions, MarginNeed[] needs)
    {
        int spare = int.MaxValue;
        foreach (MarginNeed need in needs)
        {
            spare = Math.Min(spare, (positions & PositionSet.First(need.Among)).Count - need.Count);
        }

        return spare;
    }

    private static bool IsThere(DriveHandle drive) =>
        drive.State is DriveState.Online or DriveState.Recovering && drive.Timing is { IsDoubted: false, IsSilent: false };

    // This includes a drive that refuses all writes because it lacks even the space for deletes.
    private static bool IsFull(StoreEngine engine, DriveHandle drive) =>
        drive.Timing is { IsDoubted: false, IsSilent: false } && engine.Usages.Find(drive) is { IsFull: true };
}
