namespace Cairn.Drives.Os;

/// <summary>Counts the bytes that a node's files hold in the page cache to write them out in large pieces.</summary>
/// <remarks>
/// Purpose: the kernel cannot evict these pages, and they count toward the memory limit of a container.
/// Concurrency: any thread.
/// </remarks>
/// <param name="maxBytes">Beyond this total, files must write small pieces.</param>
internal sealed class WriteBacklog(long maxBytes)
{
    private long _bytes;

    /// <summary>The node's instance. It has no limit until a memory budget is applied.</summary>
    public static WriteBacklog Shared { get; set; } = new(long.MaxValue);

    public bool IsFull => Volatile.Read(ref _bytes) > maxBytes;

    /// <param name="bytes">Negative for bytes that are no longer held.</param>
    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
