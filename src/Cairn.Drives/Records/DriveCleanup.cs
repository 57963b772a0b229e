namespace Cairn.Drives.Records;

/// <summary>The work that a drive is left with after it has lost or dropped entries.</summary>
public enum DriveCleanup
{
    None,

    /// <summary>The drive retains its shards without an entry, until the store has found them unneeded.</summary>
    Release,

    /// <summary>An operator accepted the drive. It retains its shards, and must be merged with the others first.</summary>
    Merge,
}
