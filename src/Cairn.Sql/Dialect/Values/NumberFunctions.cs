using Cairn.Tables;
using static System.Globalization.CultureInfo;

namespace Cairn.Sql.Dialect.Values;

/// <summary>
/// Operations on integers and doubles. They fail where PostgreSQL fails and DuckDB returns NULL or infinity.
/// </summary>
/// <remarks>Every function takes two arguments. A function of one argument ignores the second.</remarks>
internal static class NumberFunctions
{
    public static TableException DivisionByZero() => TableException.Invalid(
        SqlCondition.DivisionByZero, "The statement divides by zero. Use NULLIF(divisor, 0) to get NULL instead.");

    public static TableException OutOfRange(string type) => TableException.Invalid(
        SqlCondition.NumericOutOfRange, $"A value is out of range for {type}. Cast it to a wider type.");

    public static TableException ComplexPower() => TableException.Invalid(
        SqlCondition.InvalidPowerArgument, "A negative number has no root, and zero has no negative power.");

    public static Func<long, long, long> FindForIntegers(string name) => name switch
    {
        "/" => Divide,
        "%" => (left, right) => right == -1 ? 0 : left - (Divide(left, right) * right),
        "shift_left_int2" => (value, count) => (short)((int)value << (int)count),
        "shift_left_int4" => (value, count) => (int)value << (int)count,
        "shift_left_int8" => (value, count) => value << (int)count,
        "shift_right_int4" => (value, count) => (int)value >> (int)count,
        "shift_right_int8" => (value, count) => value >> (int)count,
        "at_least" => Math.Max,
        "distance_to_multiple" => (value, unit) => ((value + (Math.Sign(value) * (unit / 2))) / unit * unit) - value,
        "skip_year_zero" => (year, _) => year <= 0 ? year - 1 : year,
        _ => throw new ArgumentOutOfRangeException(nameof(name)),
    };

    public static Func<double, double, double> FindForDoubles(string name) => name switch
    {
        "+" => (left, right) => Check(left + right, left, right, mayBeZero: true),
        "-" => (left, right) => Check(left - right, left, right, mayBeZero: true),
        "*" => (left, right) => Check(left * right, left, right, mayBeZero: left == 0 || right == 0),
        "/" => Divide,
        "real" => (value, _) => Check((float)value, value, 0, mayBeZero: value == 0),
        "rint" => (value, _) => Math.Round(value, MidpointRounding.ToEven),
        "exp" => (value, _) => Check(Math.Exp(value), value, 0, mayBeZero: double.IsInfinity(value)),
        "ln" => (value, _) => Math.Log(DemandPositive(value)),
        "log" => (value, _) => Math.Log10(DemandPositive(value)),
        "sqrt" => (value, _) => Math.Sqrt(DemandRoot(value)),
        "power" => Power,
        "cot" => (value, _) => DemandDefined(1 / Math.Tan(value), value),
        "acosh" => (value, _) => DemandDefined(Math.Acosh(value), value),
        "degrees" => (value, _) => Divide(value, Math.PI / 180),
        "radians" => (value, _) => Check(value * (Math.PI / 180), value, 0, mayBeZero: value == 0),
        _ => throw new ArgumentOutOfRangeException(nameof(name)),
    };

    /// <summary>Reads a double that DuckDB or .NET has written.</summary>
    public static double Parse(string text) => text switch
    {
        ['-', 'i' or 'I', ..] => double.NegativeInfinity,
        ['i' or 'I' or '+', ..] => double.PositiveInfinity,
        [.., 'n' or 'N'] => double.NaN,
        _ => double.Parse(text, InvariantCulture),
    };

    private static long Divide(long left, long right)
    {
        if (right == 0)
        {
            throw DivisionByZero();
        }

        if (right == -1 && left == long.MinValue)
        {
            throw OutOfRange("bigint");
        }

        return left / right;
    }

    private static double Divide(double left, double right)
    {
        if (right == 0 && !double.IsNaN(left))
        {
            throw DivisionByZero();
        }

        return Check(left / right, left, right, mayBeZero: left == 0 || double.IsInfinity(right));
    }

    private static double Power(double value, double exponent)
    {
        bool isFraction = double.IsFinite(exponent) && !double.IsInteger(exponent);
        if ((value == 0 && exponent < 0) || (value < 0 && isFraction))
        {
            throw ComplexPower();
        }

        bool mayBeZero = value == 0 || double.IsInfinity(value) || double.IsInfinity(exponent);
        return Check(Math.Pow(value, exponent), value, exponent, mayBeZero);
    }

    private static double DemandDefined(double result, double argument)
    {
        if (double.IsNaN(result) && !double.IsNaN(argument))
        {
            throw TableException.Invalid(SqlCondition.NumericOutOfRange, "The function is undefined for this value.");
        }

        return result;
    }

    private static double DemandRoot(double value)
    {
        if (value < 0)
        {
            throw ComplexPower();
        }

        return value;
    }

    private static double DemandPositive(double value)
    {
        if (value <= 0)
        {
            throw TableException.Invalid(
                SqlCondition.InvalidLogarithmArgument, "Only a positive number has a logarithm.");
        }

        return value;
    }

    private static double Check(double result, double left, double right, bool mayBeZero)
    {
        if ((double.IsInfinity(result) && double.IsFinite(left) && double.IsFinite(right))
            || (result == 0 && !mayBeZero))
        {
            throw OutOfRange("its floating-point type");
        }

        return result;
    }
}
