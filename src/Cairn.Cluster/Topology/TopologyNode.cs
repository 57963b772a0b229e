namespace Cairn.Cluster.Topology;

/// <summary>A node as the arguments name it.</summary>
public sealed class TopologyNode
{
    /// <summary>The name of a node whose drives are given as plain paths.</summary>
    public const string NameWithoutHost = "this node";

    internal TopologyNode(string host, int port, int clusterPort, IReadOnlyList<Endpoint> endpoints)
    {
        Host = host;
        Port = port;
        ClusterPort = clusterPort;
        Endpoints = endpoints;
    }

    /// <summary>
    /// The node's host. It is empty if the arguments are local paths, in which case this is the only node.
    /// </summary>
    public string Host { get; }

    /// <summary>The port of its API; 0 when the arguments are paths.</summary>
    public int Port { get; }

    public int ClusterPort { get; }

    /// <summary>Its drives, sorted by path.</summary>
    public IReadOnlyList<Endpoint> Endpoints { get; }

    /// <summary>The host and the API port, which are the node's name in messages and in the layout.</summary>
    public string Name => Host.Length == 0 ? NameWithoutHost : Endpoint.FormatAddress(Host, Port);

    /// <summary>Host and cluster port.</summary>
    public string ClusterAddress => Endpoint.FormatAddress(Host, ClusterPort);

    public override string ToString() => Name;

    /// <summary>Returns the host and port at which clients reach the node. This is its name unless the host has moved.</summary>
    public string GetPresentAddress(MovedHosts moved)
    {
        ArgumentNullException.ThrowIfNull(moved);
        string host = moved.Locate(Host);
        return host == Host ? Name : Endpoint.FormatAddress(host, Port);
    }
}
