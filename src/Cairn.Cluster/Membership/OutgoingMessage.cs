namespace Cairn.Cluster.Membership;

/// <summary>A message that the protocol has queued for sending.</summary>
internal readonly record struct OutgoingMessage(string Address, byte[] Bytes);
