using Cairn.Drives;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>The ordered drives that hold a share of the keys. A drive's position is the index of its shards.</summary>
/// <remarks>
/// An instance describes the partition in one layout. An operation gets the partition once and makes all its calls
/// through it, so they all carry the same epoch. A promise that it obtained under one layout is thus never used under a
/// later one.
/// </remarks>
internal sealed class Partition
{
    private Partition? _asLeaving;

    /// <param name="index">The number of the partition.</param>
    /// <param name="layout">The layout that assigns drives to the partition.</param>
    /// <param name="drives">The layout's drives by number.</param>
    /// <param name="quorums">The layout's quorums.</param>
    public Partition(int index, StoreLayout layout, IReadOnlyList<DriveHandle> drives, Quorums quorums)
    {
        Index = index;
        Epoch = layout.CallEpoch;
        Layout = layout;
        Quorums = quorums;
        ReadOnlySpan<ushort> chosen = layout.DrivesOf(index);
        Drives = new Replica[chosen.Length];
        for (int position = 0; position < chosen.Length; position++)
        {
            DriveReplica drive = new(drives[chosen[position]], Epoch, position);
            Drives[position] = layout.JointAt(index, position) is { } joint
                ? new JointReplica(drive, new DriveReplica(drives[joint.Arriving], Epoch, position))
                : drive;
        }
    }

    private Partition(Partition original, Replica[] drives)
    {
        Index = original.Index;
        Epoch = original.Epoch;
        HasFormerDrive = original.HasFormerDrive;
        Layout = original.Layout;
        Quorums = original.Quorums;
        Drives = drives;
    }

    public int Index { get; }

    /// <summary>The epoch that calls to the partition's drives carry.</summary>
    public long Epoch { get; }

    public Replica[] Drives { get; }

    /// <summary>A node with an older layout may still ask a drive that no longer holds the partition.</summary>
    public bool HasFormerDrive { get; init; }

    /// <summary>The number of positions (n).</summary>
    public int Width => Drives.Length;

    public StoreLayout Layout { get; }

    public Quorums Quorums { get; }

    public PositionSet All => PositionSet.First(Width);

    /// <summary>A change of the code has added positions, and is not complete.</summary>
    public bool IsWidening => Quorums.Established != All;

    /// <summary>
    /// The partition with only the leaving drive in each joint position. Reads from it show what was chosen before the
    /// move and while the position is joint. It must not be used to choose values.
    /// </summary>
    public Partition AsLeaving => _asLeaving ??= new Partition(this, [.. Drives.Select(replica => replica.Members[0])]);

    /// <summary>Returns the time that an empty call to the farthest drive takes.</summary>
    public TimeSpan GetRoundTrip() => Drives.Max(static drive => drive.RoundTrip);

    /// <summary>Returns whether one of the first positions is on another node.</summary>
    public bool HasRemoteDrive(int positions) => !(Find(static drive => drive.Distance > 0) & PositionSet.First(positions)).IsEmpty;

    /// <summary>Returns the partition with other drives at its positions. It must be used only to read shards.</summary>
    public Partition WithSources(Replica[] drives) => new(this, drives);

    /// <summary>Whether the partition has moved off the drive, which has yet to drop its copy.</summary>
    public bool HasLeftoverOn(DriveHandle drive) => Layout.Progress.Leftovers.Contains(new Leftover(drive.Index, Index, 0));

    /// <summary>Returns the position of a drive, or -1 if the drive does not hold the partition.</summary>
    public int PositionOf(DriveHandle drive) => Array.FindIndex(Drives, replica => MemberOf(replica, drive) is not null);

    /// <summary>Returns the replica for a single drive of a position, even if the position is joint.</summary>
    public DriveReplica MemberAt(int position, DriveHandle drive) => MemberOf(Drives[position], drive)
        ?? throw new ArgumentException($"Drive {drive.Id} is not at position {position} of partition {Index}.", nameof(drive));

    /// <summary>Whether the drive is taking over the position and still shares it with the leaving drive.</summary>
    public bool IsArriving(int position, DriveHandle drive) =>
        Drives[position].IsJoint && Drives[position].Members[1].Drive == drive;

    /// <summary>
    /// The drives to ask first: those that are not offline, without the quarantined ones unless too few would remain.
    /// </summary>
    public PositionSet Reachable() => Preferred(ReachableAtAll());

