namespace Cairn.Objects.Layout;

/// <summary>Chooses voters so that a majority of them remains when any one zone is lost. This class is pure.</summary>
/// <remarks>Nodes without a zone count as one zone, as they do for the placement of shards.</remarks>
internal static class VoterSpread
{
    /// <summary>Returns whether every zone has fewer than half of the voters.</summary>
    public static bool SurvivesZone(StoreLayout layout, IReadOnlyList<string> voters) =>
        voters.CountBy(layout.ZoneOf).All(zone => 2 * zone.Value < voters.Count);

    /// <param name="layout">Gives the zones.</param>
    /// <param name="candidates">The nodes that can vote, in the order of preference.</param>
    /// <param name="limit">The maximum number of voters.</param>
    /// <returns>The largest such set, or null if there is none because the nodes are in fewer than three zones.</returns>
    public static IReadOnlyList<string>? Choose(StoreLayout layout, IReadOnlyList<string> candidates, int limit)
    {
        // The zones take turns, so every prefix of this list is as even as its length allows.
        string[] inTurns =
        [
            .. candidates.GroupBy(layout.ZoneOf)
                .SelectMany(zone => zone.Index())
                .OrderBy(node => node.Index)
                .Select(node => node.Item),
        ];
        for (int count = Math.Min(limit, inTurns.Length); count > 0; count--)
        {
            if (SurvivesZone(layout, inTurns[..count]))
            {
                return inTurns[..count];
            }
        }

        return null;
    }
}
