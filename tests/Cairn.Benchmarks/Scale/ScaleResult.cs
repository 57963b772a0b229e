namespace Cairn.Benchmarks.Scale;

/// <summary>The figures for one size of store.</summary>
/// <param name="Nodes">The number of nodes in a store.</param>
/// <param name="Idle">The cost of one idle node for one second.</param>
/// <param name="Rows">The cost of one request of each row, without and with the idle cost during the load.</param>
internal sealed record ScaleResult(int Nodes, ScaleCost Idle, IReadOnlyList<(ScaleCost Net, ScaleCost Gross)> Rows);
