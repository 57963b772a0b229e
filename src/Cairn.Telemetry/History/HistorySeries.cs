using Cairn.Telemetry.Metrics;

namespace Cairn.Telemetry.History;

/// <summary>The lines of charts. Each computes one value from the rows that the nodes have for one interval.</summary>
public static class HistorySeries
{
    /// <summary>Stands for one series for each other site, named by this, a colon and the site.</summary>
    public const string SitesBehind = "siteBehindSeconds";

    private const double Microsecond = 1e-6;

    private static IReadOnlyDictionary<string, Func<HistoryRow[], double?>> All { get; } =
        new Dictionary<string, Func<HistoryRow[], double?>>
        {
            ["sentBytesPerSecond"] = rows => Rate(rows, HistoryCounter.SentBytes),
            ["receivedBytesPerSecond"] = rows => Rate(rows, HistoryCounter.ReceivedBytes),
            ["requestsPerSecond"] = rows => Rate(rows, HistoryCounter.Requests),
            ["getsPerSecond"] = rows => RateIfCounted(rows, HistoryCounter.Gets),
            ["putsPerSecond"] = rows => RateIfCounted(rows, HistoryCounter.Puts),
            ["clientErrorShare"] = rows => Ratio(rows, HistoryCounter.ClientErrors, HistoryCounter.Requests) ?? 0,
            ["serverErrorShare"] = rows => Ratio(rows, HistoryCounter.ServerErrors, HistoryCounter.Requests) ?? 0,
            ["firstByteMedianSeconds"] = rows => Quantile(rows, 0.5),
            ["firstByteP99Seconds"] = rows => Quantile(rows, 0.99),
            ["driveMeanSeconds"] = rows => Ratio(rows, HistoryCounter.DriveMicroseconds, HistoryCounter.DriveCalls) * Microsecond,
            ["driveSlowestSeconds"] = rows => rows.Max(row => row.SlowestDriveMicroseconds) * Microsecond,
            ["healedBytesPerSecond"] = rows => Rate(rows, HistoryCounter.HealedBytes),
            ["linkBytesPerSecond"] = rows => Rate(rows, HistoryCounter.LinkBytes),
            ["memoryLargestBytes"] = rows => rows.Max(row => row.MemoryBytes),
            ["memorySmallestBytes"] = rows => rows.Min(row => row.MemoryBytes),
            ["usedBytes"] = rows => rows.Max(row => row.UsedBytes),
            ["versions"] = rows => rows.Max(row => row.Versions),
        };

    public static IReadOnlyList<string> Names { get; } = [.. All.Keys, SitesBehind];

    /// <summary>A value for each interval of the range; null where no node measured.</summary>
    public static Dictionary<string, double?[]> Compute(IEnumerable<string> names, HistoryRange range, IEnumerable<HistoryRow> rows)
    {
        ILookup<long, HistoryRow> byTime = rows.Where(row => row.Seconds > 0).ToLookup(row => row.Time);
        HistoryRow[][] intervals = [.. range.ListTimes().Select(time => byTime[time].ToArray())];
        return names.Distinct()
            .SelectMany(name => name == SitesBehind ? OfSites(intervals) : [KeyValuePair.Create(name, All[name])])
            .ToDictionary(
                line => line.Key, line => Array.ConvertAll(intervals, interval => interval.Length == 0 ? null : line.Value(interval)));
    }

    private static IEnumerable<KeyValuePair<string, Func<HistoryRow[], double?>>> OfSites(HistoryRow[][] intervals) => intervals
        .SelectMany(rows => rows)
        .SelectMany(row => row.SitesBehindMilliseconds?.Keys ?? [])
        .Distinct()
        .Order(StringComparer.Ordinal)
        .Select(site => KeyValuePair.Create<string, Func<HistoryRow[], double?>>($"{SitesBehind}:{site}", rows => rows.Max(row =>
            row.SitesBehindMilliseconds?.TryGetValue(site, out long behind) == true ? behind / 1000.0 : (double?)null)));

    // A node that ran for a part of the interval did a part of the work: its own rate would count for too much.
    private static double Rate(HistoryRow[] rows, HistoryCounter counter) =>
        Math.Round(rows.Sum(row => row[counter]) / rows.Max(row => row.Seconds), 4);

    // Rows of an older release lack the counter, which must not look like zero.
    private static double? RateIfCounted(HistoryRow[] rows, HistoryCounter counter) =>
        rows.All(row => row.Counts.Length > (int)counter) ? Rate(rows, counter) : null;

    private static double? Ratio(HistoryRow[] rows, HistoryCounter part, HistoryCounter whole) =>
        rows.Sum(row => row[whole]) is > 0 and var total ? (double)rows.Sum(row => row[part]) / total : null;

    /// <summary>Interpolates inside a class, as Prometheus's histogram_quantile does.</summary>
    private static double? Quantile(HistoryRow[] rows, double share)
    {
        double rank = share * rows.Sum(row => row.FirstBytes.Sum());
        if (rank == 0)
        {
            return null;
        }

        double lower = 0;
        for (int index = 0; index < DurationBounds.Seconds.Length; index++)
        {
            double upper = DurationBounds.Seconds[index];
            long count = rows.Sum(row => row.FirstBytes.ElementAtOrDefault(index));
            if (rank <= count)
            {
                return lower + ((upper - lower) * rank / count);
            }

            rank -= count;
            lower = upper;
        }

        return lower;
    }
}
