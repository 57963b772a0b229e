using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>Determines the outcome of a proposal that missed its quorum, and forces an outcome where it can.</summary>
/// <remarks>
/// Purpose: such a proposal may have been chosen anyway, or may still be. Repeating it under a higher ballot could make
/// one write take effect twice, before and after another write. Reporting a failure could be false.
/// Steps:
/// (1) Prepare with a higher ballot. If the proposal changes an existing version, first settle the open versions that
/// are younger.
/// (2) If the proposal is the winning value, have the drives accept it again. The outcome is Chosen. This requires that
/// no younger version exists that may have been acknowledged before this write began. The outcome is
/// also Chosen if the winning value is a later change of the version that the proposal created.
/// (3) If the proposal was certainly not chosen, have the drives choose the winning value under the new ballot, or a
/// tombstone if there is no winning value. No coordinator can then settle the proposal, so the outcome is Dead. A
/// tombstone is also written if the proposal is the winning value, but a younger version exists and the proposal has
/// not been chosen yet. Such a proposal was born too early, because of a slow clock or a delay between drawing its ID
/// and proposing it.
/// (4) Otherwise the outcome is Unknown.
/// </remarks>
internal sealed class FateFinder(StoreEngine engine, RegisterSettler settler)
{
    public async ValueTask<ProposalFate> FindAsync(AcceptRound attempt, CancellationToken cancellationToken)
    {
        if (attempt.IsChosen || (attempt.HasQuorum && await TryConfirmAsync(attempt, cancellationToken)))
        {
            return ProposalFate.Chosen;
        }

        if (attempt.IsWithoutTrace)
        {
            return ProposalFate.Dead;
        }

        // The last refusals may arrive during the search.
        ProposalFate fate = await SearchAsync(attempt, cancellationToken);
        return fate == ProposalFate.Unknown && attempt.IsWithoutTrace ? ProposalFate.Dead : fate;
    }

    private async ValueTask<ProposalFate> SearchAsync(AcceptRound attempt, CancellationToken cancellationToken)
    {
        Partition partition = attempt.Partition;
        Proposal proposal = attempt.Proposal;
        Ballot above = attempt.Highest;

        // A refusal proves nothing about higher ballots: the drive may have taken the value from another coordinator,
        // and forgotten its removal, before the proposal arrived. Only this search establishes such bounds.
        var since = new Ballot[partition.Width];

        for (int turn = 0; turn < engine.Options.MaxAttempts; turn++)
        {
            await settler.PauseAsync(turn, cancellationToken);
            if (!await engine.FollowAsync(above, cancellationToken))
            {
                return ProposalFate.Unknown;
            }

            // (1)
            PrepareRound round = new(partition, proposal.Key, engine.Clock.Next(), proposal.Slot, engine)
            {
                HasData = true,
            };
            round.Start();
            await round.WaitAsync(cancellationToken);
            ReplicaViews views = round.ToViews();
            above = round.Highest;
            if (engine.Environment.Time.GetElapsedTime(attempt.Began) > engine.Options.OperationDeadline)
            {
                // By now, a drive that accepted the proposal may have a voting replacement that never saw it.
                return ProposalFate.Unknown;
            }

            if (!views.HasQuorum)
            {
                if (round.Highest > round.Ballot)
                {
                    continue;
                }

                return ProposalFate.Unknown;
            }

            PositionSet without = WithoutIn(views, proposal, since);
            (ProposalFate fate, above) = await DecideAsync(attempt, views, without, round.Ballot, cancellationToken);

            // A drive that had promised a higher ballot did not report its entries, which may decide the outcome.
            above = round.Highest > above ? round.Highest : above;
            if (fate != ProposalFate.Unknown || above < round.Ballot)
            {
                return fate;
            }

            foreach (int position in without)
            {
                // Other coordinators never use this ballot, so any value that they send later is above it.
                since[position] = round.Ballot.Next;
            }
        }

        return ProposalFate.Unknown;
    }

    // Below its grace ballot, every coordinator respects a value that a write quorum has accepted. Whatever is certain
    // under such a ballot is therefore the proposal or one of its successors.
    private async ValueTask<bool> TryConfirmAsync(AcceptRound attempt, CancellationToken cancellationToken)
    {
        Proposal proposal = attempt.Proposal;
        Ballot grace = SpareShards.GetGraceBallot(proposal.Ballot);
        if (!await engine.FollowAsync(attempt.Highest, cancellationToken) || engine.Clock.Next() >= grace)
        {
            return false;
        }

        PreparedRegister prepared = await settler.PrepareAsync(proposal.Key, proposal.Slot, cancellationToken);
        if (prepared.Error != ObjectError.None || prepared.Ballot >= grace)
        {
            return false;
        }

        if (prepared.Judgement.Asked?.Entry.Birth != proposal.Birth)
        {
            engine.Commits.NoteSuperseded(attempt.Partition, proposal);
        }

        return true;
    }

