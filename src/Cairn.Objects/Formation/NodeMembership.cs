using System.Security.Cryptography;
using System.Text;
using Cairn.Cluster.Membership;
using Cairn.Cluster.Membership.Links;
using Cairn.Cluster.Topology;
using Cairn.Objects.Layout;
using Cairn.Objects.Store;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>This node as a member among others, and what the store makes of what it learns.</summary>
/// <remarks>
/// Steps: (1) made before the cluster port listens; (2) started with the links; (3) the store is told whom to doubt, from
/// its opening on; (4) leaves, while it still answers.
/// Invariant: membership is a hint. The drives of a doubted node are asked last, and only quorums refuse anything.
/// Concurrency: changes come one at a time.
/// </remarks>
public sealed class NodeMembership : IMembershipObserver, IDisposable
{
    private readonly MembershipLog _log;
    private readonly TopologyNode _own;
    private readonly ClusterTopology _topology;
    private volatile Follower? _follower;
    private ClockComparison? _clocks;

    /// <param name="parts">This node among the others.</param>
    /// <param name="log">Where changes are written.</param>
    internal NodeMembership(StoreFormationParts parts, MembershipLog log) // (1)
    {
        _log = log;
        _own = parts.Own;
        _topology = parts.Topology;
        LocalMember self = new()
        {
            Id = IdOf(parts.Own),
            Address = parts.Own.ClusterAddress,
            PublicAddress = parts.PublicAddress,
            ProgramVersion = parts.ProgramVersion,
            Seeds = [.. parts.Topology.Nodes.Select(node => node.ClusterAddress)],
        };
        Agent = new MembershipAgent(
            parts.Membership, self, Links, this, parts.Environment.Time, parts.Environment.Entropy);
        Links.Bind(Agent);
    }

    public MembershipAgent Agent { get; }

    /// <summary>Has a link for every other node, those of the arguments before the agent starts, and is served to them.</summary>
    public LinkedMembership Links { get; } = new();

    /// <summary>Keeps this node's time with that of the other nodes. Returns when the store may be opened.</summary>
    internal async Task AgreeOnTimeAsync(StoreFormationParts parts, StoreLayout layout, CancellationToken stop)
    {
        if (parts.Environment.Time is NodeClock clock)
        {
            _clocks = new ClockComparison(Agent, clock, () => CountNodes(_follower?.Layout() ?? layout));
            await _clocks.WaitAsync(parts.Quorum.MaxClockLead, new WaitingLog(parts.Logger).Tell, stop);
        }
    }

    /// <summary>From now on the store hears whose drives to doubt.</summary>
    public void Follow(ObjectStore store, Func<StoreLayout> layout) // (3)
    {
        _follower = new Follower(store, layout);
        Apply(_follower);
    }

    public void OnChange(MembershipChange change)
    {
        _log.OnChange(change);
        if (_follower is { } follower)
        {
            Apply(follower);
        }
    }

    public void Dispose()
    {
        _clocks?.Dispose();
        Agent.Dispose();
    }

    private static int CountNodes(StoreLayout layout) =>
        layout.Drives.Where(drive => drive.Duty != LayoutDuty.Left).DistinctBy(drive => drive.Node).Count();

    // A node keeps its id over restarts and replaced drives, and needs no place to keep it in: its name is its own.
    private static NodeId IdOf(TopologyNode node) =>
        NodeId.Read(SHA256.HashData(Encoding.UTF8.GetBytes(node.Name)).AsSpan(0, NodeId.Size));

    private void Apply(Follower follower)
    {
        MembershipView view = Agent.View;
        LayoutDrive[] drives = [.. follower.Layout().Drives.Where(drive => drive.Duty != LayoutDuty.Left)];
        HashSet<string> doubted =
        [
            .. drives.Select(drive => drive.Node).Distinct(StringComparer.Ordinal).Where(
                node => node != _own.Name && IsDoubtful(view.FindAt(_topology.AddressOf(node).ToString()))),
        ];
        follower.Store.Healing.SetDoubted([.. drives.Where(drive => doubted.Contains(drive.Node)).Select(drive => drive.Id)]);
    }

    // A node that was never heard of may be about to appear. A leaving node gets no work that it could not finish.
    private static bool IsDoubtful(MemberView? member) =>
        member is { IsSuspect: true } or { State: NodeState.Failed or NodeState.Leaving };

    private sealed record Follower(ObjectStore Store, Func<StoreLayout> Layout);
}
