namespace Cairn.Primitives.Clocks;

/// <summary>The time at which a store is known to have run. A starting node compares its clock with it.</summary>
/// <param name="Last">The time that was recorded last.</param>
public sealed record RecordedTime(DateTimeOffset Last)
{
    /// <summary>Few stores are off for this long, whereas a wrong clock is often off by a year or more.</summary>
    public static readonly TimeSpan MaxGap = TimeSpan.FromDays(180);

    /// <summary>A more precise record would wake idle drives more often.</summary>
    internal static readonly TimeSpan Precision = TimeSpan.FromDays(7);

    /// <summary>The precision of the floor while retentions depend on it. The drives are awake then.</summary>
    private static readonly TimeSpan FloorPrecision = TimeSpan.FromHours(1);

    /// <summary>A time that has certainly passed. Only a confirmation lowers it.</summary>
    public DateTimeOffset Floor { get => field == default ? Last : field; init; }

    /// <summary>The time of the last confirmation by an operator, or null.</summary>
    public DateTimeOffset? Confirmed { get; init; }

    /// <summary>Returns the record that should replace another one, or null if that one should stay.</summary>
    /// <param name="record">Null if the store has recorded no time.</param>
    /// <param name="now">A time that the node trusts.</param>
    /// <param name="floor">The node's own floor, if it has one.</param>
    /// <param name="isFloorInUse">Whether the node has recently needed its floor.</param>
    public static RecordedTime? Advance(RecordedTime? record, DateTimeOffset now, DateTimeOffset? floor = null, bool isFloorInUse = false)
    {
        if (StoredTime.IsReset(now))
        {
            return null;
        }

        if (record is null)
        {
            return new RecordedTime(now);
        }

        // A recorded time that nobody has corrected within a week is believed.
        DateTimeOffset believed = now - record.Last >= Precision && record.Last > record.Floor ? record.Last : record.Floor;
        DateTimeOffset raised = floor > believed ? floor.Value : believed;
        bool isDue = (now - record.Last).Duration() >= Precision || (isFloorInUse && raised - record.Floor >= FloorPrecision);
        return isDue ? record with { Last = now, Floor = raised } : null;
    }

    /// <summary>Whether a clock is too far ahead to be trusted.</summary>
    public bool Doubts(DateTimeOffset now) => now - Last > MaxGap;
}
