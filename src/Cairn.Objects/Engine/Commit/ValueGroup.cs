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

    /// <summary>Those of VotersAtBallot whose entry demands no spare shards.</summary>
    public PositionSet WaivingVoters { get; private set; }

    /// <summary>The drives that hold the value under Entry's ballot, whether or not they vote.</summary>
    public PositionSet HoldersAtBallot { get; private set; }

    /// <summary>The most spare shards that an entry of the value demands.</summary>
    public int SpareShards { get; private set; }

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
        SpareShards = Math.Max(SpareShards, held.Entry.SpareShards);
        Voters = held.IsVoting ? Voters.With(held.Position) : Voters;
        if (held.Entry.Ballot != Entry.Ballot || held.IsHalf)
        {
            return;
        }

        HoldersAtBallot = HoldersAtBallot.With(held.Position);
        if (held.IsVoting)
        {
            VotersAtBallot = VotersAtBallot.With(held.Position);
            WaivingVoters = held.Entry.SpareShards == 0 ? WaivingVoters.With(held.Position) : WaivingVoters;
        }
    }
}
