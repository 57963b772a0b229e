namespace Cairn.Cluster.Agreement;

/// <summary>Keeps a node's acceptor state on its drives.</summary>
public interface IAcceptorStore
{
    /// <summary>Returns the state that was saved last, or null if these drives have no record of one.</summary>
    /// <exception cref="IOException">Too few drives can be read to be sure of the latest state.</exception>
    ValueTask<AcceptorState?> LoadAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Returns whether the drives hold anything of a store. If they do and there is no state, the node has either never
    /// voted on that store or has lost its vote.
    /// </summary>
    ValueTask<bool> HasServedAsync(CancellationToken cancellationToken);

    /// <summary>Saves the state. It is durable when the call succeeds.</summary>
    /// <exception cref="IOException">
    /// The state may or may not be durable, so the node must not respond to the request.
    /// </exception>
    ValueTask SaveAsync(AcceptorState state, CancellationToken cancellationToken);
}
