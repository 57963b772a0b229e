using System.Globalization;

namespace Cairn.Cluster.Membership;

/// <summary>The timing and limits of membership. All nodes should use the same values.</summary>
public sealed record MembershipOptions
{
    /// <summary>How often updates are gossiped, and how often a failed member or a seed is contacted.</summary>
    public TimeSpan GossipPeriod { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How often a node exchanges its full state with one other node, to repair what gossip has lost.
    /// </summary>
    public TimeSpan HeartbeatPeriod { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a suspected node has until it is declared failed, if other nodes confirm the suspicion. Without
    /// confirmation, it has twice as long.
    /// </summary>
    public TimeSpan FailedAfter { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// How often a node probes one other node. Together with the timeout, this determines how soon an unresponsive node
    /// is noticed.
    /// </summary>
    public TimeSpan ProbePeriod { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// The minimum time to wait for a response before other members are asked to probe. They get twice as long. The
    /// timeout grows with the measured round-trip time, and the default outlasts a garbage collection.
    /// </summary>
    public TimeSpan ProbeTimeout { get; init; } = TimeSpan.FromMilliseconds(150);

    /// <summary>The number of members that are asked to probe an unresponsive one.</summary>
    public int IndirectProbes { get; init; } = 3;

    /// <summary>The number of members that each round of gossip is sent to.</summary>
    public int GossipFanout { get; init; } = 3;

    /// <summary>Each update is sent this many times for each binary digit of the number of members.</summary>
    public int RetransmitFactor { get; init; } = 3;

    /// <summary>How long a member that failed or left stays listed. It can still return at any time.</summary>
    public TimeSpan ForgetAfter { get; init; } = TimeSpan.FromHours(24);

    /// <summary>A clock that differs from the median of all clocks by more than this is reported.</summary>
    public TimeSpan ClockSkewLimit { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The maximum number of members other than this node. Further members are refused, and the refusals are counted.
    /// </summary>
    public int MaxMembers { get; init; } = 1_024;

    /// <summary>Checks the options.</summary>
    /// <returns>One sentence for each problem. The list is empty if the options are valid.</returns>
    public IReadOnlyList<string> Validate()
    {
        var problems = new List<string>();
        Demand(GossipPeriod, nameof(GossipPeriod), TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(10));
        Demand(HeartbeatPeriod, nameof(HeartbeatPeriod), GossipPeriod, TimeSpan.FromHours(1));
        Demand(FailedAfter, nameof(FailedAfter), HeartbeatPeriod, TimeSpan.FromDays(1));
        Demand(ProbePeriod, nameof(ProbePeriod), TimeSpan.FromMilliseconds(10), FailedAfter / 4);
        Demand(ProbeTimeout, nameof(ProbeTimeout), TimeSpan.FromMilliseconds(1), FailedAfter / 4);
        Demand(ForgetAfter, nameof(ForgetAfter), FailedAfter, TimeSpan.FromDays(3650));
        Demand(ClockSkewLimit, nameof(ClockSkewLimit), TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(365));
        DemandCount(IndirectProbes, nameof(IndirectProbes), 0, 16);
        DemandCount(GossipFanout, nameof(GossipFanout), 1, 16);
        DemandCount(RetransmitFactor, nameof(RetransmitFactor), 1, 16);
        DemandCount(MaxMembers, nameof(MaxMembers), 1, 16_384);
        return problems;

        void Demand(TimeSpan value, string name, TimeSpan least, TimeSpan most)
        {
            if (value < least || value > most)
            {
                problems.Add(string.Create(
                    CultureInfo.InvariantCulture, $"Membership:{name} is {value}; accepted: {least} to {most}."));
            }
        }

        void DemandCount(int value, string name, int least, int most)
        {
            if (value < least || value > most)
            {
                problems.Add(string.Create(
                    CultureInfo.InvariantCulture, $"Membership:{name} is {value}; accepted: {least} to {most}."));
            }
        }
    }
}
