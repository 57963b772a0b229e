namespace Cairn.Objects.Engine.Quorum;

/// <summary>The kind of work that a request asks of a drive.</summary>
public enum DriveStep
{
    /// <summary>Reads the record of a key, and with it the shard of a small object.</summary>
    ReadRecord,

    /// <summary>Promises a ballot before a write that depends on the current state.</summary>
    Prepare,

    /// <summary>Makes a record durable.</summary>
    WriteRecord,

    /// <summary>Keeps shards from being removed while they are read.</summary>
    HoldShards,

    ReadShard,

    WriteShard,
}
