using Cairn.Primitives.Scheduling;
using Cairn.Sql.Parquet;
using Cairn.Tables;
using Cairn.Tables.Storage;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Sql.Files;

/// <summary>A stored file of a table, of which the cache has the ranges that were read.</summary>
/// <remarks>
/// Purpose: DuckDB opens an empty placeholder of the file's size, and the worker redirects its reads to the local copy. The copy can
/// therefore be evicted while a statement runs. The next read begins a new one.
/// Concurrency: fetches take turns. A reader whose bytes are there does not wait for them.
/// </remarks>
internal sealed class TableFile(string key, long sizeBytes, ITableStore store, ScratchFolder folder) : CachedFile
{
    public const string PlaceholderEnding = ".placeholder";

    /// <summary>The first fetch. It has the footer of most files, and all of a small one.</summary>
    private const long TailBytes = 48 << 10;

    private readonly AsyncLock _fetching = new();
    private volatile ParquetFooter? _footer;
    private LocalCopy? _copy;
    private int _pins;

    public override string Path { get; } = folder.NewCachePath(PlaceholderEnding);

    public override ParquetFooter Footer => _footer ?? throw new InvalidOperationException("The footer has not been fetched.");

    public override long LocalBytes => _copy?.Ranges.SizeBytes ?? 0;

    public long SizeBytes => sizeBytes;

    /// <summary>Whether DuckDB can open it.</summary>
    public bool IsPrepared => _footer is not null && File.Exists(Path);

    public static void CreatePlaceholder(string path, long sizeBytes)
    {
        using SafeFileHandle placeholder = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.SetLength(placeholder, sizeBytes);

        // DuckDB does not trust the cached footer of a file that was modified in the last ten seconds.
        File.SetLastWriteTimeUtc(placeholder, DateTime.UtcNow.AddMinutes(-1));
    }

    /// <summary>Takes over a local file that has all of the content.</summary>
    public void Adopt(string path)
    {
        LocalCopy whole = new(folder.NewCachePath(), RangeSet.Empty.With([new(0, sizeBytes)]));
        File.Move(path, whole.Path);
        _copy = whole;
    }

    /// <summary>Fetches the footer, and creates the placeholder.</summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        try
        {
            _footer ??= await ReadFooterAsync(cancellationToken);
        }
        catch (InvalidDataException failure)
        {
            throw new TableException(TableError.Damaged, $"The file {key} cannot be read. {failure.Message}", failure);
        }

        _ = folder.CachePath;
        CreatePlaceholder(Path, sizeBytes);
    }

    public LocalCopy? Find(IReadOnlyList<ByteRange> ranges) => Volatile.Read(ref _copy) is { } copy && copy.Has(ranges) ? copy : null;

    /// <summary>Returns a copy that has these ranges. It may be evicted at any moment.</summary>
    public async Task<LocalCopy> FetchAsync(IReadOnlyList<ByteRange> ranges, CancellationToken cancellationToken)
    {
        if (Find(ranges) is { } present)
        {
            return present;
        }

        using AsyncLock.Holder turn = await _fetching.AcquireAsync(cancellationToken);
        (LocalCopy copy, FileStream opened) = OpenForWriting();
        await using FileStream local = opened;
        List<ByteRange> missing = RangeSet.Join(ranges.Select(copy.Ranges.FindMissing).OfType<ByteRange>(), GapBytes / 4, PieceBytes);
        if (missing.Count > 0 && !await store.CopyRangesAsync(key, missing, local, cancellationToken))
        {
            throw new FileGoneException(key);
        }

        LocalCopy grown = copy with { Ranges = copy.Ranges.With(missing) };
        Interlocked.CompareExchange(ref _copy, grown, copy);
        return grown;
    }

    /// <summary>Opens a copy that has these ranges. An eviction does not affect the handle.</summary>
    public async Task<SafeFileHandle> OpenAsync(IReadOnlyList<ByteRange> ranges, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (TryOpen((await FetchAsync(ranges, cancellationToken)).Path, FileAccess.Read) is { } local)
            {
                return local;
            }
        }
    }

    /// <summary>Keeps the copy from being evicted, for a worker that opens it directly. Call this under the cache's lock.</summary>
    public void Pin(bool isPinned) => _pins += isPinned ? 1 : -1;

    /// <summary>Deletes the copy unless it is pinned. Call this under the cache's lock.</summary>
    /// <returns>The bytes that it had.</returns>
    public long Evict()
    {
        LocalCopy? copy = _pins == 0 ? Interlocked.Exchange(ref _copy, null) : null;
        DeleteIfPresent(copy?.Path);
        return copy?.Ranges.SizeBytes ?? 0;
    }

    public override void Delete()
    {
        Evict();
        base.Delete();
    }

    private static SafeFileHandle? TryOpen(string path, FileAccess access)
    {
        try
        {
            return File.OpenHandle(path, FileMode.Open, access, FileShare.ReadWrite | FileShare.Delete);
        }
        catch (IOException failure) when (failure is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    private (LocalCopy Copy, FileStream Stream) OpenForWriting()
    {
        if (Volatile.Read(ref _copy) is not { } copy || TryOpen(copy.Path, FileAccess.Write) is not { } local)
        {
            copy = new(folder.NewCachePath(), RangeSet.Empty);
            local = File.OpenHandle(copy.Path, FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
            Volatile.Write(ref _copy, copy);
        }

        return (copy, new FileStream(local, FileAccess.Write, bufferSize: 0));
    }

    private async Task<ParquetFooter> ReadFooterAsync(CancellationToken cancellationToken)
    {
        using SafeFileHandle tail = await OpenEndAsync(Math.Min(sizeBytes, TailBytes));
        using SafeFileHandle footer = await OpenEndAsync(ParquetFooter.ReadLength(tail, sizeBytes));
        return ParquetFooter.Read(footer, sizeBytes);

        Task<SafeFileHandle> OpenEndAsync(long length) => OpenAsync([new(sizeBytes - length, length)], cancellationToken);
    }
}
