namespace Cairn.Cluster.Membership.Detection;

/// <summary>
/// Finds a reference time that shows which clock is wrong, and not merely which clocks differ from this node's.
/// </summary>
/// <remarks>
/// The reference is the median of all clocks, including this node's. It is correct as long as most clocks are. With
/// only two clocks, nobody can tell which one is wrong, because both are equally far from the median.
/// </remarks>
internal static class ClockConsensus
{
    /// <summary>Computes the median of the members' skews and our own (zero).</summary>
    public static TimeSpan ComputeMedian(IEnumerable<TimeSpan> skews)
    {
        TimeSpan[] sorted = [.. skews.Append(TimeSpan.Zero).Order()];
        int middle = sorted.Length / 2;
        return sorted.Length % 2 == 1
            ? sorted[middle]
            : sorted[middle - 1] + ((sorted[middle] - sorted[middle - 1]) / 2);
    }
}
