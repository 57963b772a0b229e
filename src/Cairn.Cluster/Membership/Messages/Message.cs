using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Membership.Messages;

/// <summary>A message without its updates.</summary>
/// <remarks>
/// The sender's incarnation and run show the receiver at once whether its record of the sender is out of date.
/// </remarks>
internal sealed record Message
{
    public required MessageKind Kind { get; init; }

    public Guid Cluster { get; init; }

    public required NodeId Sender { get; init; }

    public ulong Run { get; init; }

    public ulong Incarnation { get; init; }

    public required string SenderAddress { get; init; }

    /// <summary>The intended receiver. An empty ID means whichever node is at the address.</summary>
    public NodeId Target { get; init; }

    /// <summary>A number that the sender of a request chooses and that the response repeats.</summary>
    public uint Sequence { get; init; }

    /// <summary>The sender's clock, in milliseconds since 1970.</summary>
    public long WallClockMs { get; init; }

    /// <summary>In a PingRequest, the node to ping.</summary>
    public NodeId Subject { get; init; }

    /// <summary>In a PingRequest, the address of the node to ping.</summary>
    public string SubjectAddress { get; init; } = "";

    /// <summary>In a Sync, whether the sender wants the receiver's state in return.</summary>
    public bool WantsReply { get; init; }
}