    /// <returns>
    /// The outcome and a ballot. If the outcome is Unknown and that ballot is not below the round's, the caller must
    /// retry above it.
    /// </returns>
    private async ValueTask<(ProposalFate Fate, Ballot Outbid)> DecideAsync(
        AcceptRound attempt, ReplicaViews views, PositionSet without, Ballot ballot, CancellationToken cancellationToken)
    {
        Proposal proposal = attempt.Proposal;
        if (!proposal.IsNewVersion && views.OpenAbove(proposal.Slot) is { } open)
        {
            return (
                ProposalFate.Unknown,
                await settler.ClearAsync(proposal.Key, open, cancellationToken) ? ballot : default);
        }

        SlotVerdict verdict = views.Judge(proposal.Slot);
        if (FindOutbid(attempt, views) is { } outbid && outbid.Ballot != verdict.Winner?.Ballot)
        {
            verdict = new SlotVerdict(SlotCertainty.MaybeChosen, outbid, HasLeftovers: false);
        }

        ValueGroup? winner = verdict.Winner;
        if (winner is not null && proposal.IsHeldAs(winner.Entry))
        {
            return await CompleteAsync(attempt, views, without, verdict, ballot, cancellationToken);
        }

        if (winner is not null && IsAmendmentOf(proposal, winner.Entry) && views.HighestBirth() <= proposal.Birth)
        {
            return (ProposalFate.Chosen, default);
        }

        if (winner is not null && IsResultOf(proposal, winner) && views.HighestBirth() <= proposal.Birth)
        {
            if (verdict.Chosen?.Ballot > proposal.Ballot)
            {
                return (ProposalFate.Chosen, default);
            }

            AcceptRound again = await settler.WriteBackAsync(views, winner, ballot, cancellationToken);
            return (again.IsChosen ? ProposalFate.Chosen : ProposalFate.Unknown, again.Highest);
        }

        // If the slot has no winner and a drive still shows the proposal, the proposal cannot have been chosen under a
        // higher ballot and then removed: that drive would have dropped it. If there is a winner, it records the
        // ballots under which no other value was chosen. That says nothing about the same value under another ballot.
        bool isExcluded = winner is null ? views.Excludes(proposal) : RulesOut(winner.Entry, proposal);
        if (!isExcluded && MayHaveChosen(attempt, views.Partition.All - without))
        {
            return (ProposalFate.Unknown, default);
        }

        return verdict.Chosen?.Ballot > proposal.Ballot
            ? (ProposalFate.Dead, default)
            : await SupersedeAsync(proposal, views, winner, ballot, cancellationToken);
    }

    // The proposal is the winning value.
    private async ValueTask<(ProposalFate Fate, Ballot Outbid)> CompleteAsync(
        AcceptRound attempt,
        ReplicaViews views,
        PositionSet without,
        SlotVerdict verdict,
        Ballot ballot,
        CancellationToken cancellationToken)
    {
        Proposal proposal = attempt.Proposal;
        ValueGroup winner = verdict.Winner!;
        if (verdict.Chosen?.Ballot == proposal.Ballot)
        {
            return (ProposalFate.Chosen, default);
        }

        // A younger version may have been acknowledged before this write began. The drives that hold it refused
        // this proposal. Settling the proposal now would acknowledge a write that no read ever sees as current.
        if (proposal.IsNewVersion && views.HighestBirth() > proposal.Birth)
        {
            return IsChosenByNobody(attempt, without, winner)
                ? await ForceAsync(views.Partition, proposal.AsRemoval(ballot), ProposalFate.Dead, cancellationToken)
                : (ProposalFate.Unknown, default);
        }

        // (2) The coordinator still has the data, so it does not matter how few shards the drives hold.
        return verdict.Certainty == SlotCertainty.Certain
            ? (ProposalFate.Chosen, default)
            : await ForceAsync(
                views.Partition,
                proposal with
                {
                    Ballot = ballot,
                    ExcludesYounger = views.HasNothingYounger(proposal.Birth),
                    SpareShards = views.CountSpareShards(winner),
                },
                ProposalFate.Chosen,
                cancellationToken);
    }

    // A proposal that merely lost to a promise is completed, although it was not chosen. Clearing it away would make
    // its holders drop their shard files, and too few might be left for another attempt.
    private static ValueGroup? FindOutbid(AcceptRound attempt, ReplicaViews views)
    {
        Proposal proposal = attempt.Proposal;
        bool isMerelyOutbid = attempt is { IsFull: false, IsFenced: false, IsBucketClosed: false }
            && attempt.Highest > proposal.Ballot;
        if (!isMerelyOutbid || proposal is not { IsNewVersion: true, Data.Count: > 0, InlineShards: null })
        {
            return null;
        }

        bool isUnchallenged = views.HighestBirth() <= proposal.Birth && !views.Excludes(proposal);
        return isUnchallenged && views.GroupsOf(proposal.Slot) is [var top, ..] && proposal.IsHeldAs(top.Entry)
            ? top
            : null;
    }

