using System.Globalization;
using Cairn.Sql.Text;
using Cairn.Tables;
using Cairn.TablesApi.Postgres.Wire;
using static System.TimeSpan;

namespace Cairn.TablesApi.Postgres.Types;

/// <summary>The binary format of dates and times, which counts days or microseconds since the start of the year 2000.</summary>
internal static class BinaryTimes
{
    private static readonly DateTime Epoch = new(2000, 1, 1);
    private static readonly CivilTime CivilEpoch = new((Epoch - DateTime.UnixEpoch).Days, 0);

    public static int EncodeDate(string text) => text switch
    {
        "infinity" => int.MaxValue,
        "-infinity" => int.MinValue,
        _ when TryParseUsual(text, "yyyy-MM-dd", out DateTime date) => (date - Epoch).Days,
        _ => (int)(PostgresTimes.Parse(text).Time.Day - CivilEpoch.Day),
    };

    public static string DecodeDate(int days) => days switch
    {
        int.MaxValue => "infinity",
        int.MinValue => "-infinity",
        _ => new CivilTime(CivilEpoch.Day + days, 0).ToPostgresText(hasTime: false),
    };

    /// <param name="text">A timestamp without a zone, or in UTC.</param>
    public static long EncodeTimestamp(string text)
    {
        if (text is "infinity" or "-infinity")
        {
            return text[0] == '-' ? long.MinValue : long.MaxValue;
        }

        if (TryParseUsual(text.Replace("+00", ""), "yyyy-MM-dd HH:mm:ss.FFFFFF", out DateTime usual))
        {
            return (usual - Epoch).Ticks / TicksPerMicrosecond;
        }

        if (PostgresTimes.HasNanoseconds(text))
        {
            throw TableException.Invalid(
                SqlCondition.DatetimeOverflow, "The binary format of a timestamp has no nanoseconds. Cast the value to timestamp or text.");
        }

        CivilTime time = PostgresTimes.Parse(text).Time;
        return ((time.Day - CivilEpoch.Day) * MicrosecondsPerDay) + time.Microseconds;
    }

    /// <param name="microseconds">The binary value.</param>
    /// <param name="offset">The text that follows the time of day.</param>
    public static string DecodeTimestamp(long microseconds, string offset) => microseconds switch
    {
        long.MaxValue => "infinity",
        long.MinValue => "-infinity",
        _ => CivilEpoch.Add(microseconds).ToPostgresText(hasTime: true, offset),
    };

    public static string DecodeTime(long microseconds) => microseconds is >= 0 and <= MicrosecondsPerDay
        ? CivilTime.FormatClock((ulong)microseconds)
        : throw TableException.Invalid(SqlCondition.DatetimeOverflow, "A time must be between 00:00 and 24:00.");

    /// <summary>The binary format counts the seconds west of UTC.</summary>
    public static FieldWriter EncodeZonedTime(string text, FieldWriter output)
    {
        (long microseconds, string zone) = PostgresTimes.ParseTime(text);
        return output.Int64(microseconds).Int32(zone.Length == 0 ? 0 : -PostgresTimes.FindOffset(zone, text) ?? 0);
    }

    public static string DecodeZonedTime(long microseconds, int secondsWest) => secondsWest is > -86_400 and < 86_400
        ? DecodeTime(microseconds) + PostgresTimes.FormatOffset(-secondsWest)
        : throw TableException.Invalid(SqlCondition.InvalidTimeZoneOffset, "The offset of a time must be less than 16 hours.");

    public static FieldWriter EncodeInterval(Interval interval, FieldWriter output) =>
        output.Int64(interval.Microseconds).Int32(interval.Days).Int32(interval.Months);

    public static string DecodeInterval(FieldReader input) =>
        new Interval(Microseconds: input.Int64(), Days: input.Int32(), Months: input.Int32()).ToPostgresText();

    /// <summary>This is several times faster than the parser that knows all years.</summary>
    private static bool TryParseUsual(string text, string format, out DateTime time) =>
        DateTime.TryParseExact(text, format, CultureInfo.InvariantCulture, DateTimeStyles.None, out time);
}
