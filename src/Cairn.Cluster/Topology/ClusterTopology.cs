using System.Globalization;
using System.Net;
using Cairn.Cluster.Transport;

namespace Cairn.Cluster.Topology;

/// <summary>
/// The drives of a store and their nodes, according to the command-line arguments. It is the same on every node.
/// </summary>
/// <remarks>
/// Purpose: the first layout is created from the topology, and it reveals a restart with different arguments. It says
/// where drives are expected, and not which drives are there, because a drive's identity is stored on the drive.
/// Invariants: the endpoints are distinct, and none is inside another endpoint of its node. Either all have the same
/// scheme, or all are local paths. Nodes and endpoints are sorted, so neither the order nor the notation of the
/// arguments matters.
/// </remarks>
public sealed class ClusterTopology
{
    private readonly int? _clusterPort;

    private ClusterTopology(IReadOnlyList<TopologyNode> nodes, IReadOnlyList<Endpoint> asGiven, TopologyOptions options)
    {
        Nodes = nodes;
        AsGiven = asGiven;
        MovedHosts = options.MovedHosts;
        _clusterPort = options.ClusterPort;
    }

    /// <summary>Sorted by host and port.</summary>
    public IReadOnlyList<TopologyNode> Nodes { get; }

    /// <summary>Sorted by node and path.</summary>
    public IEnumerable<Endpoint> Endpoints => Nodes.SelectMany(node => node.Endpoints);

    /// <summary>
    /// The endpoints in the order of the arguments, for display on this node. Nothing that nodes share may depend on
    /// this order.
    /// </summary>
    public IReadOnlyList<Endpoint> AsGiven { get; }

    /// <summary>Where this node reaches hosts that have moved. Nodes do not compare it.</summary>
    public MovedHosts MovedHosts { get; }

    /// <summary>
    /// True if the arguments name nodes. This holds even for a single node, because others may be added later.
    /// </summary>
    public bool IsDistributed => Nodes[0].Host.Length > 0;

    /// <summary>Returns the address of a node's cluster port, which is also the node's address in membership.</summary>
    /// <param name="node">
    /// The node's host and API port. It may be a node that only the layout names, because all nodes derive their
    /// cluster port by the same rule.
    /// </param>
    public NodeAddress AddressOf(string node)
    {
        ArgumentNullException.ThrowIfNull(node);
        int colon = node.LastIndexOf(':');
        int port = int.Parse(node.AsSpan(colon + 1), CultureInfo.InvariantCulture);
        return new NodeAddress(node[..colon].Trim('[', ']'), _clusterPort ?? port + TopologyLimits.ClusterPortOffset);
    }

    /// <summary>Parses the positional arguments.</summary>
    /// <param name="arguments">The arguments as the user gave them.</param>
    /// <param name="options">The defaults for what the arguments omit.</param>
    /// <param name="topology">The result, or null if there are problems.</param>
    /// <returns>
    /// One sentence fragment for each problem, which names the argument or endpoint and what is accepted. The list is
    /// empty on success.
    /// </returns>
    public static IReadOnlyList<string> Parse(
        IReadOnlyList<string> arguments, TopologyOptions options, out ClusterTopology? topology)
    {
        ArgumentNullException.ThrowIfNull(arguments);
        ArgumentNullException.ThrowIfNull(options);
        topology = null;
        var reading = new TopologyReading(options);
        foreach (string argument in arguments)
        {
            reading.Add(argument);
        }

        if (reading.Problems.Count > 0)
        {
            return reading.Problems;
        }

        var nodes = new List<TopologyNode>();
        foreach (IGrouping<(string Host, int Port), Endpoint> group in reading.Endpoints
            .GroupBy(endpoint => (endpoint.Host, endpoint.Port))
            .OrderBy(group => group.Key.Host, StringComparer.Ordinal)
            .ThenBy(group => group.Key.Port))
        {
            nodes.Add(new TopologyNode(
                group.Key.Host,
                group.Key.Port,
                options.ClusterPort ?? group.Key.Port + TopologyLimits.ClusterPortOffset,
                [.. group.OrderBy(endpoint => endpoint.Path, StringComparer.Ordinal)]));
        }

        IReadOnlyList<string> problems = [.. FindProblems(nodes, arguments.Count)];
        topology = problems.Count == 0 ? new ClusterTopology(nodes, reading.Endpoints, options) : null;
        return problems;
    }

    private static IEnumerable<string> FindProblems(List<TopologyNode> nodes, int arguments)
    {
        if (arguments == 0)
        {
            yield return "no drives are given; " + TopologyReading.Accepted;
        }

        if (nodes.Count > TopologyLimits.MaxNodes)
        {
            yield return $"{nodes.Count} nodes are given; accepted: at most {TopologyLimits.MaxNodes} nodes";
        }

        foreach (TopologyNode node in nodes)
        {
            if (node.Endpoints.Count > TopologyLimits.MaxDrivesPerNode)
            {
                yield return $"{node.Endpoints.Count} drives are given for {node.Name}; "
                    + $"accepted: at most {TopologyLimits.MaxDrivesPerNode} drives per node";
            }

            if (node.ClusterPort > IPEndPoint.MaxPort)
            {
                yield return $"the cluster port {node.ClusterPort} of {node.Name} is out of range; "
                    + $"accepted: an API port up to {IPEndPoint.MaxPort - TopologyLimits.ClusterPortOffset}, "
                    + "or an explicit cluster port";
            }
        }

        foreach (IGrouping<string, TopologyNode> host in nodes.GroupBy(node => node.Host))
        {
            foreach (string problem in FindSharedPaths(host.SelectMany(node => node.Endpoints)))
            {
                yield return problem;
            }

            if (host.GroupBy(node => node.ClusterPort).FirstOrDefault(same => same.Count() > 1) is { } clash)
            {
                yield return $"{string.Join(" and ", clash.Select(node => node.Name))} share the cluster port {clash.Key}; "
                    + "accepted: no fixed cluster port if a host has several nodes";
            }

            if (host.FirstOrDefault(node => host.Any(other => other.Port == node.ClusterPort)) is { Port: > 0 } taken)
            {
                yield return $"the cluster port {taken.ClusterPort} of {taken.Name} is the API port of another node on that host; "
                    + "accepted: API ports that are further apart on that host, or different cluster ports";
            }
        }
    }

    // Nodes on the same host share its directories. Two nodes with the same directory would use each other's drive.
    private static IEnumerable<string> FindSharedPaths(IEnumerable<Endpoint> endpoints)
    {
        Endpoint[] all = [.. endpoints.OrderBy(endpoint => endpoint.Path, StringComparer.Ordinal)];
        var paths = new Dictionary<string, Endpoint>(StringComparer.Ordinal);
        foreach (Endpoint endpoint in all)
        {
            if (paths.TryGetValue(endpoint.Path, out Endpoint? same))
            {
                yield return same == endpoint
                    ? $"{endpoint} is given twice; accepted: each drive once"
                    : $"{same} and {endpoint} are the same directory on the same host; accepted: a separate directory for each drive";
            }
            else
            {
                paths.Add(endpoint.Path, endpoint);
            }
        }

        foreach (Endpoint endpoint in paths.Values)
        {
            for (int slash = endpoint.Path.LastIndexOf('/'); slash > 0; slash = endpoint.Path.LastIndexOf('/', slash - 1))
            {
                if (paths.TryGetValue(endpoint.Path[..slash], out Endpoint? outer))
                {
                    yield return $"{endpoint} is inside another drive, {outer}; accepted: directories that are not nested";
                    break;
                }
            }
        }
    }
}
