using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Safety;

/// <summary>What one node knows about the drives of the store. Nodes send it to each other, so fields are never renamed.</summary>
/// <param name="Drives">All drives of the node's layout, by id.</param>
/// <param name="Stalled">The ids of the node's own drives that are open but do not complete writes.</param>
/// <param name="HasDamage">The node knows of an object with damaged shards that has not been repaired yet.</param>
/// <param name="HasAbandonedWrites">A working drive of the node holds, or may hold, a write that nobody has finished.</param>
internal sealed record NodeView(
    IReadOnlyDictionary<string, DriveView> Drives, IReadOnlyList<string> Stalled, bool HasDamage, bool HasAbandonedWrites);
