using Cairn.Client.Admin;
using Cairn.Cluster.Measurement;

namespace Cairn.Admin.Network;

/// <summary>Runs a survey of the links, and turns its samples into a report.</summary>
internal static class NetworkReports
{
    /// <summary>This covers all links of one node in a cluster of nine, and adds about 20 seconds at most on a LAN.</summary>
    private const int MaxRepeatedLinks = 16;

    /// <param name="survey">A survey that has reserved the nodes.</param>
    /// <param name="zones">The zone of each node that has one.</param>
    /// <param name="time">Dates the report.</param>
    /// <param name="cancellationToken">Stops the transfers on all nodes.</param>
    public static async Task<NetworkReport> MeasureAsync(
        LinkSurvey survey, IReadOnlyDictionary<string, string> zones, TimeProvider time, CancellationToken cancellationToken)
    {
        await survey.MeasureAllAsync(cancellationToken);

        // A link may have seemed slow because of a burst of requests, or because other pairs shared its switch or uplink.
        // A link can be faster alone than any was in a round, so the repeated results must not raise the baseline.
        NetworkLink[] baseline = ListLinks(survey);
        LinkComparison first = new(baseline, baseline, zones);
        foreach ((string from, string to) in first.Slow.Select(link => (link.From, link.To)).Distinct().Take(MaxRepeatedLinks))
        {
            await survey.MeasureAgainAsync(from, to, cancellationToken);
        }

        return Compute(ListLinks(survey), baseline, survey.Skipped, zones, time.GetUtcNow());
    }

    public static NetworkReport Compute(
        IReadOnlyList<NetworkLink> links,
        IReadOnlyList<NetworkLink> baseline,
        IReadOnlyDictionary<string, string> skipped,
        IReadOnlyDictionary<string, string> zones,
        DateTimeOffset now)
    {
        LinkComparison comparison = new(links, baseline, zones);
        NetworkOutlier[] outliers = OutlierSearch.Find(comparison);
        HashSet<(string, string)> slow = [.. comparison.Slow.Select(link => (link.From, link.To))];
        return new NetworkReport(
            string.Join(' ', Summarize(comparison, outliers, links.Count)),
            outliers,
            [.. links.Select(link => link with { IsSlow = slow.Contains((link.From, link.To)) })],
            skipped,
            now);
    }

    private static NetworkLink[] ListLinks(LinkSurvey survey) =>
    [
        .. survey.Samples
            .Select(pair => new NetworkLink(pair.Key.From, pair.Key.To, pair.Value.RoundTripMs, pair.Value.BytesPerSecond)
            {
                Problem = pair.Value.Problem,
            })
            .OrderBy(link => link.From, StringComparer.Ordinal)
            .ThenBy(link => link.To, StringComparer.Ordinal),
    ];

    private static IEnumerable<string> Summarize(LinkComparison comparison, NetworkOutlier[] outliers, int total)
    {
        int measured = comparison.Measured.Count;
        if (total == 0)
        {
            yield return "This store has a single node, so there are no links to measure.";
        }
        else if (outliers.Length > 0)
        {
            yield return outliers[0].Message;
        }
        else if (measured > 0)
        {
            yield return measured == total ? "No link or node is an outlier." : "None of the measured links is an outlier.";
        }

        if (comparison.UncomparedCount > 0)
        {
            yield return $"There are no comparable links for {comparison.UncomparedCount} of the {total} links, so check their values.";
        }

        if (measured < total)
        {
            yield return $"{total - measured} of the {total} links could not be measured.";
        }
    }
}
