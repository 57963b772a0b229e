namespace Cairn.Sql.Dialect;

/// <summary>Lists the units that DuckDB accepts for a function, and PostgreSQL rejects.</summary>
/// <remarks>Spaces separate the units of a list.</remarks>
internal static class TimeUnits
{
    private const string OfZone = "timezone timezone_hour timezone_minute";

    public static string ListInvalidForTruncation(Kind kind) =>
        $"dow isodow doy isoyear epoch julian{(kind == Kind.Interval ? " week" : "")}";

    /// <param name="kind">The type of the value.</param>
    /// <param name="isExtract">False for date_part, which converts a date to a timestamp first.</param>
    public static string ListInvalidFields(Kind kind, bool isExtract) => kind switch
    {
        Kind.TimestampTz => "",
        Kind.Date when isExtract => $"{OfZone} hour minute second milliseconds microseconds",
        _ => OfZone,
    };
}
