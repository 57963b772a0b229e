namespace Cairn.Cluster.Transport;

/// <summary>Why there is no connection.</summary>
public enum TransportFault
{
    /// <summary>The peer did not respond, or nothing listens at its address.</summary>
    Unreachable,

    /// <summary>One of the two nodes did not prove that it belongs to the cluster.</summary>
    Unauthenticated,

    /// <summary>The two releases have no version of the protocol in common.</summary>
    Incompatible,

    /// <summary>
    /// The peer sent invalid bytes: they were truncated, altered, replayed, too long, or of another protocol.
    /// </summary>
    Malformed,

    /// <summary>The handshake took too long.</summary>
    Slow,

    /// <summary>
    /// One of the nodes rejected the connection, for example because it is at a limit or has a newer one.
    /// </summary>
    Refused,
}
