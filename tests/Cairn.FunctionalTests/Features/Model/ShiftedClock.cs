namespace Cairn.FunctionalTests.Features.Model;

/// <summary>A system clock that is wrong by a given time. Timers and the monotonic clock are not affected.</summary>
internal sealed class ShiftedClock : TimeProvider
{
    private long _ticks;

    public TimeSpan Shift
    {
        get => new(Volatile.Read(ref _ticks));
        set
        {
            HasJumped = true;
            Volatile.Write(ref _ticks, value.Ticks);
        }
    }

    public bool HasJumped { get; private set; }

    public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + Shift;
}
