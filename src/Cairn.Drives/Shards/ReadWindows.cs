using Cairn.Drives.Os;

namespace Cairn.Drives.Shards;

/// <summary>Loads a shard file into the page cache in large windows, ahead of its reader.</summary>
/// <remarks>
/// Purpose: a busy hard disk seeks before each read. The kernel's read-ahead starts small, and does not know where the
/// reader will stop. A window costs one seek, and ends with the wanted range.
/// Limits: at most two windows lie ahead of a reader, and they take no memory of this process.
/// Concurrency: any number of callers. Those that need the same window share its load.
/// Failure: a failed load is ignored, because the bad sector may lie outside the range that is read.
/// </remarks>
/// <param name="file">The shard's file.</param>
/// <param name="length">The shard's length in bytes.</param>
internal sealed class ReadWindows(IDriveFile file, long length)
{
    public const int Chunks = IShardReader.WindowBytes / ShardLayout.ChunkSize;

    // The current window, the next one, and the previous one for concurrent reads that arrive out of order.
    private const int MaxRemembered = 3;

    private readonly Lock _gate = new();
    private readonly Queue<Window> _windows = new(MaxRemembered);

    /// <summary>Completes when the windows that cover a range of the shard have been loaded.</summary>
    /// <param name="offset">The start of the range.</param>
    /// <param name="count">The length of the range, which must lie within the shard.</param>
    /// <param name="limit">The offset at which the read-ahead stops.</param>
    public Task LoadAsync(long offset, int count, long limit)
    {
        long needed = ShardLayout.ChunkCount(offset + count);
        long end = Math.Max(needed, ShardLayout.ChunkCount(Math.Min(limit, length)));
        lock (_gate)
        {
            Window window = Ensure(offset / ShardLayout.ChunkSize, end);
            Task loading = window.Loading;
            while (window.End < needed)
            {
                window = Ensure(window.End, end);
                loading = Task.WhenAll(loading, window.Loading);
            }

            // The device reads the next window while the second half of this one is sent.
            if (window.End < end && window.End - needed < Chunks / 2)
            {
                _ = Ensure(window.End, end);
            }

            return loading;
        }
    }

    private Window Ensure(long chunk, long end)
    {
        foreach (Window known in _windows)
        {
            if (known.First <= chunk && chunk < known.End)
            {
                return known;
            }
        }

        if (_windows.Count == MaxRemembered)
        {
            _windows.Dequeue();
        }

        // A short remainder is not worth a seek of its own.
        long stop = end - chunk <= Chunks + (Chunks / 4) ? end : chunk + Chunks;
        Window window = new(chunk, stop, LoadChunksAsync(chunk, stop));
        _windows.Enqueue(window);
        return window;
    }

    private async Task LoadChunksAsync(long first, long end)
    {
        (long position, int size) = ShardLayout.Locate(first, end, length);
        try
        {
            await file.LoadAsync(position, size);
        }
        catch (DriveIoException)
        {
            // The read that needs the affected bytes meets the fault again, and reports it.
        }
    }

    private readonly record struct Window(long First, long End, Task Loading);
}
