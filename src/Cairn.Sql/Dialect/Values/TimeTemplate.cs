using System.Globalization;
using System.Text.RegularExpressions;
using Cairn.Tables;
using static System.Globalization.CultureInfo;

namespace Cairn.Sql.Dialect.Values;

/// <summary>Formats a timestamp with a template of to_char.</summary>
internal static partial class TimeTemplate
{
    private const int NameWidth = 9;

    /// <summary>Returns null for an infinite timestamp or an empty template.</summary>
    public static string? Format(string timestamp, string template)
    {
        if (timestamp.EndsWith("infinity", StringComparison.Ordinal) || template.Length == 0)
        {
            return null;
        }

        if (!DateTime.TryParseExact(
            timestamp, "yyyy-MM-dd HH:mm:ss.FFFFFF", InvariantCulture, default, out DateTime time))
        {
            throw TableException.NotSupported(
                "Cairn's to_char supports only the years 1 to 9999. Cast the value to text.");
        }

        return Field().Replace(template, field => field.Groups["key"].Success
            ? FormatField(time, field)
            : field.Groups["text"].Value);
    }

    private static string FormatField(DateTime time, Match field)
    {
        string key = field.Groups["key"].Value;
        bool isPadded = !field.Groups["fill"].Success;
        if (FindName(time, key.ToUpperInvariant(), isPadded ? NameWidth : 0) is { } name)
        {
            return char.IsLower(key[0]) ? name.ToLowerInvariant() : char.IsUpper(key[1])
                ? name.ToUpperInvariant()
                : name;
        }

        if (field.Groups["suffix"].Success || FindNumber(time, key.ToUpperInvariant()) is not var (number, width))
        {
            throw TableException.NotSupported(
                $"Cairn's to_char does not support the pattern {field.Value}. Use strftime.");
        }

        bool keepsZeros = isPadded || key.ToUpperInvariant() is "MS" or "US";
        return number.ToString(InvariantCulture).PadLeft(keepsZeros ? width : 0, '0');
    }

    private static string? FindName(DateTime time, string key, int width) => key switch
    {
        "MONTH" => time.ToString("MMMM", InvariantCulture).PadRight(width),
        "MON" => time.ToString("MMM", InvariantCulture),
        "DAY" => time.ToString("dddd", InvariantCulture).PadRight(width),
        "DY" => time.ToString("ddd", InvariantCulture),
        "AM" or "PM" => time.Hour < 12 ? "AM" : "PM",
        _ => null,
    };

    private static (int Number, int Width)? FindNumber(DateTime time, string key) => key switch
    {
        "YYYY" => (time.Year, 4),
        "YY" => (time.Year % 100, 2),
        "IYYY" => (ISOWeek.GetYear(time), 4),
        "Q" => ((time.Month + 2) / 3, 1),
        "MM" => (time.Month, 2),
        "IW" => (ISOWeek.GetWeekOfYear(time), 2),
        "WW" => ((time.DayOfYear + 6) / 7, 2),
        "W" => ((time.Day + 6) / 7, 1),
        "DDD" => (time.DayOfYear, 3),
        "DD" => (time.Day, 2),
        "D" => ((int)time.DayOfWeek + 1, 1),
        "ID" => ((((int)time.DayOfWeek + 6) % 7) + 1, 1),
        "HH24" => (time.Hour, 2),
        "HH" or "HH12" => (((time.Hour + 11) % 12) + 1, 2),
        "MI" => (time.Minute, 2),
        "SS" => (time.Second, 2),
        "MS" => (time.Millisecond, 3),
        "US" => ((time.Millisecond * 1000) + time.Microsecond, 6),
        _ => null,
    };

    // It matches all of PostgreSQL's patterns, so that an unsupported one is refused instead of copied.
    [GeneratedRegex(
        """
        "(?<text>[^"\\]*)" | (?<fill>FM|fm)?
        (?<key>Month|Mon|Day|Dy|MONTH|month|MON|mon|DAY|day|DY|dy|[AP]\.?M\.?(?<=M|\.M\.)|[ap]\.?m\.?(?<=m|\.m\.)
          |HH24|hh24|HH12|hh12|HH|hh|MI|mi|MM|mm|MS|ms|US|us|SSSSS?|sssss?|SS|ss|FF[1-6]|ff[1-6]|[Yy],[Yy]{3}
          |IDDD|iddd|ID|id|IW|iw|IY{0,3}|iy{0,3}|Y{1,4}|y{1,4}|D{1,3}|d{1,3}|WW?|ww?|[QqJj]|CC|cc|RM|rm|TZ[HM]?|tz[hm]?
          |OF|of|AD|ad|BC|bc|[Aa]\.[Dd]\.|[Bb]\.[Cc]\.|FX|fx|TM|tm|FM|fm|["\\])
        (?<suffix>TH|th|SP)?
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    public static partial Regex Field();
}
