using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>The agreed layout with which a node starts.</summary>
/// <param name="Deployment">The id of the store, which is the same on all nodes.</param>
/// <param name="Layout">The layout, in which every drive of this node has a place.</param>
/// <param name="Watch">Reports later layouts.</param>
/// <param name="Register">Changes the layout.</param>
public sealed record FormedLayout(DeploymentId Deployment, StoreLayout Layout, LayoutWatch Watch, ILayoutRegister Register)
{
    /// <summary>Whether this node has created the store and must still set it up, possibly after a restart.</summary>
    public bool IsNewStore { get; init; }

    /// <summary>The name that the only node of the store has given up during this start, or null.</summary>
    public string? FormerName { get; init; }
}
