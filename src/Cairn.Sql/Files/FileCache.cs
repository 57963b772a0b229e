using Cairn.Primitives.Memory;
using Cairn.Tables;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Sql.Files;

/// <summary>Local copies of table files and object versions, shared by all workers.</summary>
/// <remarks>
/// Invariant: a copy is found by the identity of its file and not by its key, which another engine may use again.
/// Above its size it removes the files that were used longest ago. It keeps the objects of running statements, but not the copies of
/// their table files, which are fetched again when they are read.
/// </remarks>
internal sealed class FileCache(ScratchFolder folder, ITableStore store, long capacityBytes, MemoryBudget memory)
{
    private const int FetchesAtOnce = 8;

    // Bounds the number of files, too, whose footers are in memory.
    private const long LeastBytes = 256 << 10;

    // A statement may hold this much, however small the cache is.
    private const long LeastLeaseBytes = 1L << 30;

    // Running statements keep this much of their table files, so that a read finds what was fetched ahead for it.
    private const long WorkingBytes = 128 << 20;

    // Their footers take about 64 MiB of the heap.
    private const int FullFileCount = 16_384;

    private readonly long _maxFiles = memory.ScaleCache(Math.Max(FullFileCount, capacityBytes / LeastBytes));
    private readonly Lock _gate = new();

    // A manifest can contain any path, and must not be able to name the copy of an object that another caller has read.
    private readonly Dictionary<(string Identity, bool IsObject), CachedFile> _files = [];
    private long _clock;
    private long _unmeasuredBytes;

    /// <summary>The cache shrinks while its file system is short of space. Null if only its capacity limits it.</summary>
    public ScratchSpace? Space { get; init; }

    /// <summary>Runs fetches, a few at a time.</summary>
    public static Task ForEachAsync<T>(
        IEnumerable<T> items, Func<T, CancellationToken, Task> fetch, CancellationToken cancellationToken) =>
        items.ToArray() is [_, ..] all
            ? Parallel.ForEachAsync(
                all,
                new ParallelOptions { MaxDegreeOfParallelism = FetchesAtOnce, CancellationToken = cancellationToken },
                async (item, stop) => await fetch(item, stop))
            : Task.CompletedTask;

    /// <summary>Fetches what is missing of objects that a lease holds.</summary>
    public Task FetchAsync(IEnumerable<FileNeed> needs, CancellationToken cancellationToken)
    {
        long leased = 0;
        void Count(FileNeed need) => CheckFits(Interlocked.Add(ref leased, need.File.LocalBytes));

        ILookup<bool, FileNeed> isPresent = needs.Distinct().ToLookup(need => need.File.Has(need.Columns, need.Span));
        isPresent[true].ToList().ForEach(Count);
        return ForEachAsync(
            isPresent[false],
            async (need, stop) =>
            {
                await need.File.FetchAsync(need.Columns, need.Span, stop);
                Count(need);
                MakeRoom(need.File, need.File.LocalBytes, Interlocked.Read(ref leased));
            },
            cancellationToken);
    }

    /// <summary>Notes that a file grows, and evicts others if the cache or its file system is full.</summary>
    /// <param name="file">The file.</param>
    /// <param name="addedBytes">By how much it grows.</param>
    /// <param name="statementBytes">All that its statement has fetched. Only a large statement is stopped for lack of space.</param>
    public void MakeRoom(CachedFile file, long addedBytes, long statementBytes)
    {
        Touch(file);

        // Measuring takes too long to repeat it for each small fetch.
        if (Interlocked.Add(ref _unmeasuredBytes, addedBytes) > ScratchSpace.SmallStatementBytes)
        {
            Interlocked.Exchange(ref _unmeasuredBytes, 0);
            FreeSpace(ScratchSpace.SmallStatementBytes);
        }

        if (statementBytes > ScratchSpace.SmallStatementBytes)
        {
            CheckSpace();
        }
    }

    public void Touch(CachedFile file)
    {
        lock (_gate)
        {
            file.LastUse = ++_clock;
        }
    }

    /// <inheritdoc cref="TableFile.Pin"/>
    public void Pin(IEnumerable<TableFile> files, bool isPinned)
    {
        lock (_gate)
        {
            files.ToList().ForEach(file => file.Pin(isPinned));
        }
    }

    /// <summary>Returns the space that the cached files take.</summary>
    public long Measure()
    {
        lock (_gate)
        {
            return _files.Values.Sum(file => file.LocalBytes);
        }
    }

    /// <summary>Stops a statement with large files if space is exhausted even without the unused files.</summary>
    public void CheckSpace()
    {
        if (Space?.IsExhausted() != true)
        {
            return;
        }

        FreeSpace(ScratchSpace.SmallStatementBytes);
        if (Space.IsExhausted())
        {
            throw Space.Refuse("the temporary files of the statement");
        }
    }

