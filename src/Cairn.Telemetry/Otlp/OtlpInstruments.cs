using System.Diagnostics.Metrics;
using Cairn.Telemetry.Metrics;

namespace Cairn.Telemetry.Otlp;

/// <summary>Offers all of Cairn's metrics to the OpenTelemetry SDK, under the names that Prometheus sees.</summary>
/// <remarks>The SDK reads counters and gauges when it exports. It cannot read a finished histogram, so it gets each duration.</remarks>
public sealed class OtlpInstruments : IDisposable
{
    private readonly Meter _meter = new(OtlpExport.Scope);
    private readonly Histogram<double> _duration;
    private readonly Histogram<double> _firstByte;
    private (object Reading, Measurements Values)? _last;

    public OtlpInstruments()
    {
        _duration = CreateHistogram(CairnMetrics.RequestSeconds);
        _firstByte = CreateHistogram(CairnMetrics.FirstByteSeconds);
    }

    /// <param name="read">Returns the current values, and the same instance for as long as they are cached.</param>
    /// <param name="write">Writes all metrics of a reading.</param>
    public void Observe<TReading>(Func<Task<TReading>> read, Action<MetricWriter, TReading> write)
        where TReading : class
    {
        foreach (MetricFamily family in CairnMetrics.All)
        {
            if (family.Kind == MetricKind.Counter)
            {
                _meter.CreateObservableCounter(family.Name, () => Read(read, write, family), description: family.Help);
            }
            else if (family.Kind == MetricKind.Gauge)
            {
                _meter.CreateObservableGauge(family.Name, () => Read(read, write, family), description: family.Help);
            }
        }
    }

    public void Record(OperationCounters operation, TimeSpan firstByte, TimeSpan duration)
    {
        KeyValuePair<string, object?> api = new("api", operation.Api);
        KeyValuePair<string, object?> name = new("operation", operation.Operation);
        _duration.Record(duration.TotalSeconds, api, name);
        _firstByte.Record(firstByte.TotalSeconds, api, name);
    }

    public void Dispose() => _meter.Dispose();

    private Histogram<double> CreateHistogram(MetricFamily family) => _meter.CreateHistogram(
        family.Name,
        description: family.Help,
        advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [.. DurationBounds.Seconds] });

    // The SDK asks for one metric after the other on a thread of its own, which may block.
    private List<Measurement<double>> Read<TReading>(Func<Task<TReading>> read, Action<MetricWriter, TReading> write, MetricFamily family)
        where TReading : class
    {
        TReading reading = read().GetAwaiter().GetResult();
        if (_last is not { } last || !ReferenceEquals(last.Reading, reading))
        {
            _last = last = (reading, new Measurements());
            write(last.Values, reading);
        }

        return last.Values.ByFamily.GetValueOrDefault(family) ?? [];
    }

    private sealed class Measurements : MetricWriter
    {
        private List<Measurement<double>> _current = [];

        public Dictionary<MetricFamily, List<Measurement<double>>> ByFamily { get; } = [];

        public override void Begin(MetricFamily family) => ByFamily[family] = _current = [];

        public override void Add(double value, params ReadOnlySpan<(string Name, string Value)> labels) => _current.Add(
            new Measurement<double>(value, labels.ToArray().Select(label => new KeyValuePair<string, object?>(label.Name, label.Value))));

        public override void Add(in HistogramReading histogram, params ReadOnlySpan<(string Name, string Value)> labels)
        {
            // The SDK has its own histograms: see Record.
        }
    }
}
