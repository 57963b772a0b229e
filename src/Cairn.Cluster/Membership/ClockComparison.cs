using Cairn.Primitives.Clocks;
using Cairn.Primitives.Scheduling;

namespace Cairn.Cluster.Membership;

/// <summary>
/// Passes the clock readings that membership has collected to this node's clock, which adopts the time of the majority.
/// </summary>
/// <remarks>
/// Invariant: a comparison needs the clocks of a majority of the cluster, so an isolated node cannot confirm its own
/// wrong clock.
/// Concurrency: thread-safe.
/// See: docs/design/clocks.md.
/// </remarks>
public sealed class ClockComparison : IDisposable
{
    /// <summary>This is the default period of gossip, so an idle node does not wake up for the comparison alone.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan StartPause = TimeSpan.FromMilliseconds(100);

    /// <summary>Nodes that agreed on the layout respond to a probe well within this time, unless they have stopped since.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);

    private readonly MembershipAgent _agent;
    private readonly NodeClock _clock;
    private readonly Func<int> _countNodes;
    private readonly ITimer _timer;

    /// <param name="agent">Measures the clocks.</param>
    /// <param name="clock">The clock of this node.</param>
    /// <param name="countNodes">Returns the number of nodes in the cluster, including those that are offline.</param>
    public ClockComparison(MembershipAgent agent, NodeClock clock, Func<int> countNodes)
    {
        ArgumentNullException.ThrowIfNull(clock);
        _agent = agent;
        _clock = clock;
        _countNodes = countNodes;
        _timer = clock.CreateTimer(_ => Tick(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Schedule();
    }

    /// <summary>Waits until the clock of a starting node is reliable enough for writes.</summary>
    /// <param name="maxLead">
    /// If most clocks do not agree, the node keeps waiting while its clock is more than this far ahead of another
    /// node's.
    /// </param>
    /// <param name="waiting">Receives what the node is waiting for, if an operator must act.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task WaitAsync(TimeSpan maxLead, Action<string> waiting, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(waiting);
        long began = _clock.GetTimestamp();
        Compare();
        while (!_clock.IsConfirmed)
        {
            if (_clock.GetElapsedTime(began) > StartTimeout)
            {
                if (_clock.UnconfirmedLead is not { } lead || lead <= maxLead)
                {
                    return;
                }

                waiting(
                    $"most clocks to agree: this node's clock is {lead.TotalHours:0} hours ahead of another node's. "
                    + "Correct the wrong clock, or start more nodes");
            }

            ProbeUnmeasured();
            await Task.Delay(StartPause, _clock, cancellationToken);
            Compare();
        }
    }

    public void Dispose() => _timer.Dispose();

    private void Tick()
    {
        Compare();
        Schedule();
    }

    private void Schedule() => _timer.Change(_clock.Machine.GetAlignedDelay(Period), Timeout.InfiniteTimeSpan);

    private void Compare()
    {
        (DateTimeOffset[] others, long timestamp) = _agent.GetClocks();
        if ((others.Length + 1) * 2 > _countNodes())
        {
            _clock.Compare(others, timestamp);
        }
    }

    // The regular probes reach only one member at a time, which would delay the start of a large cluster.
    private void ProbeUnmeasured()
    {
        foreach (MemberStatus status in _agent.GetStatus().Members.Where(status => status.ClockSkew is null))
        {
            _agent.Doubt(status.Member.Address);
        }
    }
}
