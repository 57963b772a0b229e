namespace Cairn.Objects.Engine.Quorum;

/// <summary>Lets one worker in the background rest while clients are served.</summary>
/// <remarks>
/// It rests between small pieces of its work and not after whole values, which may be of many gigabytes. A drive that
/// pauses for seconds has cost clients no more than one that answers: a rest is never longer than a short piece of work is
/// worth, and ends when nobody is served any more.
/// Concurrency: the worker alone.
/// </remarks>
/// <param name="engine">Knows of the clients.</param>
/// <param name="busyShare">Of the time in which clients are served, how much to work: above 0; 1 or more is all of it.</param>
internal sealed class BackgroundPace(StoreEngine engine, Func<double> busyShare)
{
    // Less at a time would be spent on timers.
    private static readonly TimeSpan Stretch = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LongestStretch = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(100);

    private TimeSpan _worked;
    private TimeSpan _since;

    /// <summary>Work begins now; what was before it was none.</summary>
    public void Begin() => _since = engine.Clients.Served;

    /// <summary>So much of the time in which clients were served was no work either.</summary>
    public void Excuse(TimeSpan served) => _since += served;

    /// <summary>After a piece of work: rests if enough was done beside clients since the last rest.</summary>
    public async ValueTask RestAsync(CancellationToken cancellationToken)
    {
        TimeSpan served = engine.Clients.Served;
        _worked += served - _since;
        _since = served;
        if (_worked < Stretch)
        {
            return;
        }

        double share = Math.Min(1, busyShare());
        TimeSpan left = (_worked < LongestStretch ? _worked : LongestStretch) * ((1 - share) / share);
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
