namespace Cairn.Drives.Index.RocksDb;

/// <summary>How an index is opened.</summary>
public enum RocksDbMode
{
    /// <summary>The index must exist. This is the default, because a lost index must not be recreated empty.</summary>
    Open,

    /// <summary>Creates the index, when a drive is formatted.</summary>
    Create,

    /// <summary>Nothing on the drive changes.</summary>
    ReadOnly,

    /// <summary>
    /// For a drive that has no space to open RocksDB for writing. Batches go to the log and stay in memory, so that
    /// objects can be read and deleted.
    /// </summary>
    LogOnly,
}
