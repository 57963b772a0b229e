namespace Cairn.Cluster.Transport;

/// <summary>The node at the other end of a served session.</summary>
public interface IServicePeer
{
    NodeIdentity Identity { get; }

    LinkLane Lane { get; }

    /// <summary>The wire version to use with the peer.</summary>
    byte Version { get; }

    /// <summary>
    /// Sends the peer a one-way message, created by <see cref="Frame.To"/>, if the send queue has space. Takes
    /// ownership of the frame.
    /// </summary>
    bool TryPost(Frame message);
}
