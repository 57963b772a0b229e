namespace Cairn.Import.Grids;

/// <param name="Local">As it was written.</param>
/// <param name="HasTime">It is more than a date.</param>
/// <param name="Offset">Null if it names no zone.</param>
/// <param name="HasShortYear">Its year has two digits.</param>
internal readonly record struct CellTime(DateTime Local, bool HasTime, TimeSpan? Offset, bool HasShortYear)
{
    /// <summary>Null where the zone's clocks skip this time or show it twice.</summary>
    public DateTimeOffset? In(TimeZoneInfo? zone) => Offset is not null || zone is null ? new DateTimeOffset(Local, Offset ?? TimeSpan.Zero)
        : zone.IsInvalidTime(Local) || zone.IsAmbiguousTime(Local) ? null
        : new DateTimeOffset(Local, zone.GetUtcOffset(Local));
}
