namespace Cairn.Cluster.RemoteDrives;

/// <summary>Finds out whether a drive keeps some call waiting, without reading the clock for each call.</summary>
/// <remarks>
/// Calls are counted in two generations. A check begins a new generation whenever the older one has ended.
/// Concurrency: thread-safe.
/// </remarks>
internal sealed class StallDetector
{
    // With a check every 250 ms, a stall is reported within 750 ms, which is about when a caller has found it late five times.
    private static readonly TimeSpan StallTime = TimeSpan.FromMilliseconds(400);

    private readonly Lock _gate = new();
    private readonly int[] _calls = new int[2];
    private volatile int _generation;
    private long _generationBegan;

    /// <returns>The argument for <see cref="End"/>.</returns>
    public int Begin()
    {
        int generation = _generation;
        Interlocked.Increment(ref _calls[generation]);
        return generation;
    }

    public void End(int generation) => Interlocked.Decrement(ref _calls[generation]);

    /// <summary>Returns whether a call has stalled. It must be called regularly.</summary>
    public bool Check(TimeProvider time)
    {
        lock (_gate)
        {
            if (Volatile.Read(ref _calls[1 - _generation]) > 0)
            {
                return time.GetElapsedTime(_generationBegan) >= StallTime;
            }

            _generation = 1 - _generation;
            _generationBegan = time.GetTimestamp();
            return false;
        }
    }
}
