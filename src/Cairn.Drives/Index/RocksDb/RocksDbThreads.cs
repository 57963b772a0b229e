namespace Cairn.Drives.Index.RocksDb;

/// <summary>The threads on which RocksDB flushes and compacts: one of each kind for every open database.</summary>
/// <remarks>
/// Purpose: all databases of a process share these threads, and by default RocksDB creates only one of each kind. A
/// flush on a drive that hangs blocks its thread until the drive responds. The other drives could then not flush, and
/// soon not write. A database runs one flush and one compaction at a time (see RocksDbOptions), so one that hangs does
/// not take the threads of the others.
/// Invariants: there are never fewer threads than databases, including those that hang while closing. Threads remain
/// when a database is closed, because idle threads cost almost nothing and the next database needs them again.
/// </remarks>
internal static class RocksDbThreads
{
    private static readonly object Gate = new();
    private static int _databases;
    private static int _threads;

    /// <summary>Call this before a database is opened.</summary>
    public static void Add()
    {
        lock (Gate)
        {
            _databases++;
            if (_databases > _threads)
            {
                _threads = _databases;
                nint environment = RocksDbNative.EnvCreateDefault();
                RocksDbNative.EnvSetFlushThreads(environment, _threads);
                RocksDbNative.EnvSetCompactionThreads(environment, _threads);
                RocksDbNative.EnvDestroy(environment);
            }
        }
    }

    /// <summary>Call this after a database was closed, or could not be opened.</summary>
    public static void Remove()
    {
        lock (Gate)
        {
            _databases--;
        }
    }
}
