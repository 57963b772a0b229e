namespace Cairn.Drives.Fencing;

/// <summary>Counts the running calls of one epoch.</summary>
/// <remarks>Concurrency: any caller. Enter and Exit are full memory barriers, and EpochFence relies on that.</remarks>
internal sealed class EpochCalls(long epoch)
{
    private int _count;

    public long Epoch => epoch;

    public bool IsIdle => Volatile.Read(ref _count) == 0;

    public void Enter() => Interlocked.Increment(ref _count);

    /// <returns>True if this was the last running call.</returns>
    public bool Exit() => Interlocked.Decrement(ref _count) == 0;
}
