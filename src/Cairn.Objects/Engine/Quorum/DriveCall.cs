namespace Cairn.Objects.Engine.Quorum;

/// <summary>The kinds of drive calls. Calls of the same kind wait in the same queue of a drive.</summary>
internal enum DriveCall
{
    /// <summary>Reads a record.</summary>
    Read,

    /// <summary>Opens or reads a shard.</summary>
    ReadShard,

    /// <summary>Changes a record.</summary>
    Write,

    /// <summary>Lists or looks up anything else.</summary>
    List,

    /// <summary>Creates, writes, seals or drops a shard.</summary>
    WriteShard,

    /// <summary>Any read of background work. The drive lets clients go first.</summary>
    BackgroundRead,

    /// <summary>Like <see cref="WriteShard"/>, but the drive lets clients go first.</summary>
    BackgroundWrite,
}
