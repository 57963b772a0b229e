namespace Cairn.Cluster.Transport;

/// <summary>A service that a node provides to other nodes.</summary>
public interface INodeService
{
    /// <summary>The service's number in the wire protocol. See <see cref="ServiceNumbers"/>.</summary>
    byte Number { get; }

    /// <summary>
    /// Starts serving a session. Whatever the service holds for the session is released when the session ends.
    /// </summary>
    IServiceSession Open(IServicePeer peer);
}
