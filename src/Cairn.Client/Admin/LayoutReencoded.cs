namespace Cairn.Client.Admin;

/// <summary>What the responding nodes have re-encoded. A node starts counting again when it restarts.</summary>
/// <param name="Objects">The versions and parts that have the new erasure code.</param>
/// <param name="Bytes">Their size.</param>
/// <param name="Unreadable">The versions that had too few shards to be re-encoded.</param>
public sealed record LayoutReencoded(long Objects, long Bytes, long Unreadable);
