using Cairn.Admin.Status;
using Cairn.Telemetry.Metrics;

namespace Cairn.Admin.Metrics;

/// <summary>A value under the names that MinIO gives it.</summary>
/// <param name="Kind">How it is to be read.</param>
/// <param name="Help">What it says, as a sentence.</param>
/// <param name="Write">Adds the values; each has the label "server" in front of its own.</param>
internal sealed record MinioMetric(MetricKind Kind, string Help, Action<MetricText, MetricReading> Write)
{
    /// <summary>The collection and the name in version 2 of its paths; null where it has none.</summary>
    public (string Collection, string Name)? Second { get; init; }

    /// <summary>The same of version 3, where the collection is a path.</summary>
    public (string Collection, string Name)? Third { get; init; }
}
