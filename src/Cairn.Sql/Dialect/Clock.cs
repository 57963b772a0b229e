using Cairn.Sql.Dialect.Values;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>Converts between instants and the local time of a zone.</summary>
/// <remarks>
/// Invariant: the worker stays in UTC. Each expression names its zone, so a view can have another zone than its reader.
/// </remarks>
/// <param name="Name">SQL for the name of a zone that DuckDB knows.</param>
/// <param name="Offset">SQL for an interval that is added to the time of that zone, or null for none.</param>
internal sealed record Clock(string Name, string? Offset)
{
    private static readonly string UtcName = SqlText.Text(TimeZones.Utc);

    public static Clock Utc { get; } = new(UtcName, null);

    /// <summary>The offset of the zone never changes.</summary>
    public bool IsFixed => Name == UtcName;

    public static Clock Of(Zone zone) =>
        new(SqlText.Text(zone.Name), zone.Offset == TimeSpan.Zero
            ? null
            : $"to_seconds({(long)zone.Offset.TotalSeconds})");

    /// <param name="zone">A text or an interval.</param>
    public static Clock Of(Term zone) => zone switch
    {
        { Kind: Kind.Interval } => new(UtcName, zone.Sql),
        { Literal: { } name } => Of(Zone.Parse(name)),
        _ => new(OwnCalls.Call("zone_name", Kind.Text, zone)
            .Sql, $"to_seconds({OwnCalls.Call("zone_seconds", Kind.Int8, zone)})"),
    };

    public Term ToLocal(Term instant) =>
        Term.Cast($"timezone({Name}, {instant}){(Offset is null ? "" : $" + {Offset}")}", Kind.Timestamp);

    public Term ToInstant(Term local) => Term.Cast(
        this == Utc
            ? local.Sql : $"timezone({Name}, {local}{(Offset is null ? "" : $" - {Offset}")})", Kind.TimestampTz);

    /// <summary>Returns the seconds east of UTC at an instant.</summary>
    public Term OffsetAt(Term instant) =>
        Term.Cast($"(epoch_us({ToLocal(instant)}) - epoch_us({instant})) // 1000000", Kind.Int8);

    /// <summary>Months and days are added to the local time, so a day can have 23 or 25 hours.</summary>
    public Term Add(Term instant, Term interval)
    {
        if (IsFixed)
        {
            return ToInstant(Term.Cast($"{ToLocal(instant)} + {interval}", Kind.Timestamp));
        }

        string days = CalendarPart(interval);
        Term moved = ToInstant(Term.Cast($"{ToLocal(instant)} + {days}", Kind.Timestamp));
        return Utc.Add(
            new Term($"CASE WHEN {days} = INTERVAL '0 days' THEN {instant} ELSE {moved} END", Kind.TimestampTz),
            new Term($"({interval} - {days})", Kind.Interval));
    }

    /// <summary>Returns SQL for the months and days of an interval.</summary>
    public static string CalendarPart(Term interval) => $"date_trunc('day', {interval})";
}
