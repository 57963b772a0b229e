namespace Cairn.Testing.Clocks;

/// <summary>A test's clock, with a record of the time that it showed in each real second.</summary>
/// <remarks>
/// Purpose: links that are signed just before and just after a jump can be identical. A fake clock runs its timers on
/// the thread that advances it, so a timer can pause that thread until signatures have a new date.
/// Invariants: a second in which the clock jumped without a pause maps to the later time, so no link expires early.
/// Concurrency: any thread. The clock is never called under the lock, because it may call back under its own.
/// </remarks>
internal sealed class ClockHistory(TimeProvider clock, OwnedTimers timers, int maxPauses) : TimeProvider
{
    /// <summary>There is a mark for every second, so this covers a day.</summary>
    private const int MaxMarks = 86_400;

    private static readonly TimeSpan Resolution = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SamplePeriod = Resolution / 10;

    /// <summary>FakeTimeProvider also runs due timers when it is read. The server's threads must not pause.</summary>
    private static readonly ThreadLocal<bool> IsReading = new();

    private readonly Lock _gate = new();
    private readonly List<Mark> _marks = [];
    private readonly DateTimeOffset _testStart = clock.GetUtcNow();
    private DateTimeOffset _beforeJump;
    private ITimer? _jumpTimer;
    private int _pauses;

    /// <summary>The real second in which the record begins.</summary>
    public DateTimeOffset RealStart { get; } = Truncate(DateTimeOffset.UtcNow);

    public void Start()
    {
        timers.CreateTimer(_ => Sample(), null, SamplePeriod, SamplePeriod);
        if (maxPauses == 0)
        {
            return;
        }

        // A mock returns no timer. A clock that overrides only the time returns a real one, which notices no jump.
        ITimer? timer = clock.CreateTimer(_ => OnJump(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        if (timer is null || timer.GetType().Assembly == typeof(ITimer).Assembly)
        {
            timer?.Dispose();
            return;
        }

        _jumpTimer = timers.Adopt(timer);
        WatchForJump();
    }

    public override DateTimeOffset GetUtcNow()
    {
        IsReading.Value = true;
        try
        {
            return clock.GetUtcNow();
        }
        finally
        {
            IsReading.Value = false;
        }
    }

    /// <summary>Returns the time that the test's clock showed when a client signed with this real time.</summary>
    public DateTimeOffset ToTestTime(DateTimeOffset realTime)
    {
        if (realTime < RealStart)
        {
            return _testStart - (RealStart - realTime);
        }

        DateTimeOffset now = GetUtcNow();
        lock (_gate)
        {
            return _marks.Find(mark => realTime < mark.RealEnd)?.TestTime ?? now;
        }
    }

    /// <summary>Restarts the count of pauses, because the test has shown that it needs them.</summary>
    public void RenewPauses()
    {
        if (Interlocked.Exchange(ref _pauses, 0) >= maxPauses)
        {
            WatchForJump();
        }
    }

    private static DateTimeOffset Truncate(DateTimeOffset time) => time.AddTicks(-(time.Ticks % Resolution.Ticks));

    private void WatchForJump()
    {
        DateTimeOffset now = GetUtcNow();
        lock (_gate)
        {
            _beforeJump = now;
        }

        _jumpTimer?.Change(Resolution, Timeout.InfiniteTimeSpan);
    }

    private void OnJump()
    {
        if (!IsReading.Value)
        {
            Pause();
        }

        if (Interlocked.Increment(ref _pauses) < maxPauses)
        {
            WatchForJump();
        }
    }

    private void Pause()
    {
        // The AWS SDK rounds the end of a link of Signature Version 2 to the nearest second.
        DateTimeOffset end = Truncate(DateTimeOffset.UtcNow + (Resolution / 2)) + Resolution;
        lock (_gate)
        {
            // A sample may have seen the new time before the clock ran its timers.
            _marks.RemoveAll(mark => mark.TestTime >= _beforeJump + Resolution);
            Add(new Mark(end, _beforeJump));
        }

        while (DateTimeOffset.UtcNow < end)
        {
            Thread.Sleep(SamplePeriod / 10);
        }
    }

    private void Sample()
    {
        Mark mark = new(Truncate(DateTimeOffset.UtcNow), GetUtcNow());
        lock (_gate)
        {
            Add(mark);
        }
    }

    private void Add(Mark mark)
    {
        if (_marks.Count > 0 && _marks[^1].RealEnd >= mark.RealEnd)
        {
            return;
        }

        if (_marks.Count == MaxMarks)
        {
            _marks.RemoveAt(0);
        }

        _marks.Add(mark);
    }

    /// <summary>Until this real time, the test's clock showed at most this time.</summary>
    private sealed record Mark(DateTimeOffset RealEnd, DateTimeOffset TestTime);
}
