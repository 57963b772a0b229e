namespace Cairn.Primitives.Scheduling;

/// <summary>An exponential backoff: a delay that doubles after each failure, up to a limit.</summary>
/// <param name="First">The delay after the first failure.</param>
/// <param name="Max">The longest delay.</param>
public readonly record struct Backoff(TimeSpan First, TimeSpan Max)
{
    /// <summary>Returns the delay that follows another one. Pass zero to get the first delay.</summary>
    public TimeSpan Next(TimeSpan previous) => Limit(previous < First ? First.Ticks : previous.Ticks * 2.0);

    /// <summary>Returns the delay after this many consecutive failures.</summary>
    public TimeSpan After(int failures) => Limit(Math.ScaleB(First.Ticks, Math.Max(failures, 1) - 1));

    private TimeSpan Limit(double ticks) => ticks < Max.Ticks ? TimeSpan.FromTicks((long)ticks) : Max;
}
