namespace Cairn.Cluster.Membership.Detection;

/// <summary>Computes how long a suspected member has to refute the suspicion.</summary>
/// <remarks>
/// Purpose: a single accuser may itself have the bad link, so the timeout is longer for one accuser than for several.
/// See: Dadgar, Phillips, Currey, "Lifeguard: Local Health Awareness for More Accurate Failure Detection", 2018, 4.2.
/// Deviation: the shortest timeout does not depend on the number of members, because operators set it.
/// </remarks>
internal static class Suspicion
{
    private const int LongestFactor = 2;

    /// <summary>Computes the time from suspicion to failure.</summary>
    /// <param name="shortest">The timeout that applies once all expected confirmations have arrived.</param>
    /// <param name="confirmations">The number of accusers other than the first.</param>
    /// <param name="possible">The number of members that could confirm the suspicion.</param>
    public static TimeSpan ComputeTimeout(TimeSpan shortest, int confirmations, int possible)
    {
        int expected = Math.Min(MembershipLimits.MaxAccusers - 1, possible);
        if (confirmations >= expected)
        {
            return shortest;
        }

        TimeSpan longest = shortest * LongestFactor;
        return longest - ((longest - shortest) * (Math.Log(confirmations + 1) / Math.Log(expected + 1)));
    }
}
