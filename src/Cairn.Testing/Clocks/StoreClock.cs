using Cairn.Objects.Lifecycle;
using Cairn.Objects.Store;
using Cairn.Primitives.Scheduling;

namespace Cairn.Testing.Clocks;

/// <summary>Shows a store the date and time of a test's clock, and applies lifecycle rules as that clock passes midnight.</summary>
/// <remarks>
/// Purpose: timers and timestamps stay real, so a clock that stands still stops no work, and one that jumps causes no timeout.
/// Invariants: this clock does not pass a midnight until the rules have run for it. A delete marker that a rule creates therefore has
/// the date that it would have had without the jump, and other rules count their days from there.
/// </remarks>
internal sealed class StoreClock(TimeProvider testClock, TimeProvider timers) : TimeProvider
{
    /// <summary>A jump of a year is replayed day by day. A longer jump takes larger steps, which bounds its cost.</summary>
    private const int MaxRuns = 400;

    private readonly AsyncLock _gate = new();
    private long _nextRunTicks = GetLastMidnightTicks(testClock) + TimeSpan.TicksPerDay;

    public override DateTimeOffset GetUtcNow() =>
        new(Math.Min(testClock.GetUtcNow().UtcTicks, Volatile.Read(ref _nextRunTicks)), TimeSpan.Zero);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        timers.CreateTimer(callback, state, dueTime, period);

    /// <summary>Applies the lifecycle rules for the midnights that the test's clock has passed since the last call.</summary>
    public async Task CatchUpAsync(JobControl jobs, CancellationToken cancellationToken)
    {
        long last = GetLastMidnightTicks(testClock);
        if (last < Volatile.Read(ref _nextRunTicks))
        {
            return;
        }

        using AsyncLock.Holder held = await _gate.AcquireAsync(cancellationToken);
        long step = (((last - _nextRunTicks) / TimeSpan.TicksPerDay / MaxRuns) + 1) * TimeSpan.TicksPerDay;
        while (_nextRunTicks <= last)
        {
            long examined = await jobs.ApplyLifecycleAsync(new DateTimeOffset(_nextRunTicks, TimeSpan.Zero), cancellationToken);
            bool isDone = examined == 0 || _nextRunTicks == last;
            Volatile.Write(ref _nextRunTicks, isDone ? last + TimeSpan.TicksPerDay : Math.Min(_nextRunTicks + step, last));
        }
    }

    private static long GetLastMidnightTicks(TimeProvider clock) => LifecycleDay.Real.BeginOf(clock.GetUtcNow()).UtcTicks;
}
