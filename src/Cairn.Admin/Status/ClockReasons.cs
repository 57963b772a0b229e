using System.Globalization;
using Cairn.Client.Admin;
using Cairn.Cluster.Membership;

namespace Cairn.Admin.Status;

/// <summary>What clocks that are off mean for the readiness of a node.</summary>
/// <remarks>
/// Invariant: a node is only unready for its clock where more than half of the clocks agree on another time. Otherwise
/// nobody knows which are wrong, and all nodes might go.
/// </remarks>
internal static class ClockReasons
{
    public static readonly TimeSpan NamedSkew = TimeSpan.FromSeconds(10);

    /// <summary>Signatures are refused from 15 minutes on, and clients' clocks are off too.</summary>
    private static readonly TimeSpan BlockingSkew = TimeSpan.FromMinutes(5);

    /// <param name="members">All nodes, this one included. What was known of the clock of a node that is gone does not count.</param>
    /// <param name="ownAddress">The cluster address of this node.</param>
    public static IEnumerable<ReadinessReason> Find(IEnumerable<MemberStatus> members, string? ownAddress)
    {
        MemberStatus[] clocks =
            [.. members.Where(member => member is { ClockDeviation: not null, Member.State: not NodeState.Failed })];
        int right = clocks.Count(clock => clock.ClockDeviation!.Value.Duration() <= BlockingSkew);
        foreach (MemberStatus clock in clocks.Where(clock => clock.ClockDeviation!.Value.Duration() > NamedSkew))
        {
            TimeSpan deviation = clock.ClockDeviation!.Value;
            bool isOwn = clock.Member.Address == ownAddress;
            yield return new ReadinessReason(
                "clockSkew",
                isOwn && deviation.Duration() > BlockingSkew && right * 2 > clocks.Length,
                Describe(isOwn ? "this node" : "another node", deviation));
        }
    }

    public static string Describe(string node, TimeSpan deviation)
    {
        string seconds = deviation.Duration().TotalSeconds.ToString("F0", CultureInfo.InvariantCulture);
        return $"The clock of {node} is {seconds} s {(deviation > TimeSpan.Zero ? "ahead of" : "behind")} the median of all clocks. "
            + "Correct the clock. The skew does not affect the order of writes.";
    }
}
