using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Membership;

/// <summary>What one node reports to another about a member: the member's record and its liveness.</summary>
/// <param name="Record">The latest record that the sender knows.</param>
/// <param name="Liveness">What the sender believes about the member. It applies to this incarnation only.</param>
/// <param name="Accusers">
/// The nodes that independently found the member unresponsive, at most <see cref="MembershipLimits.MaxAccusers"/>.
/// </param>
/// <param name="Age">
/// The time since the member failed or left, sent in whole seconds. If each receiver started counting from zero
/// instead, members that are long gone would be passed from node to node forever.
/// </param>
internal sealed record MemberUpdate(
    MemberRecord Record, Liveness Liveness, IReadOnlyList<NodeId> Accusers, TimeSpan Age);
