namespace Cairn.Federation.Reporting;

/// <summary>How a site stands, as far as this node can tell.</summary>
public enum SiteState
{
    /// <summary>This node is no part of a site yet; another site was not heard of since this node started.</summary>
    Starting,

    /// <summary>It serves, and may lack objects that others have: it is comparing itself with them for the first time.</summary>
    Joining,

    Active,

    /// <summary>It is about to stop.</summary>
    Leaving,

    /// <summary>It is silent. What it misses waits for it.</summary>
    Failed,

    /// <summary>Only of this site: it was removed or replaced, and serves alone.</summary>
    Left,
}
