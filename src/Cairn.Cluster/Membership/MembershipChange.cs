using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Membership;

/// <summary>One membership change, described for operators.</summary>
/// <param name="Kind">What changed.</param>
/// <param name="Node">The node that the change is about.</param>
/// <param name="Address">The current or last address of that node.</param>
/// <param name="Detail">Further explanation. It is empty if the kind says everything.</param>
public sealed record MembershipChange(MembershipChangeKind Kind, NodeId Node, string Address, string Detail = "");
