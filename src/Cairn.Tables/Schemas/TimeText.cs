using System.Globalization;

namespace Cairn.Tables.Schemas;

/// <summary>Times as RFC 3339 writes them. A space may stand for the T, and a time without a zone is in UTC.</summary>
public static class TimeText
{
    private const int SecondsEnd = 19;
    private const int FractionEnd = 26;

    private static readonly string[] Formats =
    [
        "yyyy-MM-dd'T'HH:mm:ss.FFFFFFK", "yyyy-MM-dd HH:mm:ss.FFFFFFK", "yyyy-MM-dd HH:mm:ss.FFFFFFzz", "yyyy-MM-dd'T'HH:mmK",
        "yyyy-MM-dd HH:mmK", "yyyy-MM-dd",
    ];

    /// <summary>Digits beyond the microsecond are cut off.</summary>
    public static bool TryParse(string text, out DateTimeOffset time)
    {
        if (text.Length > FractionEnd && text[SecondsEnd] == '.')
        {
            int digits = text.AsSpan(SecondsEnd + 1).IndexOfAnyExceptInRange('0', '9');
            int end = digits < 0 ? text.Length : SecondsEnd + 1 + digits;
            text = end > FractionEnd ? text.Remove(FractionEnd, end - FractionEnd) : text;
        }

        return DateTimeOffset.TryParseExact(text, Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);
    }

    public static long ToMicroseconds(DateTimeOffset time) =>
        (time.UtcTicks / TimeSpan.TicksPerMicrosecond) - (DateTime.UnixEpoch.Ticks / TimeSpan.TicksPerMicrosecond);

    /// <summary>Null beyond the years 1 to 9999.</summary>
    public static DateTimeOffset? FromMicroseconds(long microseconds) =>
        microseconds >= ToMicroseconds(DateTimeOffset.MinValue) && microseconds <= ToMicroseconds(DateTimeOffset.MaxValue)
            ? DateTimeOffset.UnixEpoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond)
            : null;

    /// <summary>Days since 1970, in UTC.</summary>
    public static int ToDay(DateTimeOffset time) => ToDay(ToMicroseconds(time));

    public static int ToDay(long microseconds) =>
        (int)(Math.DivRem(microseconds, TimeSpan.MicrosecondsPerDay, out long rest) - (rest < 0 ? 1 : 0));
}
