namespace Cairn.Client.Admin;

/// <summary>The memory budget of a node.</summary>
/// <param name="LimitBytes">How much the node may use, with its SQL workers.</param>
/// <param name="Summary">The limit, its source and its division, as one line for people.</param>
/// <param name="Shares">The parts that requests and queries reserve.</param>
public sealed record MemoryReport(long LimitBytes, string Summary, IReadOnlyList<MemoryShareReport> Shares);
