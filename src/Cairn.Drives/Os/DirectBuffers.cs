using Cairn.Primitives.Memory;

namespace Cairn.Drives.Os;

/// <summary>Lends buffers for writes that bypass the page cache.</summary>
/// <remarks>
/// Limits: when all buffers are in use, a caller gets none and must write through the page cache.
/// Concurrency: any caller.
/// </remarks>
/// <param name="maxLentBytes">The total size of the buffers in use.</param>
/// <param name="maxIdleBytes">The total size of the buffers that wait for their next use.</param>
internal sealed class DirectBuffers(long maxLentBytes = 64 << 20, long maxIdleBytes = 8 << 20)
{
    /// <summary>Offsets, lengths and addresses must be multiples of this size.</summary>
    public const int BlockSize = 4096;

    /// <summary>This is enough to keep a fast device busy; larger writes are not faster.</summary>
    public const int Size = 512 << 10;

    private readonly PinnedBufferPool _pool = new(Size + BlockSize, (int)(maxIdleBytes / Size));
    private int _lent;

    public static DirectBuffers Shared { get; set; } = new();

    /// <summary>Sizes the pool for a node. It takes at most half as much as the node's uploads.</summary>
    public static DirectBuffers For(MemoryBudget budget) =>
        new(budget.LargeRequests.CapacityBytes / 2, budget.IdleBufferBytes / 4);

    /// <returns>Null when too many are in use, or when the heap is full.</returns>
    public DirectBuffer? TryRent()
    {
        DirectBuffer? buffer = null;
        try
        {
            if (Interlocked.Increment(ref _lent) <= maxLentBytes / Size)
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
