namespace Cairn.Client.Admin;

/// <summary>Metrics of the past, as columns.</summary>
public sealed record MetricHistory
{
    public required DateTimeOffset AsOf { get; init; }

    /// <summary>Nodes that did not answer. The values lack their share.</summary>
    public required IReadOnlyList<string> Missing { get; init; }

    /// <summary>The length of an interval.</summary>
    public required int StepSeconds { get; init; }

    /// <summary>The start of each interval, in seconds since 1970.</summary>
    public required IReadOnlyList<long> Times { get; init; }

    /// <summary>For each name a value for each interval; null where nothing was measured.</summary>
    public required IReadOnlyDictionary<string, double?[]> Series { get; init; }

    /// <summary>Oldest first.</summary>
    public required IReadOnlyList<MetricMark> Marks { get; init; }
}
