namespace Cairn.Objects.Formation;

/// <summary>What one node contributes to the plan of a re-formation. The JSON names are sent between nodes.</summary>
/// <param name="Vote">The node's encoded acceptor state. It is empty if the node has none.</param>
/// <param name="Epoch">The epoch of the layout with which the node serves, or -1 while it waits.</param>
/// <param name="Drives">All drives of the node.</param>
/// <param name="Working">Those that are open, and neither suspected nor being rebuilt.</param>
/// <param name="Missed">For drives of any node, a lower bound of the writes that they have not confirmed.</param>
/// <param name="History">The encoded <see cref="NodeHistory"/>.</param>
internal sealed record ReformReport(
    byte[] Vote, long Epoch, Guid[] Drives, Guid[] Working, IReadOnlyDictionary<Guid, int> Missed, byte[] History);
