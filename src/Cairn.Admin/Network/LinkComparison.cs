using Cairn.Client.Admin;

namespace Cairn.Admin.Network;

/// <summary>Finds the links that are much slower than comparable links.</summary>
/// <remarks>
/// Links are comparable if they connect the same zones. If only one pair of nodes connects those zones, its links are
/// compared with all links between zones, or with all links within zones.
/// </remarks>
internal sealed class LinkComparison
{
    /// <summary>The two directions of one pair of nodes.</summary>
    private const int LinksOfPair = 2;

    /// <summary>
    /// The usual cost is that of the link at the end of the best sixth. The median would not do, because one slow node
    /// of three slows down two thirds of the links.
    /// </summary>
    private const int BestShare = 6;

    private readonly IReadOnlyDictionary<string, string> _zones;

    /// <param name="links">The links. Those that were not measured are ignored.</param>
    /// <param name="baseline">The same links as they were first measured, which determine the usual costs.</param>
    /// <param name="zones">The zone of each node that has one.</param>
    public LinkComparison(IEnumerable<NetworkLink> links, IEnumerable<NetworkLink> baseline, IReadOnlyDictionary<string, string> zones)
    {
        _zones = zones;
        Measured = [.. links.Where(link => link.Problem is null)];
        NetworkLink[] usual = [.. baseline.Where(link => link.Problem is null)];
        List<SlowLink> slow = [];
        foreach (IGrouping<(string, string), NetworkLink> group in Measured.GroupBy(GetZones))
        {
            NetworkLink[] peers = group.Count() > LinksOfPair
                ? [.. usual.Where(link => GetZones(link) == group.Key)]
                : [.. usual.Where(link => IsWithinZone(link) == IsWithinZone(group.First()))];
            UncomparedCount += peers.Length > LinksOfPair ? 0 : group.Count();
            slow.AddRange(FindSlow(group, peers, LinkMetric.Latency));
            slow.AddRange(FindSlow(group, peers, LinkMetric.Throughput));
        }

        Slow = [.. slow.OrderByDescending(link => link.Factor)];
    }

    public IReadOnlyList<NetworkLink> Measured { get; }

    /// <summary>The slow links, with the worst first.</summary>
    public IReadOnlyList<SlowLink> Slow { get; }

    /// <summary>The number of links that could be compared only with their own opposite direction.</summary>
    public int UncomparedCount { get; }

    public bool IsWithinZone(NetworkLink link) => GetZone(link.From) == GetZone(link.To);

    private static IEnumerable<SlowLink> FindSlow(IEnumerable<NetworkLink> links, NetworkLink[] peers, LinkMetric metric)
    {
        // The very best link is skipped if there are enough others, because it may be an exception itself.
        int rank = peers.Length <= LinksOfPair ? 0 : Math.Max(1, (peers.Length - 1) / BestShare);
        double usual = peers.Select(metric.GetCost).Order().ElementAt(rank);
        return links
            .Where(link => metric.IsSlow(metric.GetCost(link), usual))
            .Select(link => new SlowLink(link.From, link.To, metric, metric.GetCost(link), usual));
    }

    private string GetZone(string node) => _zones.GetValueOrDefault(node, "");

    private (string, string) GetZones(NetworkLink link)
    {
        string from = GetZone(link.From);
        string to = GetZone(link.To);
        return string.CompareOrdinal(from, to) <= 0 ? (from, to) : (to, from);
    }
}
