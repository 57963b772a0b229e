namespace Cairn.Primitives.Clocks;

/// <summary>The time at which a store is known to have run. A starting node compares its clock with it.</summary>
/// <param name="Last">The time that was recorded last.</param>
public sealed record RecordedTime(DateTimeOffset Last)
{
    /// <summary>Few stores are off for this long, whereas a wrong clock is often off by a year or more.</summary>
    public static readonly TimeSpan MaxGap = TimeSpan.FromDays(180);

    /// <summary>A more precise record would wake idle drives more often.</summary>
    private static readonly TimeSpan Precision = TimeSpan.FromDays(7);

    /// <summary>Returns the record that should replace another one, or null if that one should stay.</summary>
    /// <param name="record">Null if the store has recorded no time.</param>
    /// <param name="now">A time that the node trusts.</param>
    public static RecordedTime? Advance(RecordedTime? record, DateTimeOffset now) =>
        StoredTime.IsReset(now) || (now - record?.Last)?.Duration() < Precision ? null : new RecordedTime(now);

    /// <summary>Whether a clock is too far ahead to be trusted.</summary>
    public bool Doubts(DateTimeOffset now) => now - Last > MaxGap;
}
