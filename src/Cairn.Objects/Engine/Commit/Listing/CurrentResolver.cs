using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit.Listing;

/// <summary>
/// Determines the current version of the merge's current register from the rows that the drives listed.
/// </summary>
/// <remarks>This class is pure. If the rows are not enough to decide, the caller must read the register.</remarks>
internal sealed class CurrentResolver(IRecordPieces records)
{
    /// <summary>Returns false if the caller must read the register.</summary>
    /// <param name="merge">The merge, positioned at the register.</param>
    /// <param name="current">The current live version, or null if there is none.</param>
    public bool TryResolve(RegisterMerge merge, out RegisterValue? current)
    {
        RegisterEntry? winner = null;
        Ballot youngest = Ballot.Zero;
        foreach (DriveStream stream in merge.Holders)
        {
            foreach (RegisterEntry entry in stream.Current!.Entries)
            {
                if (winner is not null && entry.Slot != winner.Slot)
                {
                    return TryJudge(merge, out current);
                }

                if (winner is null
                    || entry.Ballot > winner.Ballot
                    || (entry.Ballot == winner.Ballot && entry.IsCommitted))
                {
                    winner = entry;
                }

                if (entry is { IsCommitted: true, IsRemoved: false } && entry.Birth > youngest)
                {
                    youngest = entry.Birth;
                }
            }
        }

        // The usual case is that all entries belong to one slot and the highest of them is chosen. Two exceptions need
        // a full judgment. A drive shows nothing older than its newest live version, so if that version was removed,
        // the drive may hide the version that is current now. And a live winner may predate a removal whose tombstone
        // was collected by the drives that lack the register.
        bool isLive = winner is { IsRemoved: false };
        if (winner is { IsCommitted: false }
            || (isLive && merge.Holders.Count < merge.Streams.Count && !merge.IsBacked(winner!.Slot, winner.Ballot))
            || youngest > (isLive ? winner!.Birth : Ballot.Zero)
            || (winner is not null && !isLive && !IsKnownToQuorum(merge, winner.Ballot)))
        {
            return TryJudge(merge, out current);
        }

        current = isLive ? RegisterValue.Of(winner!) : null;
        return true;
    }

    // A removal that other drives do not show yet may hide a version that was written before the removal.
    // RegisterJudgement decides that case.
    private static bool IsKnownToQuorum(RegisterMerge merge, Ballot removal)
    {
        Partition partition = merge.Partition;
        return partition.Quorums.CanRead(partition.Find(replica => replica.Members.All(member => merge.Holders.Any(stream =>
            stream.Drive == member.Drive && HighestOf(stream.Current!.Entries) >= removal))));
    }

    private static Ballot HighestOf(IReadOnlyList<RegisterEntry> entries)
    {
        Ballot highest = Ballot.Zero;
        foreach (RegisterEntry entry in entries)
        {
            highest = entry.Ballot > highest ? entry.Ballot : highest;
        }

        return highest;
    }

    private bool TryJudge(RegisterMerge merge, out RegisterValue? current)
    {
        RegisterKey key = merge.Key;
        Partition partition = merge.Partition;
        ReplicaViews views = new(key, null, partition, records);
        for (int position = 0; position < partition.Width; position++)
        {
            RegisterView?[] heard = [.. partition.Drives[position].Members.Select(member => ViewOf(merge, member.Drive))];
            if (heard is [{ } only])
            {
                views.Add(position, only);
            }
            else if (heard is [{ } leaving, { } arriving])
            {
                views.Add(position, JointView.Of(leaving, arriving, null));
            }
        }

        RegisterJudgement judgement = RegisterJudgement.Of(views, null);
        current = judgement.Current is { } group ? RegisterValue.Of(group.Entry) : null;
        return judgement.IsCertain;
    }

    // Returns null if the drive takes no part in the listing.
    private static RegisterView? ViewOf(RegisterMerge merge, DriveHandle drive)
    {
        if (merge.FindStream(drive) is not { } stream)
        {
            return null;
        }

        IReadOnlyList<RegisterEntry> entries = merge.Holds(stream) ? stream.Current!.Entries : [];
        return new RegisterView(IsVoting: true, HighestOf(entries), entries) { Floor = merge.FloorOf(stream) };
    }
}
