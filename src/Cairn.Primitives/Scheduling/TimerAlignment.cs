namespace Cairn.Primitives.Scheduling;

/// <summary>Lets periodic work run at the same moments, because waking a process costs more than most idle checks do.</summary>
public static class TimerAlignment
{
    /// <summary>Returns the delay until the wall clock reaches a multiple of the period: from 0.1 to 1.1 periods.</summary>
    /// <remarks>A multiple that is very close is skipped. Otherwise a timer that fires slightly early would run its work twice.</remarks>
    public static TimeSpan GetAlignedDelay(this TimeProvider time, TimeSpan period)
    {
        ArgumentNullException.ThrowIfNull(time);
        return GetAlignedDelay(time.GetUtcNow(), period);
    }

    /// <summary>Returns the same delay for a caller that has already read the clock.</summary>
    public static TimeSpan GetAlignedDelay(DateTimeOffset now, TimeSpan period)
    {
        TimeSpan left = period - new TimeSpan(now.Ticks % period.Ticks);
        return left < period / 10 ? left + period : left;
    }
}
