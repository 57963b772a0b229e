namespace Cairn.Telemetry.Metrics;

/// <summary>How the values of a metric are to be read.</summary>
public enum MetricKind
{
    /// <summary>Goes up and down.</summary>
    Gauge = 0,

    /// <summary>Only grows while a process runs, and begins at zero with the next one.</summary>
    Counter,

    /// <summary>Counts events by their size.</summary>
    Histogram,
}
