using System.Globalization;
using System.Text.RegularExpressions;

namespace Cairn.Tables.Schemas;

/// <summary>Times as RFC 3339 writes them. A space may stand for the T, and a time without a zone is in UTC.</summary>
public static partial class TimeText
{
    private const int SecondsEnd = 19;
    private const int FractionEnd = 26;

    private static readonly string[] Formats =
    [
        "yyyy-MM-dd'T'HH:mm:ss.FFFFFFK", "yyyy-MM-dd HH:mm:ss.FFFFFFK", "yyyy-MM-dd HH:mm:ss.FFFFFFzz", "yyyy-MM-dd'T'HH:mmK",
        "yyyy-MM-dd HH:mmK", "yyyy-MM-dd",
    ];

    /// <summary>Digits beyond the microsecond are cut off. As in PostgreSQL, a leap second is the first of the next minute.</summary>
    public static bool TryParse(string text, out DateTimeOffset time)
    {
        if (text.Length > FractionEnd && text[SecondsEnd] == '.')
        {
            int digits = text.AsSpan(SecondsEnd + 1).IndexOfAnyExceptInRange('0', '9');
            int end = digits < 0 ? text.Length : SecondsEnd + 1 + digits;
            text = end > FractionEnd ? text.Remove(FractionEnd, end - FractionEnd) : text;
        }

        return DateTimeOffset.TryParseExact(text, Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time)
            || TryParseUnusual(text, out time);
    }

    /// <summary>Returns a time in UTC, with as many digits as it needs.</summary>
    public static string Format(DateTimeOffset time) => time.UtcDateTime.ToString(Formats[0], CultureInfo.InvariantCulture);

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

    /// <summary>RFC 3339 also allows lowercase letters, leap seconds and offsets beyond 14 hours, which .NET does not.</summary>
    private static bool TryParseUnusual(string text, out DateTimeOffset time)
    {
        time = default;
        if (Rfc3339().Match(text) is not { Success: true, Groups: var parts } || !DateTimeOffset.TryParseExact(
            $"{parts["day"]}T{parts["minute"]}:00{parts["fraction"]}Z", Formats[0], CultureInfo.InvariantCulture, default, out var minute))
        {
            return false;
        }

        long Read(string name) => parts[name].Success ? long.Parse(parts[name].ValueSpan, CultureInfo.InvariantCulture) : 0;
        long offsetSeconds = (parts["sign"].Value == "-" ? -60 : 60) * ((Read("hours") * 60) + Read("minutes"));
        DateTimeOffset? found =
            FromMicroseconds(ToMicroseconds(minute) + ((Read("second") - offsetSeconds) * TimeSpan.MicrosecondsPerSecond));
        time = found ?? default;
        return found is not null;
    }

    [GeneratedRegex(
        """
        ^(?<day>[0-9]{4}-[0-9]{2}-[0-9]{2}) [Tt\ ] (?<minute>[0-9]{2}:[0-9]{2}) : (?<second>[0-5][0-9]|60) (?<fraction>\.[0-9]+)?
        ([Zz] | (?<sign>[-+]) (?<hours>[01][0-9]|2[0-3]) : (?<minutes>[0-5][0-9]))\z
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Rfc3339();
}
