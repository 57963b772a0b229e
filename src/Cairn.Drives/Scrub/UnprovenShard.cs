using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Scrub;

/// <summary>An intact shard without a proof. Only the other shards of its piece can show that it is the right one.</summary>
/// <param name="Key">A register that refers to the shard.</param>
/// <param name="Slot">The slot that refers to it.</param>
/// <param name="Data">Its data ID.</param>
public sealed record UnprovenShard(RegisterKey Key, VersionId Slot, DataId Data)
{
    /// <summary>The tags of the chunks that the scrub has read, or null if the shard is inline.</summary>
    internal byte[]? Tags { get; init; }

    internal ReadOnlyMemory<byte> Inline { get; init; }
}
