using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>What a node comes to when it starts.</summary>
/// <param name="Deployment">Of the store: the same on all nodes.</param>
/// <param name="Layout">Agreed; all drives of this node have their places in it.</param>
/// <param name="Watch">For what is agreed later.</param>
/// <param name="Register">For what is to be changed.</param>
public sealed record FormedLayout(DeploymentId Deployment, StoreLayout Layout, LayoutWatch Watch, ILayoutRegister Register);
