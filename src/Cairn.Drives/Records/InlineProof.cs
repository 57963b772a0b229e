namespace Cairn.Drives.Records;

/// <summary>What an entry records about one of its inline shards, so that no other shard can pass for it.</summary>
/// <param name="Position">The index of the shard in the erasure code.</param>
/// <param name="Seal">See <see cref="ShardRow.ComputeSeal"/>. It is 0 if only the position is known.</param>
internal readonly record struct InlineProof(byte Position, ulong Seal);
