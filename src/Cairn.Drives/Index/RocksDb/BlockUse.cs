namespace Cairn.Drives.Index.RocksDb;

/// <summary>Which table blocks a search may read and cache. This applies to a file's filter and block index too.</summary>
internal enum BlockUse
{
    /// <summary>Only blocks that are in RocksDB's cache are read.</summary>
    OnlyCached,

    /// <summary>
    /// Any block is read, but none is cached. This suits reads that the page cache serves. Caching a second copy would
    /// evict another block for a row that is not read again, which costs more than the read.
    /// </summary>
    NotKept,

    /// <summary>Any block is read and then cached, so that the next search does not wait for the device.</summary>
    Kept,
}
