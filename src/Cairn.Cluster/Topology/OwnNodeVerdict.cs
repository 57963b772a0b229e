namespace Cairn.Cluster.Topology;

/// <summary>The result of looking for this node in the topology.</summary>
/// <param name="Outcome">Whether the node was found.</param>
/// <param name="Node">The node, or null if it was not found.</param>
/// <param name="Reason">Why the node was not found, and what is accepted. It is empty if the node was found.</param>
public sealed record OwnNodeVerdict(OwnNodeOutcome Outcome, TopologyNode? Node, string Reason);
