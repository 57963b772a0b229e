namespace Cairn.Federation.Reporting;

/// <summary>Bytes of the last whole second, and of the busiest one.</summary>
/// <remarks>Concurrency: any caller.</remarks>
internal sealed class BandwidthMeter(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly long _start = time.GetTimestamp();
    private long _second;
    private long _present;
    private long _last;
    private long _peak;

    public (long Current, long Peak) Read() => Add(0);

    public (long Current, long Peak) Add(long bytes)
    {
        lock (_gate)
        {
            long second = (long)time.GetElapsedTime(_start).TotalSeconds;
            if (second != _second)
            {
                (_last, _peak) = (second == _second + 1 ? _present : 0, Math.Max(_peak, _present));
                (_second, _present) = (second, 0);
            }

            _present += bytes;
            return (_last, _peak);
        }
    }
}
