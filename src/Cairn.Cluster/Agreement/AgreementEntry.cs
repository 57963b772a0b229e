using Cairn.Primitives;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Agreement;

/// <summary>Admits a blank node, whose drives are all new, to the agreement.</summary>
/// <remarks>
/// A blank node belongs to a store that has not been formed yet, or has just joined a store, or replaces a node that
/// voted before. In the last case, the votes of its predecessor are lost.
/// (1) If no store is known to exist, and all other nodes respond and none has accepted a document, nothing is agreed
/// yet.
/// (2) Otherwise, a majority that excludes this node settles the document, so that nothing that depended on the
/// predecessor's vote is lost.
/// (3) The node starts from that result, with a promise higher than any that its predecessor can have made.
/// Failure: the node stays blank while too few other nodes respond. If half of a store's nodes are blank, they stay
/// blank until an operator re-forms the cluster.
/// </remarks>
public sealed class AgreementEntry
{
    /// <summary>
    /// The furthest that a promise of this node's predecessor can be ahead of this node's wall clock.
    /// </summary>
    public static readonly TimeSpan MaxLead = TimeSpan.FromHours(1);

    private readonly AgreementAcceptor _acceptor;
    private readonly OtherPeers _others;
    private readonly DocumentAgreement _settlement;
    private readonly HybridClock _clock;
    private readonly TimeProvider _time;

    /// <param name="acceptor">This node's acceptor.</param>
    /// <param name="peers">All nodes.</param>
    /// <param name="self">This node's name.</param>
    /// <param name="clock">The clock that issues the ballots of the agreement.</param>
    /// <param name="time">This node's time source.</param>
    /// <param name="entropy">Randomizes the backoff between rounds.</param>
    public AgreementEntry(
        AgreementAcceptor acceptor,
        IAgreementPeers peers,
        string self,
        HybridClock clock,
        TimeProvider time,
        IEntropy entropy)
    {
        _acceptor = acceptor;
        _others = new OtherPeers(peers, self);
        _settlement = new DocumentAgreement(_others, clock, time, entropy);
        _clock = clock;
        _time = time;
    }

    /// <param name="isFormed">
    /// True if a store is known to exist, even though all voters that this node knows of may have lost their state.
    /// </param>
    /// <param name="cancellationToken">After cancellation, the node may or may not have become a voter.</param>
    /// <returns>Whether the node votes now.</returns>
    /// <exception cref="IOException">The drives failed.</exception>
    public async ValueTask<bool> TryEnterAsync(bool isFormed, CancellationToken cancellationToken)
    {
        if (await _acceptor.GetStateAsync(cancellationToken) is not null)
        {
            return true;
        }

        if (!isFormed && await IsNewAsync(cancellationToken)) // (1)
        {
            await _acceptor.EnterAsync(AcceptorState.Empty with { Promised = FarAhead() }, cancellationToken); // (3)
            return true;
        }

        if (await _settlement.SettleAsync(cancellationToken) is not { } settled) // (2)
        {
            return false;
        }

        AcceptorState start = new(FarAhead(), settled.Ballot, settled.Document);
        await _acceptor.EnterAsync(start, cancellationToken); // (3)
        return true;
    }

    private async ValueTask<bool> IsNewAsync(CancellationToken cancellationToken)
    {
        foreach (string node in _others.Others)
        {
            AgreementReply? reply = await _others.AskAsync(node, AgreementRequest.Peek(default), cancellationToken);
            if (reply is null || reply.State.Accepted != Ballot.Zero)
            {
                return false;
            }
        }

        return true;
    }

    private Ballot FarAhead()
    {
        // After a wrong clock, the predecessor's promises were near the ballots of the others, not near the wall clock.
        DateTimeOffset now = _time.GetUtcNow();
        DateTimeOffset reached = _clock.Next().Time;
        _clock.Observe(Ballot.At((reached.IsAheadOf(now, 2 * MaxLead) ? reached : now) + MaxLead));
        return _clock.Next();
    }
}
