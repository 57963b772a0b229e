using Cairn.Cluster.Membership;
using Cairn.Cluster.RemoteDrives;
using Cairn.Cluster.Topology;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Objects.Layout;
using Cairn.Primitives;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Resources;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Formation;

/// <summary>This node's cluster port, its links to all other nodes, and its membership among them.</summary>
/// <remarks>
/// Nodes that the arguments do not name are linked as soon as the layout has them.
/// Ownership: closes its port before its links, so that nobody is served by a node that cannot ask.
/// </remarks>
public sealed class ClusterConnections : IAsyncDisposable
{
    private readonly NodeServer _server;
    private readonly Func<string, RemoteNode> _connect;
    private readonly Lock _gate = new();
    private readonly Dictionary<string, RemoteNode> _others = new(StringComparer.Ordinal);

    private ClusterConnections(NodeServer server, Func<string, RemoteNode> connect, NodeMembership membership)
    {
        _server = server;
        _connect = connect;
        Membership = membership;
    }

    public NodeMembership Membership { get; }

    /// <summary>Tells when the certificate ends that this node shows to the others; null: it has none.</summary>
    public required Func<DateTimeOffset?> CertificateEnd { get; init; }

    /// <summary>Called for links that are made after the start.</summary>
    internal Action<string, NodeLink> Linked { get; set; } = static (_, _) => { };

    /// <summary>Links of the nodes that the arguments name, by number; null at this one's.</summary>
    internal IReadOnlyList<NodeLink?> Links { get; private init; } = [];

    /// <summary>Begins to listen and to connect.</summary>
    /// <param name="formation">This node among the others.</param>
    /// <param name="port">Open.</param>
    /// <param name="drives">Served to the others.</param>
    /// <param name="services">Served to the others, beside drives and membership.</param>
    internal static ClusterConnections Open(
        StoreFormationParts formation, ClusterPort port, IEnumerable<IDrive> drives, params IEnumerable<INodeService> services)
    {
        (TimeProvider time, IEntropy entropy, IWorkScheduler work) = formation.Environment;
        MemoryBudget memory = formation.Environment.Memory;
        TransportParts parts = new()
        {
            Identity = NodeIdentity.New(formation.Own.Name, entropy),
            Time = time,
            Entropy = entropy,
            Scheduler = work,
            Logger = port.Logger,
        };
        NodeMembership membership = new(formation, new MembershipLog(port.Logger));
        ServedDrives served = new(drives, memory.LargeRequests.CapacityBytes)
        {
            Clients = formation.Environment.Clients,
        };
        NodeServer server = new(
            parts,
            port.Listener,
            [new DriveService(served, time), membership.Links, .. services],
            port.Refusals);
        int links = 0;
        RemoteNode Connect(string other)
        {
            // The cluster may have grown beyond the nodes that the arguments name.
            int peers = Math.Max(formation.Topology.Nodes.Count - 1, ++links);
            NodeSizing sizing = formation.Environment.Sizing;
            TransportParts sized = parts with
            {
                Options = new() { CallLanes = sizing.CountCallLanes(peers), BulkLanes = sizing.CountBulkLanes(peers) },
            };
            NodeLink link = new(formation.Topology.AddressOf(other), port.Transport, sized) { Name = other };
            return new RemoteNode(link, time, new() { WindowBytes = memory.ShardWindowBytes, SpareMemory = memory.Windows });
        }

        RemoteNode?[] others =
            [.. formation.Topology.Nodes.Select(node => node == formation.Own ? null : Connect(node.Name))];
        ClusterConnections connections = new(server, Connect, membership)
        {
            CertificateEnd = port.CertificateEnd,
            Links = [.. others.Select(other => other?.Link)],
        };
        server.Start();
        foreach ((TopologyNode node, RemoteNode? other) in formation.Topology.Nodes.Zip(others))
        {
            if (other is not null)
            {
                connections.Add(node.Name, other);
            }
        }

        membership.Agent.Start();
        return connections;
    }

    /// <summary>All other nodes that this one has a link to.</summary>
    internal IReadOnlyList<(string Node, NodeLink Link)> GetOthers()
    {
        lock (_gate)
        {
            return [.. _others.Select(other => (other.Key, other.Value.Link))];
        }
    }

    /// <summary>A drive of another node.</summary>
    internal RemoteDrive DriveOf(LayoutDrive drive) => Reach(drive.Node).GetDrive(drive.Id);

    /// <summary>A node by its name, linked.</summary>
    internal RemoteNode Reach(string name)
    {
        lock (_gate)
        {
            if (!_others.TryGetValue(name, out RemoteNode? other))
            {
                other = _connect(name);
                Add(name, other);
                Linked(name, other.Link);
            }

            return other;
        }
    }

    private void Add(string name, RemoteNode other)
    {
        _others.Add(name, other);
        Membership.Links.Add(name, other.Link);
        other.Link.Start();
    }

    public async ValueTask DisposeAsync()
    {
        Membership.Dispose();
        await _server.DisposeAsync();
        foreach (RemoteNode other in _others.Values)
        {
            await other.Link.DisposeAsync();
        }
    }
}
