using Cairn.Sql.Text;
using Cairn.Tables;
using static System.TimeSpan;

namespace Cairn.Sql.Dialect.Values;

/// <summary>Arithmetic on intervals. A month counts as 30 days, and a day as 24 hours.</summary>
internal static class IntervalMath
{
    private const int DaysPerMonth = 30;
    private const long MicrosecondsPerMonth = DaysPerMonth * MicrosecondsPerDay;

    /// <summary>Intervals compare by this length.</summary>
    public static Int128 Measure(Interval value) =>
        ((Int128)value.Months * MicrosecondsPerMonth) + ((Int128)value.Days * MicrosecondsPerDay) + value.Microseconds;

    public static Interval Multiply(Interval value, double factor) => Scale(value, part => part * factor);

    public static Interval Divide(Interval value, double divisor)
    {
        if (divisor == 0)
        {
            throw NumberFunctions.DivisionByZero();
        }

        return Scale(value, part => part / divisor);
    }

    /// <summary>Turns hours into days, days into months, or both. The affected fields get the same sign.</summary>
    public static Interval Justify(Interval value, bool hours, bool days)
    {
        Int128 length = Measure(new Interval(days ? value.Months : 0, value.Days, hours ? value.Microseconds : 0));
        Int128 rest = days ? length % MicrosecondsPerMonth : length;
        return checked(new Interval(
            days ? (int)(length / MicrosecondsPerMonth) : value.Months,
            (int)(rest / MicrosecondsPerDay),
            hours ? (long)(rest % MicrosecondsPerDay) : value.Microseconds));
    }

    /// <summary>Returns the standard name of a unit of date_trunc or extract, or else the word in lower case.</summary>
    public static string NormalizeUnit(string word) => word.ToLowerInvariant() switch
    {
        "us" or "usec" or "usecs" or "usecond" or "useconds" or "microsecond" => "microseconds",
        "ms" or "msec" or "msecs" or "msecond" or "mseconds" or "millisecond" => "milliseconds",
        "s" or "sec" or "secs" or "seconds" => "second",
        "m" or "min" or "mins" or "minutes" => "minute",
        "h" or "hr" or "hrs" or "hours" => "hour",
        "d" or "days" => "day",
        "w" or "weeks" => "week",
        "mon" or "mons" or "months" => "month",
        "qtr" or "quarters" => "quarter",
        "y" or "yr" or "yrs" or "years" => "year",
        "dec" or "decs" or "decades" => "decade",
        "c" or "cent" or "centuries" => "century",
        "mil" or "mils" or "millennia" or "millenniums" => "millennium",
        var other => other,
    };

    /// <summary>A fraction of a month becomes days, and a fraction of a day becomes time.</summary>
    private static Interval Scale(Interval value, Func<double, double> scale)
    {
        double months = scale(value.Months);
        double days = scale(value.Days);
        double monthDays = RoundToMillionths(months % 1 * DaysPerMonth);
        double seconds = RoundToMillionths(((days % 1) + monthDays - Math.Truncate(monthDays)) * SecondsPerDay);
        double carriedDays = Math.Truncate(seconds / SecondsPerDay);
        double wholeDays = Math.Truncate(days) + carriedDays + Math.Truncate(monthDays);
        double time = Math.Round(scale(value.Microseconds) + ((seconds - (carriedDays * SecondsPerDay)) * 1e6));
        if (!(months is >= int.MinValue and < -(double)int.MinValue && wholeDays is >= int.MinValue and <= int.MaxValue
            && Math.Abs(time) < long.MaxValue))
        {
            throw TableException.Invalid(SqlCondition.DatetimeOverflow, "An interval is out of range.");
        }

        return new Interval((int)months, (int)wholeDays, (long)time);
    }

    private static double RoundToMillionths(double value) => Math.Round(value * 1e6) / 1e6;
}
