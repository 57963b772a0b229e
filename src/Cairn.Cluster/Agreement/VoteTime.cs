namespace Cairn.Cluster.Agreement;

/// <summary>Remembers how long the slowest recent vote took, so that waits and timeouts follow slow syncs.</summary>
/// <remarks>
/// Invariants: only responses count, so a node that hangs lengthens no wait.
/// Concurrency: any caller.
/// </remarks>
public sealed class VoteTime(TimeProvider time)
{
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new();
    private TimeSpan _slowest;
    private long _noted;

    /// <summary>Records the response to a request that was sent at this timestamp.</summary>
    public void Note(long started)
    {
        TimeSpan taken = time.GetElapsedTime(started);
        lock (_gate)
        {
            if (taken >= _slowest || time.GetElapsedTime(_noted) > Memory)
            {
                _slowest = taken;
                _noted = time.GetTimestamp();
            }
        }
    }

    /// <summary>Lengthens a wait, if necessary, so that this many consecutive votes fit into it.</summary>
    public TimeSpan Stretch(TimeSpan wait, int votes)
    {
        lock (_gate)
        {
            long needed = time.GetElapsedTime(_noted) > Memory ? 0 : _slowest.Ticks * votes;
            return new TimeSpan(Math.Max(wait.Ticks, Math.Min(needed, MaxWait.Ticks)));
        }
    }
}
