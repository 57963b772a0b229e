using Cairn.Cluster.Topology;
using Cairn.Drives;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>What a node tells the others of itself before there is a store.</summary>
/// <param name="Name">What the arguments call it.</param>
/// <param name="Arguments">What it was started with, as far as all must agree on it.</param>
/// <param name="Drives">Its drives by position.</param>
public sealed record NodeDescription(string Name, ClusterArguments Arguments, IReadOnlyList<DriveId> Drives)
{
    /// <summary>The zone that the node was started with. It is empty if there is none.</summary>
    public string Zone { get; init; } = "";

    /// <summary>The sizes of its drives when it started. Drives that did not respond are missing.</summary>
    public IReadOnlyDictionary<DriveId, DriveUsage> Usages { get; init; } = new Dictionary<DriveId, DriveUsage>();
}
