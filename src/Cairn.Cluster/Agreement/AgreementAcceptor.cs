using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Cluster.Agreement;

/// <summary>Casts this node's votes on the document: the acceptor of Paxos.</summary>
/// <remarks>
/// Invariants: the promise never decreases, and nothing is accepted under a lower ballot. The state is durable before
/// the response is sent. A node without a stored state does not vote until AgreementEntry admits it.
/// Failure: a save that failed may still have reached the drives, so the state is loaded again before the next
/// response.
/// Concurrency: requests are handled one at a time.
/// </remarks>
public sealed class AgreementAcceptor(IAcceptorStore store)
{
    // The node has accepted a document, but no longer knows which. This keeps empty nodes from forming a new store.
    private static readonly AcceptorState Forgotten = AcceptorState.Empty with { Accepted = Ballot.Zero.Next };

    private readonly AsyncLock _gate = new();
    private AcceptorState? _state;

    /// <exception cref="IOException">The drives failed. The request may or may not have taken effect.</exception>
    public async ValueTask<AgreementReply> HandleAsync(AgreementRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        using AsyncLock.Holder held = await _gate.AcquireAsync(cancellationToken);
        AcceptorState? state = _state ??= await store.LoadAsync(cancellationToken);
        if (state is null)
        {
            bool hasServed = await store.HasServedAsync(cancellationToken);
            return new AgreementReply(AcceptorVote.Blank, hasServed ? Forgotten : AcceptorState.Empty);
        }

        if (state.Document.Version > 0
            && request.Deployment != default
            && request.Deployment != state.Document.Deployment)
        {
            return new AgreementReply(AcceptorVote.Stranger, AcceptorState.Empty);
        }

        if (request.Ballot < state.Promised || (request.Document is null && request.Ballot == state.Promised))
        {
            return new AgreementReply(AcceptorVote.Refused, state);
        }

        AcceptorState next = request.Document is { } document
            ? new AcceptorState(request.Ballot, request.Ballot, document)
            : state with { Promised = request.Ballot };
        await SaveAsync(next, cancellationToken);
        return new AgreementReply(AcceptorVote.Granted, next);
    }

    /// <summary>Returns what this node has voted for, or null if it does not vote yet.</summary>
    /// <exception cref="IOException">The drives failed.</exception>
    public async ValueTask<AcceptorState?> GetStateAsync(CancellationToken cancellationToken)
    {
        AgreementReply reply = await HandleAsync(AgreementRequest.Peek(default), cancellationToken);
        return reply.Vote == AcceptorVote.Blank ? null : reply.State;
    }

    /// <summary>Returns whether this node's drives show that it is already part of a store.</summary>
    public ValueTask<bool> HasServedAsync(CancellationToken cancellationToken) => store.HasServedAsync(cancellationToken);

    /// <summary>Gives a blank node its first state, so that it votes from now on.</summary>
    /// <exception cref="IOException">The drives failed. The node may or may not have become a voter.</exception>
    public async ValueTask EnterAsync(AcceptorState state, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(state);
        using AsyncLock.Holder held = await _gate.AcquireAsync(cancellationToken);
        if (await store.LoadAsync(cancellationToken) is null)
        {
            await SaveAsync(state, cancellationToken);
        }
    }

    /// <summary>Stores an agreed document that this node has missed. A blank node stays blank.</summary>
    /// <remarks>This breaks no promise, because every higher ballot carries an agreed document forward.</remarks>
    /// <param name="agreed">A state that a majority has accepted.</param>
    /// <param name="cancellationToken">After cancellation, the document may or may not be stored.</param>
    /// <exception cref="IOException">The drives failed.</exception>
    public async ValueTask LearnAsync(AcceptorState agreed, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(agreed);
        if (_state?.Document.Version >= agreed.Document.Version)
        {
            return;
        }

        using AsyncLock.Holder held = await _gate.AcquireAsync(cancellationToken);
        _state ??= await store.LoadAsync(cancellationToken);
        if (_state is { } state && state.Accepted < agreed.Accepted)
        {
            Ballot promised = state.Promised > agreed.Accepted ? state.Promised : agreed.Accepted;
            await SaveAsync(agreed with { Promised = promised }, cancellationToken);
        }
    }

    /// <summary>Replaces a damaged document with the one that other nodes have accepted under the same ballot.</summary>
    /// <exception cref="IOException">The drives failed.</exception>
    public async ValueTask CorrectAsync(AcceptorState intact, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(intact);
        using AsyncLock.Holder held = await _gate.AcquireAsync(cancellationToken);
        _state ??= await store.LoadAsync(cancellationToken);
        if (_state is { } state && state.Accepted == intact.Accepted)
        {
            await SaveAsync(state with { Document = intact.Document }, cancellationToken);
        }
    }

    /// <summary>Stores this node's vote again, so that a replaced drive or a damaged file gets it too.</summary>
    /// <exception cref="IOException">The drives failed.</exception>
    public async ValueTask SaveAgainAsync(CancellationToken cancellationToken)
    {
        using AsyncLock.Holder held = await _gate.AcquireAsync(cancellationToken);
        _state ??= await store.LoadAsync(cancellationToken);
        if (_state is { } state)
        {
            await store.SaveAsync(state, cancellationToken);
        }
    }

    private async ValueTask SaveAsync(AcceptorState next, CancellationToken cancellationToken)
    {
        _state = null;
        await store.SaveAsync(next, cancellationToken);
        _state = next;
    }
}
