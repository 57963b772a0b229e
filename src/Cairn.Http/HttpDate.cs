using System.Globalization;

namespace Cairn.Http;

/// <summary>Dates of HTTP headers and of XML documents.</summary>
public static class HttpDate
{
    /// <summary>
    /// Kestrel renews its Date header once a second, which is late when a processor is busy; an object that is older than
    /// this is older than any such date.
    /// </summary>
    private static readonly TimeSpan MaxDateLag = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How far the clock of a node that wrote an object can be ahead. Clients set their own clock by Date, so an object
    /// that claims to be of tomorrow must not move it.
    /// </summary>
    private static readonly TimeSpan MaxClockLead = TimeSpan.FromMinutes(1);

    private static readonly string[] Patterns =
    [
        "r",
        "ddd, d MMM yyyy HH:mm:ss 'GMT'",
        "ddd, dd MMM yyyy HH:mm:ss '+0000'",
        "ddd, dd MMM yyyy HH:mm:ss '-0000'",
        "dddd, dd-MMM-yy HH:mm:ss 'GMT'",
        "ddd MMM d HH:mm:ss yyyy",
        "yyyyMMdd'T'HHmmss'Z'",
        "yyyy-MM-dd'T'HH:mm:ss'Z'",
        "yyyy-MM-dd'T'HH:mm:ss.fff'Z'",
    ];

    /// <summary>Reads the three forms of RFC 9110 and the ISO ones that S3 clients send in their place.</summary>
    public static bool TryParse(string? text, out DateTimeOffset time) => DateTimeOffset.TryParseExact(
        text,
        Patterns,
        CultureInfo.InvariantCulture,
        DateTimeStyles.AssumeUniversal | DateTimeStyles.AllowWhiteSpaces,
        out time);

    /// <summary>RFC 1123: Wed, 21 Oct 2015 07:28:00 GMT.</summary>
    public static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString("r", CultureInfo.InvariantCulture);

    /// <summary>
    /// The Date header for an answer with a Last-Modified, which must not be the later of the two (RFC 9110, 8.8.2.1).
    /// </summary>
    /// <returns>Null when the server's own is right.</returns>
    public static string? ForAnswer(DateTimeOffset modified)
    {
        // Of the system's clock, from which the server's own date comes too.
        DateTimeOffset now = DateTimeOffset.UtcNow;
        TimeSpan age = now - modified;
        return age > MaxDateLag || age < -MaxClockLead ? null : Format(age < TimeSpan.Zero ? modified : now);
    }

    /// <summary>The whole second a client sees; all comparisons are made with it.</summary>
    public static DateTimeOffset ToSecond(DateTimeOffset time) =>
        time.AddTicks(-(time.Ticks % TimeSpan.TicksPerSecond));
}
