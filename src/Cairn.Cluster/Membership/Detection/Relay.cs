using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Membership.Detection;

/// <summary>A ping that this node sends on behalf of another node.</summary>
/// <param name="Sequence">The sequence number of this node's ping.</param>
/// <param name="Subject">The node that was pinged.</param>
/// <param name="Requester">The node that requested the ping.</param>
/// <param name="RequesterAddress">The address to send the result to.</param>
/// <param name="RequestSequence">The sequence number of the request, which the result repeats.</param>
internal sealed record Relay(
    uint Sequence, NodeId Subject, NodeId Requester, string RequesterAddress, uint RequestSequence)
{
    /// <summary>
    /// When the next step is due. The first step sends a Nack, and the second one abandons the relay.
    /// </summary>
    public required TimeSpan NextStep { get; set; }

    /// <summary>True once a Nack was sent, which shows the requester that at least this node is responsive.</summary>
    public bool IsNacked { get; set; }
}
