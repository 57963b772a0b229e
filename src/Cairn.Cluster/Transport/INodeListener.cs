namespace Cairn.Cluster.Transport;

/// <summary>
/// Accepts connections from other nodes. It never returns a connection whose peer has not authenticated.
/// </summary>
public interface INodeListener : IAsyncDisposable
{
    /// <summary>
    /// Returns the next connection, which the caller must dispose, or null after the listener has been disposed.
    /// </summary>
    ValueTask<IFrameConnection?> AcceptAsync(CancellationToken cancellationToken);
}
