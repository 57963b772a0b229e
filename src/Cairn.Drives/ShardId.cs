using Cairn.Primitives.Ids;

namespace Cairn.Drives;

/// <summary>Identifies a shard that is about to be written.</summary>
/// <param name="Data">The piece to which the shard belongs.</param>
/// <param name="Label">Which of its shards it is. It is null if the writer runs an older release.</param>
public readonly record struct ShardId(DataId Data, ShardLabel? Label)
{
    public static implicit operator ShardId(DataId data) => new(data, null);
}
