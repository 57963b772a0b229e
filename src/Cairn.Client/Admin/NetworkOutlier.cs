namespace Cairn.Client.Admin;

/// <summary>A node or a link that is much slower than comparable ones.</summary>
/// <param name="Kind">Either node or link.</param>
/// <param name="Metric">Either latency or throughput.</param>
/// <param name="Nodes">The slow node, or the two ends of the slow link. If only one direction is slow, its sender is first.</param>
/// <param name="Message">The finding as a sentence.</param>
public sealed record NetworkOutlier(string Kind, string Metric, IReadOnlyList<string> Nodes, string Message);
