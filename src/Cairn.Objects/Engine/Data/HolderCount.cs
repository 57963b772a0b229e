namespace Cairn.Objects.Engine.Data;

/// <summary>A reference count that cannot rise again after it has reached zero.</summary>
/// <remarks>
/// A plain counter could rise again from zero. Drives are called outside the round's lock, so a call may start after
/// the round was decided, its result was used, and its memory was returned to the pool. The call would then write into
/// memory that has another owner, and return that memory a second time.
/// Concurrency: any thread.
/// </remarks>
internal sealed class HolderCount
{
    private int _count = 1;

    /// <summary>Adds a holder. Returns false if the last holder has already released the count.</summary>
    public bool TryAdd()
    {
        int count = Volatile.Read(ref _count);
        while (count > 0)
        {
            int seen = Interlocked.CompareExchange(ref _count, count + 1, count);
            if (seen == count)
            {
                return true;
            }

            count = seen;
        }

        return false;
    }

    /// <summary>Removes a holder. Returns true if it was the last one.</summary>
    public bool Release() => Interlocked.Decrement(ref _count) == 0;
}
