namespace Cairn.Telemetry.Metrics;

/// <summary>The classes by which histograms count durations.</summary>
/// <remarks>
/// A small request takes about a millisecond, one that waits for a disk ten, and clients give up after a minute. All bounds that
/// MinIO uses are among them, so that its names can be served from the same counts.
/// </remarks>
public static class DurationBounds
{
    private static readonly double[] InSeconds = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 60];

    private static readonly long[] InTicks = [.. InSeconds.Select(seconds => (long)(seconds * TimeSpan.TicksPerSecond))];

    /// <summary>Upper bounds, which belong to their classes.</summary>
    public static ReadOnlySpan<double> Seconds => InSeconds;

    /// <summary>The classes, with the last one for everything beyond the bounds.</summary>
    public static int Count => InSeconds.Length + 1;

    /// <summary>The class of a duration.</summary>
    public static int Find(TimeSpan duration)
    {
        int index = 0;
        while (index < InTicks.Length && duration.Ticks > InTicks[index])
        {
            index++;
        }

        return index;
    }
}
