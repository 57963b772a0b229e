namespace Cairn.Primitives.Scheduling;

/// <summary>Keeps units, such as bytes or requests, to a rate. A rate of 0 means no limit.</summary>
/// <remarks>Concurrency: any caller.</remarks>
public sealed class TokenBucket(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly long _start = time.GetTimestamp();
    private TimeSpan _paid = TimeSpan.MinValue;

    /// <summary>Unused units accumulate for at most this long.</summary>
    public TimeSpan Burst { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>Takes units, and goes into debt if necessary. A negative number returns units.</summary>
    /// <returns>How long to wait before using them.</returns>
    public TimeSpan Reserve(long units, long unitsPerSecond) => Take(units, unitsPerSecond, allowsDebt: true);

    /// <summary>Takes units only if they are available now.</summary>
    public bool TryTake(long units, long unitsPerSecond) => Take(units, unitsPerSecond, allowsDebt: false) == TimeSpan.Zero;

    private TimeSpan Take(long units, long unitsPerSecond, bool allowsDebt)
    {
        lock (_gate)
        {
            TimeSpan now = time.GetElapsedTime(_start);
            TimeSpan paid = now - Burst;
            if (unitsPerSecond > 0)
            {
                paid = (_paid > paid ? _paid : paid) + TimeSpan.FromSeconds((double)units / unitsPerSecond);
            }

            if (allowsDebt || paid <= now)
            {
                _paid = paid;
            }

            return paid > now ? paid - now : TimeSpan.Zero;
        }
    }
}
