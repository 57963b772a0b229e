namespace Cairn.Drives.Inspection;

/// <summary>What is wrong with a drive.</summary>
public enum DriveDefectKind
{
    /// <summary>A row of the index fails its checksum or is inconsistent.</summary>
    BadRow,

    /// <summary>An entry refers to data that has no row, or whose file is missing.</summary>
    MissingShard,

    /// <summary>A shard file fails a checksum or has the wrong length.</summary>
    BadShard,

    /// <summary>A shard file has no row. The sweep after an unclean shutdown removes such files.</summary>
    OrphanFile,

    /// <summary>A row of Shards lists a referrer that has no entry for it, so its space is never freed.</summary>
    UnreferredShard,

    /// <summary>A block of the index cannot be read.</summary>
    BadIndex,

    /// <summary>One of the two files of a document is damaged. The next start restores it from the other.</summary>
    BadDocument,

    /// <summary>A repair of the index has lost a range of records, which has been neither restored nor given up.</summary>
    LostRange,
}
