namespace Cairn.Objects.Engine.Quorum;

/// <summary>Throttles one background worker while the node serves clients.</summary>
/// <remarks>
/// The worker rests between small pieces of work, not after whole values, which may have many gigabytes. A drive that
/// stalls for seconds costs clients no more than one that responds, so the work that counts toward one rest is capped.
/// A rest also ends as soon as no client is being served.
/// Concurrency: only the worker calls this class.
/// </remarks>
/// <param name="engine">The store's engine, which tracks the time spent on clients.</param>
/// <param name="busyShare">
/// Returns the fraction of the time to work while clients are served. It must be above 0. With 1 or more, the worker
/// never rests.
/// </param>
internal sealed class BackgroundPace(StoreEngine engine, Func<double> busyShare)
{
    // With shorter stretches of work, the timers would cost more than the work.
    private static readonly TimeSpan Stretch = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LongestStretch = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongRest = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(100);

    private TimeSpan _worked;
    private TimeSpan _since;

    /// <summary>Marks the start of work. Earlier time does not count as work.</summary>
    public void Begin() => _since = engine.Clients.Served;

    /// <summary>Excludes this much client time from the time that counts as work.</summary>
    public void Excuse(TimeSpan served) => _since += served;

    /// <summary>
    /// Rests if enough work has overlapped with clients since the last rest. Call this after each piece of work.
    /// </summary>
    public async ValueTask RestAsync(CancellationToken cancellationToken)
    {
        TimeSpan served = engine.Clients.Served;
        _worked += served - _since;
        _since = served;
        double share = Math.Min(1, busyShare());
        TimeSpan left = (_worked < LongestStretch ? _worked : LongestStretch) * ((1 - share) / share);

        // Many workers with tiny shares rest early. Otherwise their first stretches would add up to seconds.
        if (_worked < Stretch && left < LongRest)
        {
            return;
        }

        while (left > TimeSpan.Zero)
        {
            TimeSpan before = engine.Clients.Served;
            await Task.Delay(left < LookPeriod ? left : LookPeriod, engine.Environment.Time, cancellationToken);
            left = engine.Clients.Served == before ? TimeSpan.Zero : left - LookPeriod;
        }

        _worked = TimeSpan.Zero;
        Begin();
    }
}
