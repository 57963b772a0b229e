namespace Cairn.Federation.Members;

/// <summary>Spaces bytes so that they keep to a rate. It delays, and never refuses.</summary>
/// <remarks>Concurrency: any caller.</remarks>
internal sealed class TokenBucket(TimeProvider time)
{
    /// <summary>So much of a pause may be made up for.</summary>
    private static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly long _start = time.GetTimestamp();
    private TimeSpan _paid = TimeSpan.MinValue;

    /// <param name="bytes">About to be sent.</param>
    /// <param name="bytesPerSecond">0: no limit.</param>
    /// <returns>How long to wait first.</returns>
    public TimeSpan Reserve(long bytes, long bytesPerSecond)
    {
        lock (_gate)
        {
            TimeSpan now = time.GetElapsedTime(_start);
            _paid = bytesPerSecond == 0 ? now - Burst
                : (_paid > now - Burst ? _paid : now - Burst) + TimeSpan.FromSeconds((double)bytes / bytesPerSecond);
            return _paid > now ? _paid - now : TimeSpan.Zero;
        }
    }
}
