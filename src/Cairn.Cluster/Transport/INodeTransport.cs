namespace Cairn.Cluster.Transport;

/// <summary>
/// Connects to other nodes. Production uses TCP, and the simulator uses a network whose faults are determined by a
/// seed.
/// </summary>
public interface INodeTransport
{
    /// <summary>Opens a mutually authenticated connection to a node. The caller must dispose it.</summary>
    /// <exception cref="TransportException">
    /// The node was unreachable or refused the connection. The message says what to do.
    /// </exception>
    /// <exception cref="OperationCanceledException">The call was canceled, and nothing stays open.</exception>
    ValueTask<IFrameConnection> ConnectAsync(NodeAddress address, CancellationToken cancellationToken);
}
