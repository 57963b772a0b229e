namespace Cairn.Objects.Checks;

/// <summary>The partitions whose contents one node compares: those whose number leaves this remainder.</summary>
/// <param name="Index">The remainder.</param>
/// <param name="Count">The divisor, which is the number of nodes that compare.</param>
public sealed record ContentShare(int Index, int Count);
