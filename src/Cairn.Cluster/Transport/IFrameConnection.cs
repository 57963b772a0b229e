namespace Cairn.Cluster.Transport;

/// <summary>One connection to one node, which carries frames in both directions.</summary>
/// <remarks>
/// Invariants: a frame arrives complete and unaltered. Over sockets, frames also arrive only once and in order, except
/// that a frame with a flow can be overtaken by any frame of another flow or of none. The layers above do not rely on that, so a
/// simulated network may lose, duplicate and reorder them.
/// Concurrency: any thread may send, but only one caller may receive.
/// Failure: a broken connection ends, and the sender cannot tell which of its last frames arrived.
/// </remarks>
public interface IFrameConnection : IAsyncDisposable
{
    /// <summary>The address of the peer, for logs and error messages.</summary>
    string Peer { get; }

    /// <summary>Queues a frame, and waits if the queue is full. Always takes ownership of the frame.</summary>
    /// <returns>False when the connection has ended.</returns>
    /// <exception cref="OperationCanceledException">The wait was canceled, and the frame will not be sent.</exception>
    ValueTask<bool> SendAsync(Frame frame, CancellationToken cancellationToken);

    /// <summary>Queues a frame if the queue has space right now. Always takes ownership of the frame.</summary>
    bool TrySend(Frame frame);

    /// <summary>Reports that both ends have agreed on a wire version. Later frames may be bundled.</summary>
    void EndHandshake()
    {
        // A connection that sends all frames the same way has nothing to do.
    }

    /// <summary>Returns the next frame, which the caller must dispose, or null if the connection has ended.</summary>
    /// <exception cref="TransportException">The peer violated the protocol, and the connection has ended.</exception>
    /// <exception cref="OperationCanceledException">
    /// The call was canceled, and the connection can no longer be used.
    /// </exception>
    ValueTask<Frame?> ReceiveAsync(CancellationToken cancellationToken);
}