    // Another coordinator has settled the proposal, and may have re-encoded it. It may instead have made an equal
    // change of the version, such as the same tags. The two changes then take effect together.
    private bool IsResultOf(Proposal proposal, ValueGroup winner) =>
        proposal is { IsRemoved: false, IsRepeatable: true }
        && winner.Ballot > proposal.Ballot
        && IsSameInAnyCode(proposal, winner.Entry);

    private bool IsSameInAnyCode(Proposal proposal, RegisterEntry entry) => proposal.IsSameValue(entry)
        || engine.Records.DifferOnlyInPieces(proposal.Key, proposal.RequestFor(0).Entry, entry);

    // Only this proposal can have created a version with its birth. Another value with that birth, such as
    // one with re-encoded pieces, was derived from the proposal by a coordinator that knew it to be chosen.
    private static bool IsAmendmentOf(Proposal proposal, RegisterEntry entry) =>
        !proposal.IsRemoved
        && !entry.IsRemoved
        && entry.Birth == proposal.Birth
        && (proposal.Birth == proposal.Ballot || proposal is { IsNewVersion: true, Data.Count: > 0 });

    /// <summary>
    /// Whether the winning value proves that the proposal was not chosen. See argument 7 of the proof.
    /// </summary>
    private bool RulesOut(RegisterEntry winner, Proposal proposal)
    {
        if (IsSameInAnyCode(proposal, winner))
        {
            return false;
        }

        // Healing and partition moves propose an older value again, under a ballot above that of a write in flight. The
        // birth of a removal of the null version is its first ballot, and nothing else was chosen between that ballot
        // and its current one.
        bool spansProposal = winner.Birth < proposal.Ballot && proposal.Ballot < winner.Ballot;
        if (spansProposal && winner is { IsRemoved: true, Slot.IsNull: true })
        {
            return true;
        }

        // A removal that was chosen and then collected may have a ballot equal to AloneSince.
        return proposal.IsRemoved
            ? spansProposal && !winner.IsRemoved && winner.AloneSince < proposal.Ballot
            : winner.Passes(proposal.Ballot);
    }

    // (3)
    private async ValueTask<(ProposalFate Fate, Ballot Outbid)> SupersedeAsync(
        Proposal proposal, ReplicaViews views, ValueGroup? winner, Ballot ballot, CancellationToken cancellationToken)
    {
        if (winner is null)
        {
            return await ForceAsync(
                views.Partition,
                proposal.AsRemoval(ballot, views.NothingChosenSince(proposal.Slot)),
                ProposalFate.Dead,
                cancellationToken);
        }

        // The winner is the same removal under a higher ballot. It wins because drives may have collected it. It may be
        // this proposal or another writer's, so the outcome is unknown.
        if (proposal.IsRemoved && winner.Ballot > proposal.Ballot && proposal.IsSameValue(winner.Entry))
        {
            return (ProposalFate.Unknown, default);
        }

        AcceptRound again = await settler.WriteBackAsync(views, winner, ballot, cancellationToken);
        return (again.IsChosen ? ProposalFate.Dead : ProposalFate.Unknown, again.Highest);
    }

    private async ValueTask<(ProposalFate Fate, Ballot Outbid)> ForceAsync(
        Partition partition, Proposal proposal, ProposalFate fate, CancellationToken cancellationToken)
    {
        AcceptRound round = await settler.ProposeAsync(partition, proposal, cancellationToken);
        return (round.IsChosen ? fate : ProposalFate.Unknown, round.Highest);
    }

    // The proposal was not chosen under its own ballot if too few drives can have accepted it. The attempt knows which
    // drives refused it, whereas the views may come from fewer drives. If the proposal had been chosen under another
    // ballot, a drive of the read quorum would show it under that ballot. From now on, the promises prevent that for
    // any ballot below ours. The null version is excluded, because its slot has older values that would have to win
    // instead.
    private static bool IsChosenByNobody(AcceptRound attempt, PositionSet without, ValueGroup winner) =>
        !attempt.Proposal.Slot.IsNull
        && winner.Ballot == attempt.Proposal.Ballot
        && !MayHaveChosen(attempt, attempt.Partition.All - attempt.Without - without);

    private static bool MayHaveChosen(AcceptRound attempt, PositionSet holders) =>
        attempt.Partition.Quorums.MayHaveChosen(holders, attempt.RequiredHolders);

    // The responses to the attempt apply only to the attempt's own ballot. Another coordinator may have found the value
    // on a single drive and settled it under a higher ballot, even on drives that had refused it. Later writes may have
    // superseded or removed it since. Only what the drives show now, under our promise, can rule that out.
    private static PositionSet WithoutIn(ReplicaViews views, Proposal proposal, Ballot[] since)
    {
        PositionSet without = default;
        foreach (int position in views.Voting)
        {
            without = views.IsSurelyWithout(position, proposal, since[position]) ? without.With(position) : without;
        }

        return without;
    }
}
