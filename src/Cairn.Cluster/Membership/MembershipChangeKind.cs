namespace Cairn.Cluster.Membership;

public enum MembershipChangeKind
{
    /// <summary>A previously unknown node appeared.</summary>
    Appeared,

    /// <summary>A node announced a change of its state, address or metadata.</summary>
    Updated,

    /// <summary>The node is unresponsive, and requests should avoid it.</summary>
    Suspected,

    /// <summary>The node is no longer suspected.</summary>
    Cleared,

    Failed,

    /// <summary>A node that was considered failed has announced that it is alive.</summary>
    Returned,

    /// <summary>The node failed or left so long ago that it is no longer listed.</summary>
    Forgotten,

    /// <summary>Two processes at different addresses use one node id.</summary>
    DuplicateNode,

    /// <summary>The clock of the node is too far from the median of all clocks.</summary>
    ClockSkewed,

    /// <summary>The clock of the node is right again.</summary>
    ClockCorrected,

    /// <summary>A message arrived from a node of another cluster.</summary>
    ForeignCluster,
}
