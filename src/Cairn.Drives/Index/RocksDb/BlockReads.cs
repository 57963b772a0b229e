namespace Cairn.Drives.Index.RocksDb;

/// <summary>Observes which blocks the calling thread reads from table files, through RocksDB's own counters.</summary>
/// <remarks>The default value observes nothing, and can only be disposed.</remarks>
internal readonly ref struct BlockReads
{
    // rocksdb_block_read_count and rocksdb_block_read_byte in rocksdb/c.h.
    private const int CountMetric = 2;
    private const int BytesMetric = 3;

    private readonly nint _counters;
    private readonly ulong _countBefore;
    private readonly ulong _bytesBefore;

    public BlockReads()
    {
        _counters = RocksDbNative.PerfContextCreate();
        _countBefore = RocksDbNative.PerfContextMetric(_counters, CountMetric);
        _bytesBefore = RocksDbNative.PerfContextMetric(_counters, BytesMetric);
    }

    /// <summary>Whether the average block was far larger than a block of rows, as filters and indexes are.</summary>
    public bool WereLarge()
    {
        ulong count = RocksDbNative.PerfContextMetric(_counters, CountMetric) - _countBefore;
        ulong bytes = RocksDbNative.PerfContextMetric(_counters, BytesMetric) - _bytesBefore;
        return bytes > count * 2 * RocksDbOptions.BlockBytes;
    }

    public void Dispose()
    {
        if (_counters != 0)
        {
            RocksDbNative.PerfContextDestroy(_counters);
        }
    }
}
