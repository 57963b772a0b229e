using Cairn.Primitives.Memory;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Sql.Files;

/// <summary>Local copies of table files and object versions, shared by all workers.</summary>
/// <remarks>
/// Invariant: a copy is found by the identity of its file and not by its key, which another engine may use again.
/// Above its size it removes the files that were used longest ago, but none that a statement is using.
/// </remarks>
internal sealed class FileCache(ScratchFolder folder, ITableStore store, long capacityBytes, MemoryBudget memory)
{
    private const int FetchesAtOnce = 8;

    // Bounds the number of files, too, whose footers are in memory.
    private const long LeastBytes = 256 << 10;

    // Compaction needs this much, however small the cache is.
    private const long LeastLeaseBytes = 1L << 30;

    // Their footers take about 64 MiB of the heap.
    private const int FullFileCount = 16_384;

    private readonly long _maxFiles = memory.ScaleCache(Math.Max(FullFileCount, capacityBytes / LeastBytes));
    private readonly Lock _gate = new();

    // A manifest can contain any path, and must not be able to name the copy of an object that another caller has read.
    private readonly Dictionary<(string Identity, bool IsObject), CachedFile> _files = [];
    private long _clock;

    /// <summary>The cache shrinks while its file system is short of space. Null if only its capacity limits it.</summary>
    public ScratchSpace? Space { get; init; }

    /// <summary>Fetches what the scans need, and keeps it until the lease is disposed of.</summary>
    /// <param name="scans">Their data files and delete files.</param>
    /// <param name="names">Of the columns that are read, in lower case; null for all.</param>
    /// <param name="cancellationToken">Stops fetching.</param>
    public async Task<FileLease> LeaseAsync(
        IReadOnlyList<TableScan> scans, IReadOnlyList<string>? names, CancellationToken cancellationToken)
    {
        FileLease lease = new(this, names);
        try
        {
            await lease.FetchAsync(scans, cancellationToken);
            return lease;
        }
        catch
        {
            lease.Dispose();
            throw;
        }
    }

    /// <summary>Fetches what is missing of files that a lease holds.</summary>
    public Task FetchAsync(IEnumerable<FileNeed> needs, CancellationToken cancellationToken)
    {
        long leased = 0, unmeasured = 0;
        void Count(FileNeed need) => CheckFits(Interlocked.Add(ref leased, need.File.LocalBytes));

        List<FileNeed> missing = [];
        foreach (FileNeed need in needs.Distinct())
        {
            if (need.File.Has(need.Columns, need.Span))
            {
                Count(need);
            }
            else
            {
                missing.Add(need);
            }
        }

        return missing.Count == 0 ? Task.CompletedTask : Parallel.ForEachAsync(
            missing,
            new ParallelOptions { MaxDegreeOfParallelism = FetchesAtOnce, CancellationToken = cancellationToken },
            async (need, stop) =>
            {
                await need.File.FetchAsync(store, need.Columns, need.Span, stop);
                Count(need);

                // Measuring the space takes too long to repeat it for each small file.
                if (Interlocked.Add(ref unmeasured, need.File.LocalBytes) > ScratchSpace.SmallStatementBytes)
                {
                    Interlocked.Exchange(ref unmeasured, 0);
                    CheckSpace();
                }
            });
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
        CachedFile cached = new(file.Key, file.SizeBytes, folder.NewCachePath()) { Users = 1 };
        File.Move(path, cached.Path);
        cached.SetWhole();
        lock (_gate)
        {
            _files[(file.Identity, false)] = cached;
        }

        Release([cached]);
    }

    public CachedFile Use(DataFile file)
    {
        lock (_gate)
        {
            return Use(EntryOf(file), file.Key, file.SizeBytes, null);
        }
    }

    public CachedFile Use(SourceObject source) => Use((source.Identity, true), source.Identity, source.SizeBytes, source);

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

    private CachedFile Use((string, bool) entry, string key, long sizeBytes, SourceObject? source)
    {
        lock (_gate)
        {
            CachedFile cached = _files.GetValueOrDefault(entry) ?? (_files[entry] = new(key, sizeBytes, folder.NewCachePath(), source));
            cached.Users++;
            return cached;
        }
    }

    /// <summary>Removes those of these files that no statement is using.</summary>
    public void Forget(IEnumerable<DataFile> files)
    {
        List<string> evicted = [];
        lock (_gate)
        {
            foreach ((string, bool) key in files.Select(EntryOf))
            {
                if (_files.GetValueOrDefault(key) is { Users: 0 } cached)
                {
                    _files.Remove(key);
                    evicted.Add(cached.Path);
                }
            }
        }

        Delete(evicted);
    }

    /// <summary>Removes unused files until the file system has this much space beyond its reserve, or until none are left.</summary>
    public void FreeSpace(long wantedBytes) => Release([], wantedBytes);

    public void Release(IEnumerable<CachedFile> used) => Release(used, wantedBytes: 0);

    private void Release(IEnumerable<CachedFile> used, long wantedBytes)
    {
        long missingBytes = Space is null ? 0 : wantedBytes - Space.ReadSpareBytes();
        static long SizeOf(CachedFile file) => Math.Max(LeastBytes, file.LocalBytes);
        List<string> evicted = [];
        lock (_gate)
        {
            foreach (CachedFile file in used)
            {
                (file.Users, file.LastUse) = (file.Users - 1, ++_clock);
                if (file is { Users: 0, Source.IsEncrypted: true })
                {
                    _files.Remove((file.Source.Identity, true));
                    evicted.Add(file.Path);
                }
                else if (file.Users == 0)
                {
                    file.TrimMemory();
                }
            }

            long excess = Math.Max(_files.Values.Sum(SizeOf) - capacityBytes, missingBytes);
            bool IsOverfull() => excess > 0 || _files.Count > _maxFiles;
            foreach ((var key, CachedFile file) in !IsOverfull() ? [] : _files.Where(pair => pair.Value.Users == 0)
                .OrderBy(pair => pair.Value.LastUse).TakeWhile(_ => IsOverfull()))
            {
                excess -= SizeOf(file);
                _files.Remove(key);
                evicted.Add(file.Path);
            }
        }

        Delete(evicted);
    }

    private static void Delete(List<string> paths) => paths.Where(File.Exists).ToList().ForEach(File.Delete);
}
