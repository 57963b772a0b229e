namespace Cairn.Objects.Layout;

/// <summary>What a node has done for the latest change of the erasure code since the node started.</summary>
/// <param name="Objects">The number of versions and parts that were re-encoded.</param>
/// <param name="Bytes">The size of their data.</param>
/// <param name="Lost">The number of versions and parts that keep the old code because too few shards are left.</param>
/// <param name="WaitsFor">What holds up the work, as words that follow "waiting for", or null.</param>
public readonly record struct RecodeCounts(long Objects, long Bytes, long Lost, string? WaitsFor)
{
    /// <summary>Adds up the counts of several nodes, and keeps the first reason for waiting.</summary>
    public static RecodeCounts Sum(IEnumerable<RecodeCounts> nodes) => nodes.Aggregate(
        default(RecodeCounts),
        static (sum, node) => new RecodeCounts(
            sum.Objects + node.Objects, sum.Bytes + node.Bytes, sum.Lost + node.Lost, sum.WaitsFor ?? node.WaitsFor));
}
