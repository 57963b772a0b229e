using System.Collections.Concurrent;
using Cairn.Primitives.Memory;

namespace Cairn.Security.Limits;

/// <summary>All allowances of a node: one for each rule that has been used since the node started.</summary>
/// <remarks>
/// Purpose: a limit holds for the whole cluster, but no request waits for another node. Each node reports what it has admitted, and
/// the others take that from their own token buckets, going into debt if necessary. A node that admits nothing sends nothing.
/// Failure: a lost report is not repeated. At worst, each node admits the full rate.
/// Concurrency: any thread.
/// See: docs/access/rate-limits.md.
/// </remarks>
public sealed class Allowances(TimeProvider time)
{
    /// <summary>This is well below the burst of one second, so that the nodes rarely spend the same tokens.</summary>
    private static readonly TimeSpan ReportDelay = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<LimitRule, Allowance> _byRule = new();
    private readonly ConcurrentDictionary<MemoryShare, MemoryShare> _memory = new();
    private bool _isReportScheduled;

    public TimeProvider Time => time;

    public IEnumerable<Allowance> All => _byRule.Values;

    /// <summary>Sends a report to the other nodes.</summary>
    public Func<Consumption[], Task>? SendAsync { get; set; }

    /// <summary>Returns the throttle for one request, or null if none of its rules limits a rate.</summary>
    /// <param name="rules">The narrowest rule comes first.</param>
    public Throttle? FindThrottle(IEnumerable<LimitRule> rules)
    {
        Allowance[] applied = [.. rules.Where(rule => rule.Limits.RequestsPerSecond > 0 || rule.Limits.BytesPerSecond > 0).Select(Get)];
        return applied.Length == 0 ? null : new Throttle(this, applied);
    }

    /// <summary>Returns the part of a memory share that all transfers with a bandwidth limit may hold together.</summary>
    /// <remarks>
    /// Slowed transfers hold their buffers for long, so a quarter is kept for other requests. The waiters need no bound here, because
    /// each of them already has a lease in the part of its rule.
    /// </remarks>
    public MemoryShare GetLimitedShare(MemoryShare share) => _memory.GetOrAdd(
        share,
        static (whole, clock) =>
            new MemoryShare(whole.CapacityBytes / 4 * 3, int.MaxValue, clock) { MaxLeases = Math.Max(1, whole.MaxLeases / 4 * 3) },
        time);

    /// <summary>Applies the report of another node.</summary>
    public void Apply(IEnumerable<Consumption> report)
    {
        foreach (Consumption consumption in report)
        {
            Get(consumption.Rule).Apply(consumption);
        }
    }

    internal void ScheduleReport()
    {
        if (SendAsync is { } sendAsync && !Interlocked.Exchange(ref _isReportScheduled, true))
        {
            _ = ReportAsync(sendAsync);
        }
    }

    private Allowance Get(LimitRule rule) => _byRule.GetOrAdd(rule, static (added, clock) => new Allowance(added, clock), time);

    private async Task ReportAsync(Func<Consumption[], Task> sendAsync)
    {
        await Task.Delay(ReportDelay, time);

        // The next report does not wait for this one, so a frozen node does not delay the reports to the others.
        Interlocked.Exchange(ref _isReportScheduled, false);
        await sendAsync([.. All.Select(allowance => allowance.TakeUnreported()).Where(used => used.Requests != 0 || used.Bytes != 0)]);
    }
}
