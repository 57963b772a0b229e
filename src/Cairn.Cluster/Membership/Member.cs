using Cairn.Cluster.Membership.Detection;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Membership;

/// <summary>What this node knows about another node.</summary>
/// <remarks>
/// Invariants: Liveness refers to the incarnation and run of Record. A leaving member is never suspected. Accusers is
/// empty unless the member is suspected or has failed.
/// </remarks>
internal sealed class Member(MemberRecord record)
{
    public MemberRecord Record { get; set; } = record;

    public Liveness Liveness { get; set; }

    public List<NodeId> Accusers { get; } = [];

    /// <summary>When the member entered its current state of being suspected, failed or leaving.</summary>
    public TimeSpan Since { get; set; }

    /// <summary>When the last message arrived directly from the member.</summary>
    public TimeSpan? LastHeard { get; set; }

    /// <summary>
    /// False if the member has responded only to indirect probes since its last direct response to this node.
    /// </summary>
    public bool IsDirect { get; set; } = true;

    /// <summary>
    /// True if the member announced that it is leaving and no longer responds, so its process has ended.
    /// </summary>
    public bool IsGone { get; set; }

    public ClockVerdict ClockVerdict { get; } = new();

    public RoundTripEstimate RoundTrip { get; } = new();

    public ClockSkewEstimate Clock { get; } = new();

    public long Probes { get; set; }

    public long LostProbes { get; set; }

    public NodeId Id => Record.Id;

    public string Address => Record.Address;

    /// <summary>True if the member can be contacted: it has not failed, and it has not finished leaving.</summary>
    public bool IsPresent => Liveness != Liveness.Failed && !IsGone;

    /// <summary>
    /// True if the member has failed or announced that it is leaving. Nothing more is expected of it, but it stays
    /// listed for operators.
    /// </summary>
    public bool IsPast => Liveness == Liveness.Failed || Record.State == NodeState.Leaving;

    public NodeState State => Liveness == Liveness.Failed ? NodeState.Failed : Record.State;

    public MemberUpdate ToUpdate(TimeSpan now) =>
        new(Record, Liveness, Accusers, IsPast && now > Since ? now - Since : TimeSpan.Zero);
}
