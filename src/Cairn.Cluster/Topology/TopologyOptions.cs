namespace Cairn.Cluster.Topology;

/// <summary>The settings that supply what this node's arguments omit.</summary>
public sealed record TopologyOptions
{
    /// <summary>The port for endpoints that specify none, which is the port of this node's API.</summary>
    public int DefaultPort { get; init; } = 9000;

    /// <summary>The absolute path against which relative paths are resolved.</summary>
    public string WorkingDirectory { get; init; } = "/";

    /// <summary>
    /// The cluster port of every node. If it is null, each node uses its API port plus
    /// <see cref="TopologyLimits.ClusterPortOffset"/>.
    /// </summary>
    public int? ClusterPort { get; init; }

    /// <summary>The present addresses of hosts that have moved.</summary>
    public MovedHosts MovedHosts { get; init; } = MovedHosts.None;
}
