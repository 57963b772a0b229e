namespace Cairn.Drives.Index.RocksDb;

/// <summary>Which table blocks a search may read and cache. This applies to a file's filter and block index too.</summary>
internal enum BlockUse
{
    /// <summary>Only blocks that are in RocksDB's cache are read.</summary>
    OnlyCached,

    /// <summary>
    /// Any block is read, but blocks of rows are not cached. This suits reads that the page cache serves, where a
    /// second copy costs more than it saves. RocksDB caches either all blocks of a search or none, so a search that
    /// had to read a filter or a block index is repeated as <see cref="Kept"/>.
    /// </summary>
    NotKept,

    /// <summary>Any block is read and then cached, so that the next search does not wait for the device.</summary>
    Kept,
}
