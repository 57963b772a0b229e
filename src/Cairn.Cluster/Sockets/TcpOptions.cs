using Cairn.Cluster.Topology;
using Cairn.Primitives.Resources;

namespace Cairn.Cluster.Sockets;

/// <summary>Limits of the cluster port.</summary>
public sealed record TcpOptions
{
    /// <summary>How long a peer has to authenticate, so that slow peers cannot occupy the connection slots.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Measures <see cref="HandshakeTimeout"/>.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The new addresses to connect to for hosts that have moved.</summary>
    public MovedHosts MovedHosts { get; init; } = MovedHosts.None;

    /// <summary>Limits the connections that have not completed their handshake. A node shares one limit among all its ports.</summary>
    public ConnectionLimit Connections { get; init; } = new(static _ => 64, TimeProvider.System);

    /// <summary>The maximum number of bytes in one connection's send queue. At this limit, senders wait.</summary>
    public int MaxQueuedBytes { get; init; } = 1 << 20;

    /// <summary>Shard data that this node sends is authenticated but not encrypted. TLS encrypts it regardless.</summary>
    public bool HasPlainShards { get; init; }

    /// <summary>The number of connections that the operating system queues until they are accepted.</summary>
    public int Backlog { get; init; } = 512;
}
