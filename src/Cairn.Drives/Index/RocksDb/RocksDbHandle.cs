using System.Buffers;
using System.Runtime.InteropServices;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Os;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>An open database with its families. It is closed when the last user exits.</summary>
/// <remarks>Concurrency: any thread. A user that entered keeps the database open until it exits.</remarks>
internal sealed unsafe class RocksDbHandle
{
    /// <summary>The stored family names, indexed by IndexFamily. RocksDB requires a family named "default".</summary>
    private static readonly string[] FamilyNames = ["default", "heads", "versions", "shards", "journal"];

    /// <summary>
    /// The maximum number of rows that <see cref="GetMany"/> reads in one call, because its arrays are on the stack.
    /// </summary>
    public const int MostAtOnce = 64;

    private const int CacheOnlyTier = 1;

    // kForceOptimized: the last level is rewritten too, because a file can be moved there with its deletions.
    private const byte RewriteLastLevel = 3;

    private readonly nint[] _families;
    private readonly nint _cacheOnly;
    private readonly nint _notKept;
    private readonly nint _kept;
    private readonly nint _withoutLog;
    private readonly Action<RocksDbHandle> _whenUnused;
    private readonly RocksDbEnvironment _environment;
    private long _tableBytes;
    private volatile bool _isClosing;
    private int _users = 1;

    private RocksDbHandle(nint database, nint[] families, RocksDbEnvironment environment, Action<RocksDbHandle> whenUnused)
    {
        _environment = environment;
        Database = database;
        _families = families;
        _whenUnused = whenUnused;
        _kept = RocksDbNative.ReadOptionsCreate();
        _notKept = RocksDbNative.ReadOptionsCreate();
        RocksDbNative.ReadOptionsSetFillCache(_notKept, 0);
        _cacheOnly = RocksDbNative.ReadOptionsCreate();
        RocksDbNative.ReadOptionsSetReadTier(_cacheOnly, CacheOnlyTier);
        _withoutLog = RocksDbNative.WriteOptionsCreate();
        RocksDbNative.WriteOptionsDisableLog(_withoutLog, 1);
        ReportTableBytes(ReadTableBytes());
    }

    public nint Database { get; }

    /// <param name="settings">The location and mode of the database.</param>
    /// <param name="whenUnused">Called once, on the thread of the last user. It must close the handle.</param>
    /// <exception cref="DriveIoException">The database cannot be opened.</exception>
    public static RocksDbHandle Open(RocksDbSettings settings, Action<RocksDbHandle> whenUnused)
    {
        RocksDbThreads.Add();
        nint options = RocksDbOptions.ForDatabase(settings);
        nint[] familyOptions = new nint[FamilyNames.Length];
        try
        {
            for (int i = 0; i < familyOptions.Length; i++)
            {
                familyOptions[i] = RocksDbOptions.ForFamily(settings.Environment);
            }

            nint[] families = new nint[FamilyNames.Length];
            nint database = Open(settings, options, familyOptions, families);
            return new RocksDbHandle(database, families, settings.Environment, whenUnused);
        }
        catch
        {
            RocksDbThreads.Remove();
            throw;
        }
        finally
        {
            RocksDbNative.OptionsDestroy(options);
            foreach (nint family in familyOptions)
            {
                RocksDbNative.OptionsDestroy(family);
            }
        }
    }

    public nint Family(IndexFamily family) => _families[(int)family];

    /// <summary>The IDs that RocksDB assigned to the families, indexed by IndexFamily.</summary>
    public uint[] FamilyIds() => [.. _families.Select(RocksDbNative.ColumnFamilyGetId)];

    /// <summary>Keeps the database open until <see cref="Exit"/>.</summary>
    /// <exception cref="DriveIoException">Offline: it is closed, or about to be.</exception>
    public void Enter()
    {
        int users = Volatile.Read(ref _users);
        while (users > 0 && !_isClosing)
        {
            int seen = Interlocked.CompareExchange(ref _users, users + 1, users);
            if (seen == users)
            {
                return;
            }

            users = seen;
        }

        throw Closed();
    }

    public static DriveIoException Closed() => new(DriveFault.Offline, "The index is closed.");

    public void Exit()
    {
        if (Interlocked.Decrement(ref _users) == 0)
        {
            _whenUnused(this);
        }
    }

    /// <summary>Reads a row.</summary>
    /// <param name="family">The row's family.</param>
    /// <param name="key">The row's key.</param>
    /// <param name="use">Which blocks the search may read and cache.</param>
    /// <param name="value">A copy, or null when there is no such row.</param>
    /// <returns>False if the result requires a block that the search may not read.</returns>
    /// <exception cref="DriveIoException">RocksDB reported an error, or the database is closed (Offline).</exception>
    public bool TryGet(IndexFamily family, ReadOnlySpan<byte> key, BlockUse use, out byte[]? value)
    {
        value = null;
        using BlockReads reads = use == BlockUse.NotKept ? new() : default;
        Enter();
        try
        {
            byte* error = null;
            nint pinned;
            fixed (byte* pointer = key)
            {
                pinned = RocksDbNative.GetPinned(
                    Database, OptionsFor(use), Family(family), pointer, (nuint)key.Length, &error);
            }

            if (RocksDbStatus.Take(error) is { } text)
            {
                return RocksDbStatus.IsIncomplete(text) ? false : throw RocksDbStatus.ToException(text);
            }

            value = pinned == 0 ? null : TakePinned(pinned);
        }
        finally
        {
            Exit();
        }

        if (use == BlockUse.NotKept && reads.WereLarge())
        {
            return TryGet(family, key, BlockUse.Kept, out value);
        }

        return true;
    }

