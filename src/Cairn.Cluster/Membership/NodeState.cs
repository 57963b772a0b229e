namespace Cairn.Cluster.Membership;

/// <summary>
/// The stage of a node's life cycle. A node announces every state itself except Failed, which other nodes declare.
/// </summary>
public enum NodeState : byte
{
    /// <summary>The node is running and has not exchanged state with any other member yet.</summary>
    Starting = 1,

    /// <summary>The node has exchanged state with a member, or has no seeds. It does not serve requests yet.</summary>
    Joining = 2,

    /// <summary>The node serves requests.</summary>
    Active = 3,

    /// <summary>
    /// The node is finishing its work before it stops, or has stopped. A lack of responses is not a failure.
    /// </summary>
    Leaving = 4,

    /// <summary>The members have found the node unresponsive for too long.</summary>
    Failed = 5,
}
