using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives;

namespace Cairn.Objects.Engine.Commit;

/// <summary>The rules that must hold before a value is sent to the drives, committed or acknowledged.</summary>
/// <remarks>
/// Purpose: a bug must fail its request instead of storing a wrong value. The checks allocate nothing. They concern
/// only what this coordinator has decided, so a value that an older release stored can always be settled and healed.
/// Failure: a broken rule throws UnreachableException.
/// See: docs/design/commit-proof.md.
/// </remarks>
internal static class CommitInvariants
{
    /// <summary>Checks a new value before any drive is asked to accept it.</summary>
    /// <param name="proposal">The value.</param>
    /// <param name="isPrepared">Whether a read quorum has promised the ballot.</param>
    public static void CheckNewValue(Proposal proposal, bool isPrepared)
    {
        Check.Invariant(
            !proposal.IsRemoved || (proposal.Body.IsEmpty && proposal.Data.Count == 0),
            "A tombstone has no body and no data.");
        Check.Invariant(
            proposal.Data.Count == 0 || proposal.DataShards > 0, "A value with data states how many shards it needs.");
        Check.Invariant(
            isPrepared || proposal.IsRemoved || proposal.Birth == proposal.Ballot,
            "An existing version changes only under promises.");
    }

    /// <summary>Checks the responses from which a proposal is derived.</summary>
    public static void CheckPromises(ReplicaViews views) =>
        Check.Invariant(views.IsPromised && views.HasQuorum, "A read quorum has promised the ballot.");

    /// <summary>Checks the positions that hold a value before it is committed or acknowledged.</summary>
    /// <remarks>Every write quorum is a majority, so this does not depend on the calculation of quorums.</remarks>
    public static void CheckHolders(Partition partition, Proposal proposal, PositionSet holders)
    {
        PositionSet established = partition.Quorums.Established;
        Check.Invariant(2 * (holders & established).Count > established.Count, "A majority holds a chosen value.");
        Check.Invariant(holders.Count >= proposal.DataShards, "A chosen value has enough shards to be read.");
    }

    /// <summary>Checks an outcome before the write is repeated or reported as failed.</summary>
    /// <remarks>Late accepts still reach the round, and may contradict what the search for the outcome found.</remarks>
    public static void CheckFate(AcceptRound round, ProposalFate fate) =>
        Check.Invariant(fate != ProposalFate.Dead || !round.IsChosen, "A proposal that has failed is not chosen.");
}