    /// <summary>Reads several rows of a family in one call, which is much faster than separate reads.</summary>
    /// <param name="family">The rows' family.</param>
    /// <param name="keys">The rows' keys; at most <see cref="MostAtOnce"/>.</param>
    /// <param name="use">Whether blocks are cached. It must allow reading all blocks.</param>
    /// <param name="values">A copy for each key, or null when there is no such row.</param>
    /// <exception cref="DriveIoException">RocksDB reported an error for any row, or the database is closed
    /// (Offline).</exception>
    public void GetMany(
        IndexFamily family, ReadOnlySpan<ReadOnlyMemory<byte>> keys, BlockUse use, Span<byte[]?> values)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(keys.Length, MostAtOnce);
        byte** starts = stackalloc byte*[keys.Length];
        nuint* lengths = stackalloc nuint[keys.Length];
        nint* slices = stackalloc nint[keys.Length];
        byte** errors = stackalloc byte*[keys.Length];
        MemoryHandle[] pins = new MemoryHandle[keys.Length];
        using BlockReads reads = use == BlockUse.NotKept ? new() : default;
        Enter();
        try
        {
            for (int i = 0; i < keys.Length; i++)
            {
                pins[i] = keys[i].Pin();
                starts[i] = (byte*)pins[i].Pointer;
                lengths[i] = (nuint)keys[i].Length;
            }

            RocksDbNative.MultiGet(
                Database, OptionsFor(use), Family(family), (nuint)keys.Length, starts, lengths, slices, errors, isSorted: 0);
            string? failure = null;
            for (int i = 0; i < keys.Length; i++)
            {
                values[i] = slices[i] == 0 ? null : TakePinned(slices[i]);
                failure = RocksDbStatus.Take(errors[i]) ?? failure;
            }

            if (failure is not null)
            {
                throw RocksDbStatus.ToException(failure);
            }
        }
        finally
        {
            Exit();
            foreach (MemoryHandle pin in pins)
            {
                pin.Dispose();
            }
        }

