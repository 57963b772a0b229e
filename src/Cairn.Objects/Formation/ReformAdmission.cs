namespace Cairn.Objects.Formation;

/// <summary>Gives a replacement its first vote. The JSON names are sent between nodes.</summary>
/// <param name="Drives">The drives that the node has reported. A node with other drives refuses.</param>
/// <param name="Vote">The encoded acceptor state that all survivors have accepted.</param>
internal sealed record ReformAdmission(Guid[] Drives, byte[] Vote);
