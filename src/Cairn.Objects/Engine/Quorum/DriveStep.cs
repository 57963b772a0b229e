namespace Cairn.Objects.Engine.Quorum;

/// <summary>What a request wants of a drive.</summary>
public enum DriveStep
{
    /// <summary>Reads the record of a key, and with it the shard of a small object.</summary>
    ReadRecord,

    /// <summary>Promises a ballot before a write that depends on what is there.</summary>
    Prepare,

    /// <summary>Makes a record durable.</summary>
    WriteRecord,

    /// <summary>Keeps shards from being removed while they are read.</summary>
    HoldShards,

    ReadShard,

    WriteShard,
}
