namespace Cairn.Sql.Dialect;

/// <summary>Lists the units that PostgreSQL rejects for a function. DuckDB accepts some of them.</summary>
/// <remarks>Spaces separate the units of a list.</remarks>
internal static class TimeUnits
{
    private const string OfZone = "timezone timezone_hour timezone_minute";

    public static string ListInvalidForTruncation(Kind kind) =>
        $"{OfZone} dow isodow doy isoyear epoch julian{(kind == Kind.Interval ? " week" : "")}";

    /// <param name="kind">The type of the value.</param>
    /// <param name="isExtract">False for date_part, which converts a date to a timestamp first.</param>
    public static string ListInvalidFields(Kind kind, bool isExtract) => kind switch
    {
        Kind.TimestampTz => "",
        Kind.Date when isExtract => $"{OfZone} hour minute second milliseconds microseconds",
        Kind.Interval => $"{OfZone} dow isodow doy isoyear week",
        Kind.Time => $"{OfZone} dow isodow doy isoyear day week month quarter year decade century millennium",
        _ => OfZone,
    };
}
