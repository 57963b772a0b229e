namespace Cairn.Drives.Index;

/// <summary>The tables of a drive's index (RocksDB column families). Names and numbers are on disk: never change one.</summary>
public enum IndexFamily : byte
{
    /// <summary>Drive-wide values: identity, floor, closed buckets, and the clean-shutdown marker.</summary>
    System = 0,

    /// <summary>Maps a register key to its promise, its unsettled entries and its current entry.</summary>
    Heads = 1,

    /// <summary>Maps (register key, NUL, inverted birth) to a committed noncurrent entry or tombstone.</summary>
    Versions = 2,

    /// <summary>Maps a data ID to its referrers, and to the inline shard or the description of a shard file.</summary>
    Shards = 3,

    /// <summary>Maps (drive, register key, NUL, slot) to the ballot of the write that the drive missed.</summary>
    Journal = 4,
}
