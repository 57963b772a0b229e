namespace Cairn.Cluster.Membership.Detection;

/// <summary>How far this node should trust its own timeouts.</summary>
/// <remarks>
/// Purpose: to a node that is short of CPU time or network capacity, all other nodes seem unresponsive. Such a node
/// notices that even the members that it asks for indirect probes do not respond. It then lengthens its timeouts
/// instead of suspecting healthy members.
/// Invariant: the score is between 0 (healthy) and Worst.
/// See: Lifeguard, 4.1 (local health multiplier).
/// </remarks>
internal sealed class LocalHealth
{
    private const int Worst = 4;

    /// <summary>The score is 0 when this node is healthy, and higher when it is not.</summary>
    public int Score { get; private set; }

    /// <summary>The factor by which the probe period and the probe timeout are lengthened.</summary>
    public int Multiplier => Score + 1;

    public void Improve() => Score = Math.Max(0, Score - 1);

    public void Worsen() => Score = Math.Min(Worst, Score + 1);
}
