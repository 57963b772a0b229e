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
        ErasureCode established = layout.CodeChange?.OldStandard ?? layout.Standard;
        QuorumRule rule = layout.QuorumRules[^1];
        int dataShards = layout.FindWriteCode(StorageClasses.Standard)!.Value.DataShards;
        int leastHolders = layout.LeastHolders;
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
            PositionSet voting = Find(partition, isVoting);
            PositionSet taking = Find(partition, hasRoom);
            int spareReaders = CountSpareReaders(partition, voting);
            int spareWriters = CountSpareWriters(partition, taking);
            fewest = Math.Min(fewest, voting.Count);
            unreadable += spareReaders >= 0 ? 0 : 1;
            if (spareReaders >= 0 && spareWriters >= 0)
            {
                // A partition whose quorum is all of its drives is not reported as at risk: the store was created that
                // way.
                atRisk += (spareWriters == 0 && CountSpareWriters(partition, partition.All) > 0)
                    || (spareReaders == 0 && CountSpareReaders(partition, partition.All) > 0) ? 1 : 0;
            }
            else
            {
                unwritable++;
                withoutRoom += CountSpareWriters(partition, Find(partition, isThereOrFull)) >= 0
                    && CountSpareReaders(partition, Find(partition, isVotingOrFull)) >= 0 ? 1 : 0;
            }
        }

        int readQuorum = Math.Max(rule.Read, dataShards);
        int[] present = [.. Enumerable.Range(0, drives.Length).Where(index => layout.Drives[index].Duty != LayoutDuty.Left)];
        return new QuorumStatus(readQuorum, Math.Max(rule.Write, leastHolders), placement.Partitions.Count, unreadable, unwritable)
        {
            WithoutRoom = withoutRoom,
            AtRisk = atRisk,
            ParityShards = Math.Min(established.ParityShards, layout.StandardParity),
            FewestDrives = fewest,
            Drives = present.Length,
            AbsentDrives = present.Count(index => !isThereOrFull[index]),
            FullDrives = present.Count(index => isFull[index]),
        };

        // Data of both codes must be readable while the code is changing.
        int CountSpareReaders(Partition partition, PositionSet voting) => Math.Min(
            -partition.Quorums.CountMissingToRead(voting),
            Math.Min(voting.Count - dataShards, (voting & partition.Quorums.Established).Count - established.DataShards));

        int CountSpareWriters(Partition partition, PositionSet taking) =>
            Math.Min(-partition.Quorums.CountMissingToWrite(taking), taking.Count - leastHolders);
    }

    private static PositionSet Find(Partition partition, bool[] isCounted) =>
        partition.Find(replica => replica.Members.All(member => isCounted[member.Drive.Index]));

    private static bool IsThere(DriveHandle drive) =>
        drive.State is DriveState.Online or DriveState.Recovering && drive.Timing is { IsDoubted: false, IsSilent: false };

    // This includes a drive that refuses all writes because it lacks even the space for deletes.
    private static bool IsFull(StoreEngine engine, DriveHandle drive) =>
        drive.Timing is { IsDoubted: false, IsSilent: false } && engine.Usages.Find(drive) is { IsFull: true };
}
