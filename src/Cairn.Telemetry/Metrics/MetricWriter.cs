namespace Cairn.Telemetry.Metrics;

/// <summary>Takes the values of metrics, one metric after the other, for one kind of monitoring system.</summary>
public abstract class MetricWriter
{
    /// <summary>Begins a metric; the values follow.</summary>
    public abstract void Begin(MetricFamily family);

    /// <summary>Adds a value to the metric that was begun last.</summary>
    public abstract void Add(double value, params ReadOnlySpan<(string Name, string Value)> labels);

    /// <summary>Adds a histogram to the metric that was begun last.</summary>
    public abstract void Add(in HistogramReading histogram, params ReadOnlySpan<(string Name, string Value)> labels);

    /// <summary>Writes a metric that has one value, or none when that is not known.</summary>
    public void Write(MetricFamily family, double? value)
    {
        if (value is { } known)
        {
            Begin(family);
            Add(known);
        }
    }
}
