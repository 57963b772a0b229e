namespace Cairn.Drives;

/// <summary>
/// The reason why a drive operation failed. It is a value, not an exception, because drive failures are routine.
/// </summary>
public enum DriveFault
{
    /// <summary>No fault.</summary>
    None = 0,

    /// <summary>The drive is unmounted, removed or closed, or its node is unreachable.</summary>
    Offline,

    /// <summary>No response arrived before the deadline. The operation may or may not have happened.</summary>
    Timeout,

    /// <summary>Too few bytes or inodes are free; deletes still work.</summary>
    Full,

    /// <summary>The device reported an error for this operation.</summary>
    Io,

    /// <summary>Stored bytes fail their checksum.</summary>
    Corrupt,

    /// <summary>An fsync failed earlier: nothing written since is trusted until the drive is reopened.</summary>
    Poisoned,

    /// <summary>The requested shard is not on this drive.</summary>
    NotFound,

    /// <summary>Too much is queued; try again later.</summary>
    Busy,

    /// <summary>A newer release wrote the data, so this release neither reads nor overwrites it.</summary>
    NewerFormat,

    /// <summary>The drive has already applied a later request of the same kind.</summary>
    Superseded,

    /// <summary>The call belongs to the epoch of an obsolete layout. It is guaranteed to have had no effect.</summary>
    Fenced,
}