        if (use == BlockUse.NotKept && reads.WereLarge())
        {
            GetMany(family, keys, BlockUse.Kept, values);
        }
    }

    /// <summary>
    /// Reads a raw row of Shards, which holds a value or its location in a pack. Returns null if there is none.
    /// </summary>
    /// <exception cref="DriveIoException">RocksDB reported an error, or the database is closed (Offline).</exception>
    public byte[]? FindShard(ReadOnlyMemory<byte> key)
    {
        TryGet(IndexFamily.Shards, key.Span, BlockUse.NotKept, out byte[]? row);
        return row;
    }

    /// <summary>Puts an encoded batch into RocksDB's memory. Durable after the next <see cref="Flush"/>.</summary>
    /// <exception cref="DriveIoException">RocksDB accepts no more writes, or the database is closed
    /// (Offline).</exception>
    public void Write(ReadOnlySpan<byte> encoded)
    {
        Enter();
        try
        {
            byte* error = null;
            fixed (byte* pointer = encoded)
            {
                nint batch = RocksDbNative.WriteBatchCreateFrom(pointer, (nuint)encoded.Length);
                RocksDbNative.Write(Database, _withoutLog, batch, &error);
                RocksDbNative.WriteBatchDestroy(batch);
            }

            RocksDbStatus.ThrowOn(error);
        }
        finally
        {
            Exit();
        }
    }

    /// <summary>Makes everything durable that was written before the call.</summary>
    /// <param name="only">The family to flush, or null for all.</param>
    /// <exception cref="DriveIoException">The writes may not be durable, or the database is closed
    /// (Offline).</exception>
    public void Flush(IndexFamily? only = null)
    {
        Enter();
        nint options = RocksDbNative.FlushOptionsCreate();
        try
        {
            foreach (nint family in only is { } one ? [Family(one)] : _families)
            {
                byte* error = null;
                RocksDbNative.Flush(Database, options, family, &error);
                RocksDbStatus.ThrowOn(error);
            }

            ReportTableBytes(ReadTableBytes());
        }
        finally
        {
            RocksDbNative.FlushOptionsDestroy(options);
            Exit();
        }
    }

    /// <summary>Returns RocksDB's sequence number, which each changed row raises by one.</summary>
    public ulong GetSequence()
    {
        Enter();
        ulong sequence = RocksDbNative.GetLatestSequence(Database);
        Exit();
        return sequence;
    }

    /// <summary>Reads one of RocksDB's properties. The result is empty if RocksDB cannot compute it.</summary>
    /// <exception cref="DriveIoException">Offline.</exception>
    public string ReadProperty(IndexFamily family, string name)
    {
        Enter();
        try
        {
            byte* value = RocksDbNative.GetProperty(Database, Family(family), name);
            string text = Marshal.PtrToStringUTF8((nint)value) ?? string.Empty;
            RocksDbNative.Free(value);
            return text;
        }
        finally
        {
            Exit();
        }
    }

    /// <summary>Returns the numbers of the table files that the database consists of.</summary>
    /// <exception cref="DriveIoException">Offline.</exception>
    public long[] ListTables()
    {
        Enter();
        nint files = RocksDbNative.LiveFiles(Database);
        try
        {
            long[] numbers = new long[RocksDbNative.LiveFilesCount(files)];
            for (int i = 0; i < numbers.Length; i++)
            {
                numbers[i] = TableFile.ParseNumber(Marshal.PtrToStringUTF8(RocksDbNative.LiveFilesName(files, i))!)!.Value;
            }

            return numbers;
        }
        finally
        {
            RocksDbNative.LiveFilesDestroy(files);
            Exit();
        }
    }

    /// <summary>Rewrites the table files of a family without their deleted rows. Closing interrupts it.</summary>
    /// <exception cref="DriveIoException">Offline.</exception>
    public void Compact(IndexFamily family)
    {
        Enter();
        nint options = RocksDbNative.CompactOptionsCreate();
        try
        {
            RocksDbNative.CompactOptionsSetBottommostLevel(options, RewriteLastLevel);
            RocksDbNative.CompactRange(Database, Family(family), options, null, 0, null, 0);
            ReportTableBytes(ReadTableBytes());
        }
        finally
        {
            RocksDbNative.CompactOptionsDestroy(options);
            Exit();
        }
    }

    /// <summary>Refuses new users and interrupts compactions. The last user to exit closes the database.</summary>
    public void BeginClose()
    {
        _isClosing = true;
        RocksDbNative.CancelAllBackgroundWork(Database, 0);
        Exit();
    }

    /// <summary>Frees all resources. The database must not be in use.</summary>
    public void Close()
    {
        RocksDbNative.CancelAllBackgroundWork(Database, 1);
        foreach (nint family in _families)
        {
            RocksDbNative.ColumnFamilyDestroy(family);
        }

        RocksDbNative.Close(Database);
        RocksDbThreads.Remove();
        RocksDbNative.ReadOptionsDestroy(_kept);
        RocksDbNative.ReadOptionsDestroy(_notKept);
        RocksDbNative.ReadOptionsDestroy(_cacheOnly);
        RocksDbNative.WriteOptionsDestroy(_withoutLog);
        ReportTableBytes(0);
    }

    private void ReportTableBytes(long bytes) => _environment.AddTableBytes(bytes - Interlocked.Exchange(ref _tableBytes, bytes));

    private long ReadTableBytes()
    {
        long total = 0;
        foreach (nint family in _families)
        {
            long bytes;
            if (RocksDbNative.GetIntegerProperty(Database, family, "rocksdb.live-sst-files-size", &bytes) == 0)
            {
                total += bytes;
            }
        }

        return total;
    }

    private nint OptionsFor(BlockUse use) => use switch
    {
        BlockUse.OnlyCached => _cacheOnly,
        BlockUse.NotKept => _notKept,
        _ => _kept,
    };

    private static byte[] TakePinned(nint pinned)
    {
        nuint length;
        byte* bytes = RocksDbNative.PinnedValue(pinned, &length);
        byte[] value = new ReadOnlySpan<byte>(bytes, checked((int)length)).ToArray();
        RocksDbNative.PinnedDestroy(pinned);
        return value;
    }

    private static nint Open(RocksDbSettings settings, nint options, nint[] familyOptions, nint[] families)
    {
        byte[] names = RocksDbOptions.Utf8Path(string.Join('\0', FamilyNames));
        byte** namePointers = stackalloc byte*[FamilyNames.Length];
        byte* error = null;
        nint database;
        fixed (byte* name = names)
        fixed (byte* path = RocksDbOptions.Utf8Path(settings.Path))
        fixed (nint* familyOptionsPointer = familyOptions)
        fixed (nint* familiesPointer = families)
        {
            int offset = 0;
            for (int i = 0; i < FamilyNames.Length; i++)
            {
                namePointers[i] = name + offset;
                offset += FamilyNames[i].Length + 1;
            }

            database = settings.Mode is RocksDbMode.ReadOnly or RocksDbMode.LogOnly
                ? RocksDbNative.OpenReadOnly(
                    options, path, families.Length, namePointers, familyOptionsPointer, familiesPointer, 0, &error)
                : RocksDbNative.Open(
                    options, path, families.Length, namePointers, familyOptionsPointer, familiesPointer, &error);
        }

        return RocksDbStatus.Take(error) is { } text ? throw RocksDbStatus.ToOpeningException(text) : database;
    }
}