    /// <summary>Stops a statement whose local files would have this size in total.</summary>
    public void CheckFits(long sizeBytes)
    {
        if (sizeBytes > Math.Max(capacityBytes, LeastLeaseBytes))
        {
            throw new TableException(TableError.Stopped, $"The statement reads more data than fits in the {capacityBytes >> 20} MiB "
                + "cache of this node. Select fewer columns, days or objects, or increase the cache size (--tables-cache-size).");
        }

        if (Space is { Pod: { } pod } && sizeBytes > Math.Max(pod.UsableBytes, ScratchSpace.SmallStatementBytes))
        {
            throw Space.Refuse("the data that the statement reads");
        }
    }

    /// <summary>Takes in a file that a worker has written, since the next query will want it.</summary>
    public void Adopt(DataFile file, string path)
    {
        TableFile cached = Use(file);
        try
        {
            cached.Adopt(path);
        }
        finally
        {
            Release([cached]);
        }
    }

    public TableFile Use(DataFile file)
    {
        lock (_gate)
        {
            return Use(EntryOf(file), () => new TableFile(file.Key, file.SizeBytes, store, folder));
        }
    }

    public TableFile Use(ListedObject stored) => Use((stored.Key, false), () => new TableFile(stored.Key, stored.SizeBytes, store, folder));

    public CachedObject Use(SourceObject source) => Use((source.Identity, true), () => new CachedObject(source, folder.NewCachePath()));

    /// <summary>Removes those of these files that no statement is using.</summary>
    public void Forget(IEnumerable<DataFile> files)
    {
        List<CachedFile> evicted = [];
        lock (_gate)
        {
            foreach ((string, bool) key in files.Select(EntryOf))
            {
                if (_files.GetValueOrDefault(key) is { Users: 0 } cached)
                {
                    _files.Remove(key);
                    evicted.Add(cached);
                }
            }
        }

        evicted.ForEach(file => file.Delete());
    }

    /// <summary>Removes files until the file system has this much space beyond its reserve, or until none can be removed.</summary>
    public void FreeSpace(long wantedBytes) => Release([], wantedBytes);

    public void Release(IEnumerable<CachedFile> used) => Release(used, wantedBytes: 0);

    /// <summary>A file that this node has written gets its final identity with its commit. Call this under the lock.</summary>
    private (string, bool) EntryOf(DataFile file)
    {
        (string, bool) entry = (file.Identity, false);
        if (!_files.ContainsKey(entry) && _files.Remove(((file with { SnapshotId = 0 }).Identity, false), out CachedFile? written))
        {
            _files[entry] = written;
        }

        return entry;
    }

    private T Use<T>((string, bool) entry, Func<T> create)
        where T : CachedFile
    {
        lock (_gate)
        {
            CachedFile cached = _files.GetValueOrDefault(entry) ?? (_files[entry] = create());
            cached.Users++;
            return (T)cached;
        }
    }

    private void Release(IEnumerable<CachedFile> used, long wantedBytes)
    {
        long missingBytes = Space is null ? 0 : wantedBytes - Space.ReadSpareBytes();
        static long SizeOf(CachedFile file) => Math.Max(LeastBytes, file.LocalBytes);
        List<CachedFile> evicted = [];
        lock (_gate)
        {
            foreach (CachedFile file in used)
            {
                (file.Users, file.LastUse) = (file.Users - 1, ++_clock);
                if (file is CachedObject { Users: 0, Source.IsEncrypted: true } secret)
                {
                    _files.Remove((secret.Source.Identity, true));
                    evicted.Add(file);
                }
                else if (file is CachedObject { Users: 0 } idle)
                {
                    idle.TrimMemory();
                }
            }

            long excess =
                Math.Max(_files.Values.Sum(file => file.Users > 0 ? file.LocalBytes : SizeOf(file)) - capacityBytes, missingBytes);
            bool IsOverfull() => excess > 0 || _files.Count > _maxFiles;
            foreach ((var key, CachedFile file) in !IsOverfull() ? [] : _files.Where(pair => pair.Value.Users == 0)
                .OrderBy(pair => pair.Value.LastUse).TakeWhile(_ => IsOverfull()))
            {
                excess -= SizeOf(file);
                _files.Remove(key);
                evicted.Add(file);
            }

            if (excess > 0)
            {
                EvictCopies(excess, keptBytes: missingBytes > 0 ? ScratchSpace.SmallStatementBytes : WorkingBytes);
            }
        }

        evicted.ForEach(file => file.Delete());
    }

    /// <summary>Takes copies away from running statements. Call this under the lock.</summary>
    private void EvictCopies(long excessBytes, long keptBytes)
    {
        TableFile[] files = [.. _files.Values.OfType<TableFile>().OrderBy(file => file.LastUse)];
        excessBytes = Math.Min(excessBytes, files.Sum(file => file.LocalBytes) - keptBytes);
        foreach (TableFile file in files.TakeWhile(_ => excessBytes > 0))
        {
            excessBytes -= file.Evict();
        }
    }
}
