using static System.Globalization.CultureInfo;
using static System.TimeSpan;

namespace Cairn.Sql.Text;

/// <summary>A date and a time of day in the Gregorian calendar, also outside the years 1 to 9999.</summary>
/// <param name="Day">Days since 1970.</param>
/// <param name="Microseconds">The time since midnight.</param>
public readonly record struct CivilTime(long Day, long Microseconds)
{
    // The calendar repeats after this many years, so any date can be moved into the range of DateOnly.
    private const int CycleYears = 400;
    private const int CycleDays = 146_097;

    private static readonly int EpochDay = new DateOnly(1970, 1, 1).DayNumber;

    /// <summary>Returns the days since 1970, or null if there is no such date. The year 0 is 1 BC.</summary>
    public static long? FindDay(long year, int month, int day)
    {
        long cycles = FloorDivide(year - 1, CycleYears);
        int near = (int)(year - (cycles * CycleYears));
        return month is >= 1 and <= 12 && day >= 1 && day <= DateTime.DaysInMonth(near, month)
            ? new DateOnly(near, month, day).DayNumber - EpochDay + (cycles * CycleDays)
            : null;
    }

    /// <summary>Writes a time of day or a duration as hours, minutes and seconds, without trailing zeros.</summary>
    public static string FormatClock(ulong microseconds)
    {
        (ulong seconds, ulong fraction) = Math.DivRem(microseconds, MicrosecondsPerSecond);
        string clock = string.Create(InvariantCulture, $"{seconds / 3600:D2}:{seconds / 60 % 60:D2}:{seconds % 60:D2}");
        return fraction == 0 ? clock : string.Create(InvariantCulture, $"{clock}.{fraction:D6}").TrimEnd('0');
    }

    /// <summary>Returns a value whose time of day is less than 24 hours.</summary>
    public CivilTime Add(long microseconds)
    {
        long days = FloorDivide(microseconds, MicrosecondsPerDay);
        long time = Microseconds + (microseconds - (days * MicrosecondsPerDay));
        return new(Day + days + (time / MicrosecondsPerDay), time % MicrosecondsPerDay);
    }

    /// <summary>Returns the text that DuckDB reads, such as "0044-03-15 (BC) 12:00:00".</summary>
    public string ToEngineText(bool hasTime)
    {
        (string date, bool isBeforeChrist) = FormatDate();
        return date + (isBeforeChrist ? " (BC)" : "") + (hasTime ? $" {FormatClock((ulong)Microseconds)}" : "");
    }

    /// <summary>Returns the text that PostgreSQL writes, such as "0044-03-15 12:00:00+00 BC".</summary>
    public string ToPostgresText(bool hasTime, string offset = "")
    {
        (string date, bool isBeforeChrist) = FormatDate();
        return date + (hasTime ? $" {FormatClock((ulong)Microseconds)}{offset}" : "") + (isBeforeChrist ? " BC" : "");
    }

    private static long FloorDivide(long value, long divisor) => Math.DivRem(value, divisor, out long rest) - (rest < 0 ? 1 : 0);

    private (string Text, bool IsBeforeChrist) FormatDate()
    {
        long cycles = FloorDivide(Day + EpochDay, CycleDays);
        DateOnly near = DateOnly.FromDayNumber((int)(Day + EpochDay - (cycles * CycleDays)));
        long year = near.Year + (cycles * CycleYears);
        return (string.Create(InvariantCulture, $"{(year < 1 ? 1 - year : year):D4}-{near.Month:D2}-{near.Day:D2}"), year < 1);
    }
}
