using Cairn.Tables.Streaming;
using Cairn.Telemetry.Metrics;

namespace Cairn.TablesApi.Metrics;

/// <summary>The metrics of Kafka sources.</summary>
/// <remarks>Invariant: the sum of a metric over all sources is meaningful, so alerts work without names too.</remarks>
internal static class SourceSeries
{
    public const string Label = "source";

    private static readonly (MetricFamily Family, Func<SourceMetrics, long?> GetValue)[] Rows =
    [
        (Gauge("lag", "Unread offsets in this node's partitions of a Kafka source, unless it is paused or stopped."),
            source => source.State is SourceState.Paused or SourceState.Stopped ? null : source.Lag),
        (Gauge("paused", "Kafka sources that are paused."), source => source.State == SourceState.Paused ? 1 : 0),
        (Gauge("failing", "Kafka sources that have an error on this node, which keeps retrying."),
            source => source.State == SourceState.Failing ? 1 : 0),
        (Gauge("stopped", "Kafka sources that have stopped and need an operator."),
            source => source.State == SourceState.Stopped ? 1 : 0),
        (Counter("rows", "Rows that this node has written or deleted for Kafka messages."), source => source.Rows),
        (Counter("misfits", "Rows from Kafka that this node has written with a value in the column _rest."), source => source.Misfits),
        (Counter("rejected", "Kafka messages that this node has rejected."), source => source.Rejected),
        (Counter("errors", "Failed attempts of this node to read or store Kafka messages."), source => source.Errors),
    ];

    public static IEnumerable<MetricFamily> Families => Rows.Select(row => row.Family);

    public static void Write(MetricWriter writer, IReadOnlyList<SourceMetrics> sources, bool showsNames)
    {
        foreach ((MetricFamily family, Func<SourceMetrics, long?> getValue) in Rows)
        {
            writer.Begin(family);
            SourceMetrics[] known = [.. sources.Where(source => getValue(source) is not null)];
            if (showsNames)
            {
                Array.ForEach(known, source => writer.Add(getValue(source)!.Value, (Label, source.Name)));
            }
            else if (known.Length > 0 || sources.Count == 0)
            {
                writer.Add(known.Sum(getValue)!.Value, (Label, TableMetrics.OtherTables));
            }
        }
    }

    private static MetricFamily Gauge(string name, string help) =>
        new($"miniodb_source_{name}", MetricKind.Gauge, help);

    private static MetricFamily Counter(string name, string help) =>
        new($"miniodb_source_{name}_total", MetricKind.Counter, help);
}
