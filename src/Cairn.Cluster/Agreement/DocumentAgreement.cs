using Cairn.Primitives;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Agreement;

/// <summary>Maintains one document that a majority of the nodes agrees on, and changes it by compare-and-set.</summary>
/// <remarks>
/// Purpose: all nodes must agree on which drives form the store before there is a store that could record it.
/// A change has three steps.
/// (1) A majority promises to accept no lower ballot, and each of its nodes reports what it last accepted.
/// (2) The proposer takes the reported document with the highest ballot. It applies the change only if the change was
/// based on that document.
/// (3) A majority accepts the result.
/// Invariants: any two majorities overlap, so an agreed document always appears in the responses of step (1) and is
/// carried forward. A document that changes the voters needs a majority of both the old and the new voters. A node that
/// knows only the old voters therefore learns the document from them, and continues with the new voters.
/// Failure: without a majority, nothing can be agreed. An attempt leaves the document unchanged or changes it once.
/// See: Rystsov, "CASPaxos: Replicated State Machines without logs", 2018.
/// </remarks>
/// <param name="peers">All nodes.</param>
/// <param name="clock">
/// Issues the ballots. Use it for this agreement only, because a node that lost its promises advances it far into the
/// future.
/// </param>
/// <param name="time">Measures the waits between attempts.</param>
/// <param name="entropy">Randomizes the backoff between rounds.</param>
/// <param name="deployment">
/// The deployment that this node's drives belong to, if known. Nodes of other deployments do not vote on its requests.
/// </param>
public sealed class DocumentAgreement(
    IAgreementPeers peers, HybridClock clock, TimeProvider time, IEntropy entropy, DeploymentId deployment = default)
{
    private const int MaxRounds = 16;

    // A round takes two votes, and each may wait for another proposer's.
    private const int VotesPerRound = 4;

    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan LookPause = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private readonly VoteTime _votes = new(time);
    private int _refusals;
    private DeploymentId _deployment = deployment;
    private volatile Electorate _electorate = peers.ElectorateOf(AgreedDocument.None);
    private volatile AcceptorState _agreed = AcceptorState.Empty;

    /// <summary>The newest state that this node knows a majority to have accepted.</summary>
    public AcceptorState Agreed => _agreed;

    /// <summary>
    /// Returns the agreed document, which is at least as new as any that was agreed before the call. Returns null if no
    /// majority can be reached.
    /// </summary>
    public async ValueTask<AgreedDocument?> ReadAsync(CancellationToken cancellationToken)
    {
        Electorate electorate = _electorate;
        Ballot underWay = Ballot.Zero;
        long since = 0;
        while (true)
        {
            List<AcceptorState>? states = await AskAsync(
                electorate, AgreementRequest.Peek(_deployment), AcceptorVote.Refused, cancellationToken);
            AcceptorState? newest = VoteComparison.FindNewest(states ?? []);
            if (newest is null)
            {
                break;
            }

            // The voters have changed, so the new ones are asked as well. Every node notices this at the same time, and
            // if each of them settled the document, they would keep outbidding each other and the next change.
            if (!electorate.Covers(peers.ElectorateOf(newest.Document)))
            {
                electorate = electorate.With(peers.ElectorateOf(newest.Document));
                continue;
            }

            // If a majority accepted the document under the same ballot, it is agreed, and nothing has to be written.
            if (states!.All(state => state.Accepted == newest.Accepted && state.Document.Equals(newest.Document)))
            {
                return Learn(newest.Accepted, newest.Document);
            }

            // Another node is changing the document. A write from here would delay that change, so wait unless the
            // other node has stopped halfway. Each poll may reach a different majority, so only a ballot that is higher
            // than all those seen so far shows progress.
            if (newest.Accepted > underWay)
            {
                underWay = newest.Accepted;
                since = time.GetTimestamp();
            }
            else if (time.GetElapsedTime(since) > _votes.Stretch(LongestPause, VotesPerRound))
            {
                break;
            }

            await Task.Delay(LookPause, time, cancellationToken);
        }

        return (await SettleAsync(cancellationToken))?.Document;
    }

    /// <summary>
    /// Returns the highest version that any node of a majority has accepted, whether or not it is agreed. Writes
    /// nothing. Returns null if no majority responds.
    /// </summary>
    public async ValueTask<long?> PeekVersionAsync(CancellationToken cancellationToken)
    {
        AgreementRequest request = AgreementRequest.Peek(_deployment) with { NeedsContent = false };
        return (await AskAsync(_electorate, request, AcceptorVote.Refused, cancellationToken))?.Max(state => state.Document.Version);
    }

    /// <summary>Makes a majority accept the current document again, under a new ballot.</summary>
    /// <returns>That ballot and the document, or null if no majority can be reached.</returns>
    internal async ValueTask<(Ballot Ballot, AgreedDocument Document)?> SettleAsync(CancellationToken cancellationToken)
    {
        (Ballot ballot, ChangeResult result) = await RunAsync(null, cancellationToken);
        return result.Outcome == ChangeOutcome.Unknown ? null : (ballot, result.Current);
    }

    /// <summary>Replaces the current document with its successor.</summary>
    /// <param name="next">
    /// The new document. Its version is one higher than that of the document that it is based on.
    /// </param>
    /// <param name="cancellationToken">After cancellation, the outcome is unknown.</param>
    public async ValueTask<ChangeResult> TryChangeAsync(AgreedDocument next, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(next);
        ArgumentOutOfRangeException.ThrowIfLessThan(next.Version, 1);
        return (await RunAsync(next, cancellationToken)).Result;
    }

    private async ValueTask<(Ballot Ballot, ChangeResult Result)> RunAsync(
        AgreedDocument? next, CancellationToken cancellationToken)
    {
        bool wasOffered = false;
        for (int round = 1; round <= MaxRounds; round++)
        {
            Electorate electorate = next is null ? _electorate : _electorate.With(peers.ElectorateOf(next));
            Ballot ballot = clock.Next();
            int refusals = Volatile.Read(ref _refusals);
            AgreedDocument? newest = await PrepareAsync(electorate, ballot, cancellationToken); // (1)
            if (newest is not null && !electorate.Covers(peers.ElectorateOf(newest)))
            {
                // The voters have changed, or may have changed. Start again with the voters of the newest document.
                _electorate = peers.ElectorateOf(newest);
                continue;
            }

            if (newest is not null)
            {
                AgreedDocument outcome = next?.Version == newest.Version + 1 ? next : newest; // (2)
                bool isOffer = next is not null && outcome.Equals(next);
                AgreementRequest offer = new(outcome.Deployment, ballot, outcome);
                if (await AskAsync(electorate, offer, AcceptorVote.Granted, cancellationToken) is not null) // (3)
                {
                    Learn(ballot, outcome);
                    return (ballot, new ChangeResult(
                        isOffer ? ChangeOutcome.Changed
                        : wasOffered && outcome.Version > next!.Version ? ChangeOutcome.Unknown
                        : ChangeOutcome.Superseded,
                        outcome));
                }

                wasOffered |= isOffer;
            }

            // A random backoff keeps competing proposers from blocking each other, provided that a whole round
            // fits into it.
            double share = (entropy.NextUInt64() >> 11) / (double)(1UL << 53);
            bool isOutbid = Volatile.Read(ref _refusals) != refusals;
            TimeSpan window = _votes.Stretch(LongestPause * round / MaxRounds, isOutbid ? VotesPerRound * round : 0);
            await Task.Delay(window * share, time, cancellationToken);
        }

        return (Ballot.Zero, new ChangeResult(ChangeOutcome.Unknown, AgreedDocument.None));
    }

    /// <returns>
    /// The newest document that may be agreed, or null if another proposer had a higher ballot or too few nodes
    /// responded.
    /// </returns>
    private async ValueTask<AgreedDocument?> PrepareAsync(
        Electorate electorate, Ballot ballot, CancellationToken cancellationToken)
    {
        List<AcceptorState>? promises = await AskAsync(
            electorate, new AgreementRequest(_deployment, ballot), AcceptorVote.Granted, cancellationToken);
        return VoteComparison.FindNewest(promises ?? [])?.Document;
    }

    private AgreedDocument Learn(Ballot ballot, AgreedDocument document)
    {
        lock (_gate)
        {
            _agreed = ballot > _agreed.Accepted ? new AcceptorState(ballot, ballot, document) : _agreed;
        }

        _deployment = document.Deployment;
        _electorate = peers.ElectorateOf(document);
        return document;
    }

    /// <returns>The states of a majority that gave the wanted vote, or null if there is no such majority.</returns>
    private async ValueTask<List<AcceptorState>?> AskAsync(
        Electorate electorate, AgreementRequest request, AcceptorVote wanted, CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        HashSet<string> possible = [.. electorate.Voters];
        List<Task<(string Voter, AgreementReply? Reply)>> waiting = [.. electorate.Voters.Select(AskOneAsync)];
        Dictionary<string, AcceptorState> states = [];
        while (!IsDecided() && waiting.Count > 0 && electorate.IsMajority(possible))
        {
            Task<(string, AgreementReply?)> answered = await Task.WhenAny(waiting);
            waiting.Remove(answered);
            (string voter, AgreementReply? reply) = await answered;
            if (reply?.Vote != wanted)
            {
                possible.Remove(voter);
            }

            if (reply is null)
            {
                continue;
            }

            _votes.Note(started);
            clock.Observe(reply.Promised);
            if (reply.Vote == wanted)
            {
                states.Add(voter, reply.State);
            }
            else if (reply.Vote == AcceptorVote.Refused)
            {
                Interlocked.Increment(ref _refusals);
            }
        }

        return IsDecided() ? [.. states.Values] : null;

        // If a damaged vote splits the majority evenly, a further node must decide.
        bool IsDecided() =>
            electorate.IsMajority(states.Keys) && (!request.NeedsContent || VoteComparison.FindNewest(states.Values) is not null);

        async Task<(string, AgreementReply?)> AskOneAsync(string voter) =>
            (voter, await peers.AskAsync(voter, request, cancellationToken));
    }
}
