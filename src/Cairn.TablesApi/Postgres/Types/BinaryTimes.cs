using Cairn.TablesApi.Postgres.Wire;
using static System.Globalization.CultureInfo;

namespace Cairn.TablesApi.Postgres.Types;

/// <summary>The binary format of dates and times, which counts days or microseconds since the start of the year 2000.</summary>
internal static class BinaryTimes
{
    private const string DateFormat = "yyyy-MM-dd";
    private const string TimeFormat = "HH:mm:ss.FFFFFF";
    private const string TimestampFormat = $"{DateFormat} {TimeFormat}";

    private static readonly DateTime Epoch = new(2000, 1, 1);

    public static int EncodeDate(string text) => text switch
    {
        "infinity" => int.MaxValue,
        "-infinity" => int.MinValue,
        _ => (DateTime.ParseExact(text, DateFormat, InvariantCulture) - Epoch).Days,
    };

    public static string DecodeDate(int days) => days switch
    {
        int.MaxValue => "infinity",
        int.MinValue => "-infinity",
        _ => Epoch.AddDays(days).ToString(DateFormat, InvariantCulture),
    };

    public static long EncodeTimestamp(string text) => text switch
    {
        "infinity" => long.MaxValue,
        "-infinity" => long.MinValue,
        _ => (DateTime.ParseExact(text.Replace("+00", ""), TimestampFormat, InvariantCulture) - Epoch).Ticks / TimeSpan.TicksPerMicrosecond,
    };

    public static string DecodeTimestamp(long microseconds) => microseconds switch
    {
        long.MaxValue => "infinity",
        long.MinValue => "-infinity",
        _ => (Epoch + TimeSpan.FromMicroseconds(microseconds)).ToString(TimestampFormat, InvariantCulture),
    };

    /// <summary>Also accepts the time part of an interval, which can be negative or longer than a day.</summary>
    public static long EncodeTime(string text)
    {
        decimal seconds = text.TrimStart('-').Split(':').Aggregate(0m, (sum, part) => (sum * 60) + decimal.Parse(part, InvariantCulture));
        return (long)((text[0] == '-' ? -seconds : seconds) * TimeSpan.MicrosecondsPerSecond);
    }

    public static string DecodeTime(long microseconds) =>
        TimeOnly.FromTimeSpan(TimeSpan.FromMicroseconds(microseconds)).ToString(TimeFormat, InvariantCulture);

    /// <summary>Encodes a text such as "1 year 2 mons 3 days 04:05:06".</summary>
    public static FieldWriter EncodeInterval(string text, FieldWriter output)
    {
        string[] words = text.Split(' ');
        int Count(string unit)
        {
            int index = Array.FindIndex(words, word => word.StartsWith(unit, StringComparison.Ordinal));
            return index > 0 ? int.Parse(words[index - 1], InvariantCulture) : 0;
        }

        return output.Int64(text.Contains(':') ? EncodeTime(words[^1]) : 0).Int32(Count("day")).Int32((12 * Count("year")) + Count("mon"));
    }
}
