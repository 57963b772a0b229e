using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Membership;

/// <summary>The identity of this node at startup.</summary>
public sealed record LocalMember
{
    /// <summary>The ID is stored on the node's drives, so it survives restarts.</summary>
    public required NodeId Id { get; init; }

    /// <summary>The address of this node's cluster port, in the form that the link uses.</summary>
    public required string Address { get; init; }

    /// <summary>The address at which clients reach this node. It is empty if none is configured.</summary>
    public string PublicAddress { get; init; } = "";

    /// <summary>The failure domain that contains this node. It is empty if none is configured.</summary>
    public string Zone { get; init; } = "";

    public string ProgramVersion { get; init; } = "";

    /// <summary>
    /// The ID of the cluster. Messages from another cluster are refused. An empty ID on either side matches every
    /// cluster, because a node that has no deployment yet must be able to find one.
    /// </summary>
    public Guid Cluster { get; init; }

    /// <summary>
    /// The addresses at which to look for other nodes, in the form that the link uses. They may include this node's own
    /// address, even under another name. This node keeps contacting a seed until it knows of a present member there.
    /// </summary>
    public IReadOnlyList<string> Seeds { get; init; } = [];

    /// <summary>
    /// Bytes that membership passes on without interpreting them, at most
    /// <see cref="MembershipLimits.MaxMetadataBytes"/>.
    /// </summary>
    public ReadOnlyMemory<byte> Metadata { get; init; }
}
