using Cairn.Primitives.Memory;

namespace Cairn.Drives.Os;

/// <summary>Lends buffers for writes that bypass the page cache.</summary>
/// <remarks>
/// Limits: when all buffers are in use, a caller gets none and must write through the page cache.
/// Concurrency: any caller.
/// </remarks>
internal sealed class DirectBuffers
{
    /// <summary>Offsets, lengths and addresses must be multiples of this size.</summary>
    public const int BlockSize = 4096;

    /// <summary>This is enough to keep a device busy; larger writes are not faster.</summary>
    public const int Size = 512 << 10;

    // 64 MiB: 32 uploads at once on four drives.
    private const int MaxLent = 128;
    private const int MaxIdle = 16;

    private readonly PinnedBufferPool _pool = new(Size + BlockSize, MaxIdle);
    private int _lent;

    public static DirectBuffers Shared { get; } = new();

    /// <returns>Null when too many are in use, or when the heap is full.</returns>
    public DirectBuffer? TryRent()
    {
        DirectBuffer? buffer = null;
        try
        {
            if (Interlocked.Increment(ref _lent) <= MaxLent)
            {
                buffer = new DirectBuffer(_pool.Rent(), EndLoan);
            }
        }
        catch (OutOfMemoryException)
        {
            // The caller falls back to the page cache.
        }

        if (buffer is null)
        {
            EndLoan();
        }

        return buffer;
    }

    private void EndLoan() => Interlocked.Decrement(ref _lent);
}
