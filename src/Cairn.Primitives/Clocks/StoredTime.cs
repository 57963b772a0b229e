namespace Cairn.Primitives.Clocks;

/// <summary>The rule for a stored time that lies in the future: it came from a wrong clock, so nothing waits for it.</summary>
/// <remarks>See: docs/design/clocks.md.</remarks>
public static class StoredTime
{
    /// <summary>Two nodes can differ by this much, because each may be one tolerance away from the cluster's time.</summary>
    public static readonly TimeSpan MaxSkew = 2 * NodeClock.Tolerance;

    /// <summary>The margin for decisions that delete data or end access. It covers a clock in the wrong time zone.</summary>
    public static readonly TimeSpan WideSkew = TimeSpan.FromDays(1);

    /// <summary>An earlier clock is older than this code. It was reset, as by an empty battery, and proves nothing.</summary>
    public static readonly DateTimeOffset EarliestClock = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Whether a clock shows a time that is certainly in the past.</summary>
    public static bool IsReset(DateTimeOffset now) => now < EarliestClock;

    /// <summary>Whether a stored time is further in the future than the clocks of a healthy store can differ.</summary>
    public static bool IsAheadOf(this DateTimeOffset stored, DateTimeOffset now) => stored.IsAheadOf(now, MaxSkew);

    /// <summary>Whether a stored time is further in the future than a margin.</summary>
    public static bool IsAheadOf(this DateTimeOffset stored, DateTimeOffset now, TimeSpan margin) =>
        stored - now > margin && !IsReset(now);

    /// <summary>Returns the stored time, or the present time if the stored one is ahead.</summary>
    public static DateTimeOffset LimitTo(this DateTimeOffset stored, DateTimeOffset now) =>
        stored.IsAheadOf(now) ? now : stored;
}
