namespace Cairn.Cluster.Measurement;

/// <summary>Arranges all pairs of nodes in rounds, so that no node is in two pairs of one round.</summary>
/// <remarks>This is the circle method of round-robin tournaments, which needs at most one round for each node.</remarks>
internal static class PairSchedule
{
    public static (string First, string Second)[][] Plan(IReadOnlyList<string> nodes)
    {
        // The last seat is fixed, and the others rotate. With an odd number of nodes, the last seat is empty.
        int last = nodes.Count + (nodes.Count % 2) - 1;
        return nodes.Count < 2 ? [] : [.. Enumerable.Range(0, last).Select(PlanRound)];

        (string, string)[] PlanRound(int round) =>
        [
            .. from step in Enumerable.Range(0, (last + 1) / 2)
               let first = (round + step) % last
               let second = step == 0 ? last : (round + last - step) % last
               where second < nodes.Count
               select (nodes[first], nodes[second]),
        ];
    }
}
