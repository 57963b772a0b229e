namespace Cairn.Cluster.Membership;

/// <summary>The view of a member, with the measurements that operators need.</summary>
/// <param name="Member">The member.</param>
/// <param name="Silence">
/// The time since the last message from the member, or null if there has been none. It is zero for this node.
/// </param>
/// <param name="RoundTrip">The mean round-trip time, or null before the first response.</param>
/// <param name="ClockSkew">
/// How far the member's clock is ahead of this node's, or null before the first response.
/// </param>
/// <param name="ClockError">The maximum error of the skew.</param>
/// <param name="ClockDeviation">
/// How far the member's clock is ahead of the median of all clocks, or null before the first response.
/// </param>
public sealed record MemberStatus(
    MemberView Member,
    TimeSpan? Silence,
    TimeSpan? RoundTrip,
    TimeSpan? ClockSkew,
    TimeSpan ClockError,
    TimeSpan? ClockDeviation)
{
    /// <summary>How often this node has probed the member.</summary>
    public long Probes { get; init; }

    /// <summary>The number of probes whose first ping timed out.</summary>
    public long LostProbes { get; init; }
}
