namespace Cairn.Drives.Index.RocksDb;

/// <summary>How much indexes hold in memory and in files. The defaults suit production; tests make them small.</summary>
/// <remarks>A node fits the caches, the buffers and the open files to its budgets.</remarks>
public sealed record RocksDbSizes
{
    /// <summary>The size of the block cache that all drives share, while their indexes are small.</summary>
    public long CacheBytes { get; init; } = 256L << 20;

    /// <summary>The size to which the block cache grows with the indexes.</summary>
    public long MaxCacheBytes { get; init; } = 768L << 20;

    /// <summary>The bytes that RocksDB may hold in memory for a drive before it flushes them to sorted files.</summary>
    public long WriteBufferBytes { get; init; } = 24L << 20;

    /// <summary>
    /// The bytes that may be buffered before they are drained into RocksDB. At worst, twice as much is buffered.
    /// </summary>
    public long BufferBytes { get; init; } = 2L << 20;

    /// <summary>
    /// The size at which a drive starts a new log file. A start must replay two files, or more if the device could not
    /// keep up.
    /// </summary>
    public long LogFileBytes { get; init; } = 64L << 20;

    /// <summary>How many sorted files the index of a drive keeps open. RocksDB raises a value below 20.</summary>
    public int OpenFiles { get; init; } = 512;

    /// <summary>How many packs the index of a drive keeps open, beside the one that it appends to.</summary>
    public int OpenPacks { get; init; } = 512;

    /// <summary>The size at which a drive starts a new pack.</summary>
    public long PackBytes { get; init; } = 64L << 20;
}
