namespace Cairn.Primitives.Clocks;

/// <summary>The time at which a store is known to have run. A starting node compares its clock with it.</summary>
/// <param name="Last">The time that was recorded last.</param>
/// <param name="Highest">The highest recorded time. It is later than Last after the clock has gone back.</param>
public sealed record RecordedTime(DateTimeOffset Last, DateTimeOffset Highest)
{
    /// <summary>Few stores are off for this long, whereas a wrong clock is often off by a year or more.</summary>
    public static readonly TimeSpan MaxGap = TimeSpan.FromDays(180);

    /// <summary>A more precise record would wake idle drives more often.</summary>
    private static readonly TimeSpan Precision = TimeSpan.FromDays(7);

    /// <summary>Whether a clock is too far ahead to be trusted. One that returns from the past is trusted.</summary>
    public bool Doubts(DateTimeOffset now) =>
        now - Last > MaxGap && (Highest - now > Precision || now - Highest > MaxGap);

    /// <summary>Returns the record for the present time, or null if this one is close enough.</summary>
    public RecordedTime? Advance(DateTimeOffset now) =>
        (now - Last).Duration() < Precision ? null : new RecordedTime(now, now > Highest ? now : Highest);
}
