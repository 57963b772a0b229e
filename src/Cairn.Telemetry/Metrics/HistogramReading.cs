namespace Cairn.Telemetry.Metrics;

/// <summary>What a histogram of durations has counted.</summary>
/// <param name="Counts">One for each class of <see cref="DurationBounds"/>.</param>
/// <param name="SumSeconds">Of all durations.</param>
public readonly record struct HistogramReading(long[] Counts, double SumSeconds);
