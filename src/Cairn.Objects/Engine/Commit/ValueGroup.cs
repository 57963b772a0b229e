using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>One value of a slot, and the drives that reported it under any ballot.</summary>
/// <remarks>
/// Entries are added from the highest ballot down. A value that was accepted again under a higher ballot is still the
/// same value. Drives that hold it under the lower ballot therefore count as its holders. Otherwise a chosen value
/// could appear to be on too few drives.
/// </remarks>
internal sealed class ValueGroup(RegisterEntry entry)
{
    /// <summary>The value under its highest ballot.</summary>
    public RegisterEntry Entry { get; } = entry;

    public Ballot Ballot => Entry.Ballot;

    /// <summary>The lowest ballot under which a drive holds the value.</summary>
    public Ballot LowestBallot { get; private set; } = entry.Ballot;

    /// <summary>
    /// The committed entry of the value with the highest ballot, or null if no drive has committed the value.
    /// </summary>
    public RegisterEntry? Committed { get; private set; }

    public bool IsCommitted => Committed is not null;

    /// <summary>Voting drives that hold the value.</summary>
    public PositionSet Voters { get; private set; }

    /// <summary>Voting drives that hold the value under Entry's ballot.</summary>
    public PositionSet VotersAtBallot { get; private set; }

    /// <summary>All drives that hold the value.</summary>
    public PositionSet Holders { get; private set; }

    public bool IsSameValue(RegisterEntry other) =>
        Entry.Birth == other.Birth
        && Entry.IsRemoved == other.IsRemoved
        && (Entry.Ballot == other.Ballot
            || (Entry.Body.Span.SequenceEqual(other.Body.Span) && Entry.Data.SequenceEqual(other.Data)));

    public void Add(HeldEntry held)
    {
        LowestBallot = held.Entry.Ballot;
        Holders = Holders.With(held.Position);
        Committed ??= held.Entry.IsCommitted ? held.Entry : null;
        if (held.IsVoting)
        {
            bool isVote = held.Entry.Ballot == Entry.Ballot && !held.IsHalf;
            Voters = Voters.With(held.Position);
            VotersAtBallot = isVote ? VotersAtBallot.With(held.Position) : VotersAtBallot;
        }
    }
}