    /// <summary>
    /// The drives that are not offline, including quarantined ones, for use when another drive fails.
    /// </summary>
    public PositionSet ReachableAtAll() => Find(static drive => drive.State != DriveState.Offline);

    /// <summary>The drives to which a new value is sent first.</summary>
    public PositionSet Writable() => Preferred(WritableAtAll());

    /// <summary>The drives that accept writes, including quarantined ones, for use when another drive fails.</summary>
    public PositionSet WritableAtAll() => Find(static drive => drive.State is DriveState.Online or DriveState.Recovering);

    /// <summary>
    /// Selects up to the given number of positions, nearest first. At equal distance, positions with data shards come
    /// first.
    /// </summary>
    public PositionSet NearestOf(PositionSet among, int count)
    {
        PositionSet chosen = default;
        while (chosen.Count < count && chosen != among)
        {
            int nearest = -1;
            foreach (int position in among - chosen)
            {
                nearest = nearest < 0 || Drives[position].Distance < Drives[nearest].Distance ? position : nearest;
            }

            chosen = chosen.With(nearest);
        }

        return chosen;
    }

    /// <summary>Returns the positions that are to hold a value whose pieces have these codes.</summary>
    /// <remarks>
    /// Positions that no quorum counts yet do without data of the old code, which is about to be re-encoded. A value
    /// that also has a piece of the new code needs them, because that piece is not safe on the old positions alone.
    /// </remarks>
    public PositionSet HoldersOf(IEnumerable<ErasureCode> codes) =>
        Quorums.Counted != All && codes.Max(code => (int?)code.Total) < Width ? Quorums.Counted : All;

    /// <summary>
    /// Returns how many positions must accept a value with these codes, in addition to forming a write quorum.
    /// </summary>
    /// <remarks>
    /// An old quorum and k shards are not enough for data of a wider code, because the loss of one drive could then
    /// destroy it. Such data needs as many holders as the write quorum of its own code, in every stage.
    /// </remarks>
    public int CountHoldersFor(IEnumerable<ErasureCode> codes)
    {
        int holders = 0;
        foreach (ErasureCode code in codes)
        {
            holders = Math.Max(holders, code.DataShards);
            if (IsWidening && code.Total == Width)
            {
                holders = Math.Max(holders, Layout.WriteQuorum);
            }
        }

        return holders;
    }

    private static DriveReplica? MemberOf(Replica replica, DriveHandle drive)
    {
        foreach (DriveReplica member in replica.Members)
        {
            if (member.Drive == drive)
            {
                return member;
            }
        }

        return null;
    }

    /// <summary>Omits the quarantined drives, unless too few would remain.</summary>
    public PositionSet Preferred(PositionSet usable)
    {
        PositionSet preferred = usable;
        foreach (int position in usable)
        {
            preferred = Drives[position].IsAside ? preferred.Without(position) : preferred;
        }

        return preferred == usable || Quorums.CanWrite(Acceptors(preferred)) ? preferred : usable;
    }

    /// <summary>Leaves out the drives whose accepts do not count toward a quorum yet, because they are being rebuilt.</summary>
    public PositionSet Acceptors(PositionSet among)
    {
        PositionSet acceptors = among;
        foreach (int position in among)
        {
            acceptors = Drives[position].IsAcceptor ? acceptors : acceptors.Without(position);
        }

        return acceptors;
    }

    /// <summary>Returns the positions all of whose drives are marked, by their numbers in the layout.</summary>
    public PositionSet FindMarked(ReadOnlySpan<bool> isMarked)
    {
        PositionSet marked = default;
        for (int position = 0; position < Drives.Length; position++)
        {
            Replica replica = Drives[position];
            bool areMarked = replica is DriveReplica only
                ? isMarked[only.Drive.Index]
                : isMarked[replica.Members[0].Drive.Index] && isMarked[replica.Members[1].Drive.Index];
            marked = areMarked ? marked.With(position) : marked;
        }

        return marked;
    }

    /// <summary>Returns the positions that meet a condition.</summary>
    public PositionSet Find(Func<Replica, bool> isUsable)
    {
        PositionSet usable = default;
        for (int position = 0; position < Drives.Length; position++)
        {
            usable = isUsable(Drives[position]) ? usable.With(position) : usable;
        }

        return usable;
    }
}
