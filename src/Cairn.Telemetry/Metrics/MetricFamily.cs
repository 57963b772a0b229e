namespace Cairn.Telemetry.Metrics;

/// <summary>A metric: one name, with a value for each set of labels.</summary>
/// <param name="Name">As monitoring systems know it; ends in its unit, and in _total if it is a counter.</param>
/// <param name="Kind">How its values are to be read.</param>
/// <param name="Help">What it says, as a sentence.</param>
public sealed record MetricFamily(string Name, MetricKind Kind, string Help);
