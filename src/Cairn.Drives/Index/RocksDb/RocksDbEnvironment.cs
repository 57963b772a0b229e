using System.Diagnostics;
using Cairn.Drives.Os;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>The memory that all indexes of a process share.</summary>
/// <remarks>Ownership: the caller that opens indexes with it disposes it after closing them.</remarks>
public sealed class RocksDbEnvironment : IDisposable
{
    // A trim takes up to a fifth of a second, and the pages that it frees have to be faulted in again.
    private const int TrimPauseSeconds = 60;

    // Filters and block indexes take about 1.4 % of the table files, and RocksDB protects them from eviction only in half of the cache.
    private const int TableBytesPerCacheByte = 28;

    private readonly Lock _gate = new();
    private long _tableBytes;
    private long _nextTrim;

    /// <param name="sizes">The sizes, or null for the defaults.</param>
    /// <exception cref="DriveIoException">RocksDB's library is missing.</exception>
    public RocksDbEnvironment(RocksDbSizes? sizes = null)
    {
        RocksDbLibrary.Load();
        Sizes = sizes ?? new RocksDbSizes();
        Cache = RocksDbNative.CacheCreateLru((nuint)Sizes.CacheBytes);
    }

    internal nint Cache { get; private set; }

    internal RocksDbSizes Sizes { get; }

    internal long CacheCapacityBytes => (long)RocksDbNative.CacheGetCapacity(Cache);

    /// <summary>Resizes the cache after the table files of an index have grown or shrunk.</summary>
    /// <remarks>A lookup that misses a filter reads up to a megabyte, so all filters should fit.</remarks>
    internal void AddTableBytes(long difference)
    {
        lock (_gate)
        {
            _tableBytes += difference;
            long wanted = Math.Max(Sizes.CacheBytes, _tableBytes / TableBytesPerCacheByte);

            // The index of a drive that hangs can outlive the environment.
            if (Cache != 0)
            {
                RocksDbNative.CacheSetCapacity(Cache, (nuint)Math.Min(wanted, Sizes.MaxCacheBytes));
            }
        }
    }

    /// <summary>Gives the memory of flushed write buffers back to the system, at most once a minute. It blocks.</summary>
    /// <remarks>The C library keeps what is freed between blocks of the cache, in each of its arenas.</remarks>
    internal void ReleaseFreedMemory()
    {
        (long due, long now) = (Volatile.Read(ref _nextTrim), Stopwatch.GetTimestamp());
        if (now >= due && Interlocked.CompareExchange(ref _nextTrim, now + (TrimPauseSeconds * Stopwatch.Frequency), due) == due)
        {
            LinuxCalls.TrimHeap();
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            if (Cache != 0)
            {
                RocksDbNative.CacheDestroy(Cache);
                Cache = 0;
            }
        }
    }
}
