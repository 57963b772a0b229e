namespace Cairn.Drives.Index.RocksDb;

/// <summary>RocksDB's settings for a drive.</summary>
internal static unsafe class RocksDbOptions
{
    /// <summary>The size of a block of rows.</summary>
    public const int BlockBytes = 4 << 10;

    private const int NoCompression = 0;
    // A search within a block uses a hash table instead of a dozen steps of a binary search.
    private const int BinaryAndHash = 1;

    // The default, CRC-32C, uses a lookup table and takes a nanosecond per byte if RocksDB is built for generic
    // processors, as distributions do. Tables with another checksum stay readable, because each records its checksum
    // type.
    private const byte Xxh3 = 4;

    // This is the newest format that RocksDB 7.8 reads, so a node can roll back to a build that uses that release.
    // Nothing else that is written here has changed since, and a test opens the files with that release.
    private const int TableFormat = 5;

    // On a full drive RocksDB cannot write its own messages either, and a build with assertions, such as Debian's,
    // aborts the process at the next message. RocksDB also reports every error to its caller.
    private const int FatalLevel = 4;
    private const double FilterBitsPerKey = 10;

    // The filter's share of a write buffer: about ten bits for each small row that the buffer can hold.
    private const double MemtableFilterRatio = 0.01;

    /// <summary>Creates the options for the whole database. The caller must destroy them.</summary>
    public static nint ForDatabase(RocksDbSettings settings)
    {
        RocksDbEnvironment environment = settings.Environment;
        bool isNew = settings.Mode == RocksDbMode.Create;
        nint options = ForFamily(environment);
        RocksDbNative.OptionsSetCreateIfMissing(options, isNew ? (byte)1 : (byte)0);
        RocksDbNative.OptionsSetCreateMissingColumnFamilies(options, isNew ? (byte)1 : (byte)0);
        RocksDbNative.OptionsSetParanoidChecks(options, 1);
        RocksDbNative.OptionsSetDbWriteBufferSize(options, (nuint)environment.Sizes.WriteBufferBytes);
        RocksDbNative.OptionsSetMaxManifestFileSize(options, 16 << 20);
        RocksDbNative.OptionsSetMaxOpenFiles(options, environment.Sizes.OpenFiles);

        // One flush and one compaction at a time, for which RocksDbThreads has the threads.
        RocksDbNative.OptionsSetMaxBackgroundJobs(options, 2);

        // Only drains write, and they run one at a time.
        RocksDbNative.OptionsSetAllowConcurrentMemtableWrite(options, 0);
        RocksDbNative.OptionsSetBytesPerSync(options, 1 << 20);
        RocksDbNative.OptionsSetSkipStatsUpdateOnOpen(options, 1);
        RocksDbNative.OptionsSetInfoLogLevel(options, FatalLevel);
        RocksDbNative.OptionsSetMaxLogFileSize(options, 1 << 20);
        RocksDbNative.OptionsSetKeepLogFileNum(options, 2);
        RocksDbNative.OptionsSetStatsDumpPeriodSec(options, 0);
        SilentLog.TrySetFor(options);
        if (settings.LogDirectory is { } logDirectory)
        {
            fixed (byte* path = Utf8Path(logDirectory))
            {
                RocksDbNative.OptionsSetDbLogDirectory(options, path);
            }
        }

        return options;
    }

    /// <summary>Creates the options for one family. The caller must destroy them.</summary>
    public static nint ForFamily(RocksDbEnvironment environment)
    {
        nint options = RocksDbNative.OptionsCreate();
        nint table = RocksDbNative.TableOptionsCreate();
        RocksDbNative.TableOptionsSetFormatVersion(table, TableFormat);
        RocksDbNative.TableOptionsSetBlockCache(table, environment.Cache);
        RocksDbNative.TableOptionsSetBlockSize(table, BlockBytes);
        RocksDbNative.TableOptionsSetDataBlockIndexType(table, BinaryAndHash);
        RocksDbNative.TableOptionsSetChecksum(table, Xxh3);
        RocksDbNative.TableOptionsSetFilterPolicy(table, RocksDbNative.FilterPolicyCreateBloom(FilterBitsPerKey));
        RocksDbNative.TableOptionsSetCacheIndexAndFilterBlocks(table, 1);
        RocksDbNative.TableOptionsSetPinL0FilterAndIndexBlocks(table, 1);
        RocksDbNative.OptionsSetBlockBasedTableFactory(options, table);
        RocksDbNative.TableOptionsDestroy(table);
        RocksDbNative.OptionsSetWriteBufferSize(options, (nuint)environment.Sizes.WriteBufferBytes / 2);
        RocksDbNative.OptionsSetMaxWriteBufferNumber(options, 3);

        // Most keys that a write looks up are new. The filter detects that without a search through a dozen cache
        // lines.
        RocksDbNative.OptionsSetMemtableBloomSizeRatio(options, MemtableFilterRatio);
        RocksDbNative.OptionsSetMemtableWholeKeyFiltering(options, 1);
        RocksDbNative.OptionsSetDynamicLevelBytes(options, 1);
        RocksDbNative.OptionsSetCompression(options, NoCompression);
        return options;
    }

    /// <summary>Encodes a path for C, as NUL-terminated UTF-8.</summary>
    public static byte[] Utf8Path(string path)
    {
        byte[] bytes = new byte[System.Text.Encoding.UTF8.GetMaxByteCount(path.Length) + 1];
        int length = System.Text.Encoding.UTF8.GetBytes(path, bytes);
        return bytes[..(length + 1)];
    }
}
