using Cairn.Client.Admin;

namespace Cairn.Admin.Network;

/// <summary>Attributes slow links to nodes where it can, and names the remaining links one by one.</summary>
internal static class OutlierSearch
{
    /// <summary>With only one slow link, either end could be the cause.</summary>
    private const int MinSlowLinks = 2;

    /// <summary>The share of a node's links that must be slow. It is below 1, because some may just miss the threshold.</summary>
    private const double MinSlowShare = 0.75;

    /// <summary>Returns the slow nodes and then the slow links, each with the worst first.</summary>
    public static NetworkOutlier[] Find(LinkComparison comparison) =>
    [
        .. comparison.Slow.GroupBy(link => link.Metric)
            .SelectMany(slow => Find(comparison, [.. slow]))
            .OrderBy(found => found.Outlier.Nodes.Count)
            .ThenByDescending(found => found.Factor)
            .Select(found => found.Outlier),
    ];

    private static IEnumerable<(NetworkOutlier Outlier, double Factor)> Find(LinkComparison comparison, List<SlowLink> slow)
    {
        // The links of a slow node are removed before the search goes on, so that they do not count against its peers.
        List<NetworkLink> links = [.. comparison.Measured];
        while (FindNode(comparison, links, slow) is { } node)
        {
            SlowLink[] own = [.. slow.Where(link => link.From == node || link.To == node)];
            SlowLink typical = own[own.Length / 2];
            string direction = own.All(link => link.From == node) ? " when it sends"
                : own.All(link => link.To == node) ? " when it receives"
                : "";
            int peers = own.Select(link => link.From == node ? link.To : link.From).Distinct().Count();
            string message = $"The node {node} is slow{direction}, on its links with {peers} nodes: {typical.Describe()}.";
            yield return (new NetworkOutlier("node", typical.Metric.Name, [node], message), typical.Factor);
            slow.RemoveAll(link => link.From == node || link.To == node);
            links.RemoveAll(link => link.From == node || link.To == node);
        }

        foreach (IGrouping<(string, string), SlowLink> pair in slow.GroupBy(GetPair))
        {
            SlowLink worst = pair.First();
            (string from, string to) = pair.Count() > 1 ? pair.Key : (worst.From, worst.To);
            string ends = pair.Count() > 1 ? $"between {from} and {to}" : $"from {from} to {to}";
            string message = $"The link {ends} is slow: {worst.Describe()}.";
            yield return (new NetworkOutlier("link", worst.Metric.Name, [from, to], message), worst.Factor);
        }
    }

    private static string? FindNode(LinkComparison comparison, List<NetworkLink> links, List<SlowLink> slow)
    {
        HashSet<(string, string)> slowEnds = [.. slow.Select(link => (link.From, link.To))];
        ILookup<string, NetworkLink> sent = links.ToLookup(link => link.From);
        ILookup<string, NetworkLink> received = links.ToLookup(link => link.To);
        return slow.SelectMany(link => (string[])[link.From, link.To])
            .CountBy(node => node)
            .OrderByDescending(node => node.Value)
            .Select(node => node.Key)
            .FirstOrDefault(node => ExplainsSlowness(sent[node]) || ExplainsSlowness(received[node]));

        // The distance between zones can hide a node's slowness, so its links within the zone are enough.
        bool ExplainsSlowness(IEnumerable<NetworkLink> own) => AreSlow([.. own]) || AreSlow([.. own.Where(comparison.IsWithinZone)]);

        bool AreSlow(NetworkLink[] own) =>
            own.Count(link => slowEnds.Contains((link.From, link.To))) >= Math.Max(MinSlowLinks, own.Length * MinSlowShare);
    }

    private static (string, string) GetPair(SlowLink link) =>
        string.CompareOrdinal(link.From, link.To) < 0 ? (link.From, link.To) : (link.To, link.From);
}
