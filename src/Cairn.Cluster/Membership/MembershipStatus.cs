namespace Cairn.Cluster.Membership;

/// <summary>The state of membership for operators, created on demand.</summary>
public sealed record MembershipStatus
{
    /// <summary>All members, including this node, sorted by ID.</summary>
    public required IReadOnlyList<MemberStatus> Members { get; init; }

    /// <summary>
    /// The score is 0 if this node trusts its timeouts. Each step above that makes it slower to suspect other nodes.
    /// </summary>
    public required int HealthScore { get; init; }

    /// <summary>How often this node had to refute a claim that it is unresponsive.</summary>
    public required long Refutations { get; init; }

    /// <summary>Messages sent, by kind.</summary>
    public required IReadOnlyDictionary<string, long> Sent { get; init; }

    /// <summary>Messages received, by kind.</summary>
    public required IReadOnlyDictionary<string, long> Received { get; init; }

    /// <summary>Messages, or parts of messages, that were ignored, by reason.</summary>
    public required IReadOnlyDictionary<string, long> Refused { get; init; }
}
