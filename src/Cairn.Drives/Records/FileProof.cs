namespace Cairn.Drives.Records;

/// <summary>What the row of a shard file records about the file, so that no other shard can pass for it.</summary>
/// <param name="Label">Which shard the file holds.</param>
/// <param name="Tags">
/// The low bytes of the checksum of each chunk. They are empty if the drive has not seen the chunks being written.
/// </param>
internal sealed record FileProof(ShardLabel Label, ReadOnlyMemory<byte> Tags)
{
    /// <summary>With one data shard, all shards are copies. They cannot be mixed up, and need no tags.</summary>
    public bool IsComplete => !Tags.IsEmpty || Label.DataShards == 1;

    public static FileProof Of(ShardLabel label, ReadOnlyMemory<byte> tags) =>
        new(label, label.DataShards == 1 ? default : tags);
}
