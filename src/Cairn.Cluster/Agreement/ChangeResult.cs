namespace Cairn.Cluster.Agreement;

/// <summary>How an attempt to change the document ended.</summary>
/// <param name="Outcome">Whether the change took effect.</param>
/// <param name="Current">The agreed document, as far as this node knows it.</param>
public readonly record struct ChangeResult(ChangeOutcome Outcome, AgreedDocument Current);
