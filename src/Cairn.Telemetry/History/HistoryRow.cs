using Cairn.Telemetry.Metrics;

namespace Cairn.Telemetry.History;

/// <summary>What one node measured in one interval. Part of the format on drives and between nodes.</summary>
/// <remarks>Rows hold counts and not rates or percentiles, because only counts can be added over time and over nodes.</remarks>
public sealed record HistoryRow
{
    private const int MostSites = 6;

    /// <summary>The start of the interval, in seconds since 1970.</summary>
    public long Time { get; init; }

    /// <summary>How much of the interval the node measured.</summary>
    public double Seconds { get; init; }

    /// <summary>By <see cref="HistoryCounter"/>.</summary>
    public required long[] Counts { get; init; }

    /// <summary>Requests by the time to their first byte, in the classes of <see cref="DurationBounds"/>.</summary>
    public required long[] FirstBytes { get; init; }

    /// <summary>The highest mean time of a call that one of the node's drives had in any sample.</summary>
    public long? SlowestDriveMicroseconds { get; init; }

    /// <summary>The peak.</summary>
    public long MemoryBytes { get; init; }

    /// <summary>The last known value for the whole store, like the following ones.</summary>
    public long? UsedBytes { get; init; }

    public long? Versions { get; init; }

    /// <summary>By the name of another site: the longest that a change has waited for it. Null in a store that is no site.</summary>
    public IReadOnlyDictionary<string, long>? SitesBehindMilliseconds { get; init; }

    public long this[HistoryCounter counter] => Counts.ElementAtOrDefault((int)counter);

    /// <summary>Extends this row by a later one.</summary>
    public HistoryRow Merge(HistoryRow later) => this with
    {
        Seconds = Seconds + later.Seconds,
        Counts = Add(Counts, later.Counts),
        FirstBytes = Add(FirstBytes, later.FirstBytes),
        SlowestDriveMicroseconds = new[] { SlowestDriveMicroseconds, later.SlowestDriveMicroseconds }.Max(),
        MemoryBytes = Math.Max(MemoryBytes, later.MemoryBytes),
        UsedBytes = later.UsedBytes ?? UsedBytes,
        Versions = later.Versions ?? Versions,
        SitesBehindMilliseconds = later.SitesBehindMilliseconds is { } sites
            ? KeepFurthestBehind(sites.Concat(SitesBehindMilliseconds ?? sites))
            : SitesBehindMilliseconds,
    };

    /// <summary>The highest value of each site, for the few that are furthest behind: rows have to stay small.</summary>
    public static Dictionary<string, long> KeepFurthestBehind(IEnumerable<KeyValuePair<string, long>> sites) =>
        sites.OrderByDescending(site => site.Value).DistinctBy(site => site.Key).Take(MostSites).ToDictionary();

    // Another release may know more counters.
    private static long[] Add(long[] left, long[] right) =>
        left.Length < right.Length ? Add(right, left) : [.. left.Select((count, index) => count + right.ElementAtOrDefault(index))];
}
