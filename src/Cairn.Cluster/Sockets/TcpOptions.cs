using Cairn.Cluster.Topology;
using Cairn.Primitives.Resources;

namespace Cairn.Cluster.Sockets;

/// <summary>Limits of the cluster port.</summary>
public sealed record TcpOptions
{
    /// <summary>For a connection to prove that it is a node's: slow ones must not hold their places.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Measures <see cref="HandshakeTimeout"/>.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Where connections go instead of to the host that they are meant for.</summary>
    public MovedHosts MovedHosts { get; init; } = MovedHosts.None;

    /// <summary>Limits the connections that have not completed their handshake. A node shares one limit among all its ports.</summary>
    public ConnectionLimit Connections { get; init; } = new(static _ => 64, TimeProvider.System);

    /// <summary>Bytes that wait to be sent on one connection; then senders wait.</summary>
    public int MaxQueuedBytes { get; init; } = 1 << 20;

    /// <summary>Connections that the operating system keeps until they are accepted.</summary>
    public int Backlog { get; init; } = 512;
}
