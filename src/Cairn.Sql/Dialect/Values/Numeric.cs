using System.Numerics;
using Cairn.Sql.Text;
using Cairn.Tables;
using Cairn.Tables.Schemas;
using static System.Globalization.CultureInfo;

namespace Cairn.Sql.Dialect.Values;

/// <summary>A value of PostgreSQL's type numeric, which has its own number of decimals.</summary>
/// <param name="Units">The value, multiplied by ten to the power of the scale.</param>
/// <param name="Scale">The number of decimals. It is never negative.</param>
internal readonly record struct Numeric(BigInteger Units, int Scale)
{
    /// <summary>Bounds the time of one operation. It is enough for the product of any two doubles.</summary>
    public const int MaxDigits = 2_000;

    /// <summary>PostgreSQL gives an inexact result at least this many significant digits.</summary>
    public const int SignificantDigits = 16;

    /// <summary>PostgreSQL gives an inexact result at most this many decimals.</summary>
    public const int MaxResultScale = 1_000;

    // PostgreSQL stores four decimal digits in one place, and estimates the size of a result in such places.
    private const int PlaceDigits = 4;

    private static readonly BigInteger[] Powers = [.. Enumerable.Range(0, 80).Select(n => BigInteger.Pow(10, n))];

    /// <summary>NaN or an infinity. It is zero for every finite value.</summary>
    public double Special { get; private init; }

    public bool IsFinite => Special == 0;

    public bool IsZero => IsFinite && Units.IsZero;

    public bool IsNegative => Units.Sign < 0 || Special < 0;

    /// <summary>The number of digits before the decimal point, which is at least 1.</summary>
    public int WholeDigits => Math.Max(1, Digits.Length - Scale);

    /// <summary>The power of ten of the first significant digit.</summary>
    public int Exponent => Units.IsZero ? 0 : Digits.Length - Scale - 1;

    /// <summary>The power of 10,000 of the first significant digit.</summary>
    public int Weight => (int)Math.Floor(Exponent / (double)PlaceDigits);

    public string Digits => BigInteger.Abs(Units).ToString(InvariantCulture);

    public static BigInteger PowerOfTen(int exponent) =>
        exponent < Powers.Length ? Powers[exponent] : BigInteger.Pow(10, exponent);

    public static Numeric Parse(string text)
    {
        if (ExactNumber.Parse(text) is not { } number)
        {
            string special = text.Trim().ToLowerInvariant();
            if (special is not ("nan" or "inf" or "+inf" or "-inf" or "infinity" or "+infinity" or "-infinity"))
            {
                throw UnsupportedInput.FindForNumber(text) ?? TableException.Invalid(
                    SqlCondition.InvalidText, "A text is not a valid value of the type numeric.");
            }

            return new Numeric { Special = NumberFunctions.Parse(special) };
        }

        if (Math.Abs(number.Scale) > MaxDigits || number.WholeDigits > MaxDigits)
        {
            throw TooLong();
        }

        BigInteger size = number.Digits.Length == 0 ? 0 : BigInteger.Parse(number.Digits, InvariantCulture);
        BigInteger units = number.IsNegative ? -size : size;
        return number.Scale < 0 ? new Numeric(units * PowerOfTen(-number.Scale), 0) : new Numeric(units, number.Scale);
    }

    /// <summary>Rounds to the given number of significant digits, and drops trailing zeros.</summary>
    public static Numeric FromDouble(double value, int digits) =>
        Parse(value.ToString($"E{digits - 1}", InvariantCulture)).Trim();

    /// <summary>Rounds a quotient half away from zero.</summary>
    public static BigInteger DivideRounded(BigInteger dividend, BigInteger divisor)
    {
        BigInteger quotient = BigInteger.DivRem(dividend, divisor, out BigInteger rest);
        return BigInteger.Abs(rest) * 2 >= BigInteger.Abs(divisor)
            ? quotient + (dividend.Sign * divisor.Sign)
            : quotient;
    }

    public static TableException TooLong() => TableException.NotSupported(
        $"Cairn computes numeric values with at most {MaxDigits} digits. Cast the operands to double precision.");

    public double ToDouble() => IsFinite ? double.Parse(ToString(), InvariantCulture) : Special;

    public Numeric Negate() => this with { Units = -Units, Special = IsFinite ? 0 : -Special };

    public Numeric Add(Numeric other)
    {
        int scale = Math.Max(Scale, other.Scale);
        return IsFinite && other.IsFinite
            ? new Numeric(UnitsAt(scale) + other.UnitsAt(scale), scale)
            : new Numeric { Special = Special + other.Special };
    }

    public Numeric Multiply(Numeric other) => IsFinite && other.IsFinite
        ? new Numeric(Units * other.Units, Scale + other.Scale)
        : new Numeric { Special = SignOrSpecial() * other.SignOrSpecial() };

    public Numeric Divide(Numeric other)
    {
        DemandDivisor(other);
        if (!IsFinite || !other.IsFinite)
        {
            return new Numeric { Special = SignOrSpecial() / other.SignOrSpecial() };
        }

        int weight = Weight - other.Weight - (FirstPlace() <= other.FirstPlace() ? 1 : 0);
        int scale = ChooseScale(weight * PlaceDigits, Math.Max(Scale, other.Scale));
        return new Numeric(
            DivideRounded(Units * PowerOfTen(scale + other.Scale), other.Units * PowerOfTen(Scale)), scale);
    }

    public Numeric Remainder(Numeric other)
    {
        DemandDivisor(other);
        if (!IsFinite || !other.IsFinite)
        {
            return IsFinite && double.IsInfinity(other.Special) ? this : new Numeric { Special = double.NaN };
        }

        int scale = Math.Max(Scale, other.Scale);
        return new Numeric(UnitsAt(scale) % other.UnitsAt(scale), scale);
    }

    /// <summary>
    /// Returns the number of decimals of an inexact result whose size is about ten to the given power.
    /// </summary>
    public static int ChooseScale(int exponent, int operandScale) =>
        Math.Min(Math.Max(SignificantDigits - exponent, operandScale), MaxResultScale);

    /// <param name="scale">A negative scale rounds to tens, hundreds and so on.</param>
    /// <param name="mode">AwayFromZero rounds to the nearest value. The other modes give a direction.</param>
    public Numeric Round(int scale, MidpointRounding mode = MidpointRounding.AwayFromZero)
    {
        scale = Math.Clamp(scale, -MaxDigits, MaxDigits);
        if (!IsFinite || scale >= Scale)
        {
            return IsFinite ? new Numeric(UnitsAt(scale), scale) : this;
        }

        BigInteger unit = PowerOfTen(Scale - scale);
        BigInteger cut = BigInteger.DivRem(Units, unit, out BigInteger rest);
        BigInteger units = mode switch
        {
            MidpointRounding.ToZero => cut,
            MidpointRounding.ToNegativeInfinity => rest.Sign < 0 ? cut - 1 : cut,
            MidpointRounding.ToPositiveInfinity => rest.Sign > 0 ? cut + 1 : cut,
            _ => DivideRounded(Units, unit),
        };
        return scale < 0 ? new Numeric(units * PowerOfTen(-scale), 0) : new Numeric(units, scale);
    }

    /// <summary>Removes the trailing zeros of the fraction, so that equal values have the same text.</summary>
    public Numeric Trim()
    {
        string digits = Digits;
        int zeros = Units.IsZero ? Scale : Math.Min(Scale, digits.Length - digits.AsSpan().TrimEnd('0').Length);
        return Round(Scale - zeros);
    }

    /// <summary>Returns a text that sorts like the value, and is the same for equal values. NaN sorts last.</summary>
    public string ToSortKey()
    {
        const int Bias = 50_000;
        if (Units.IsZero)
        {
            return Special switch { 0 => "2", < 0 => "0", > 0 => "4", _ => "5" };
        }

        string digits = Digits.TrimEnd('0');
        return Units.Sign > 0
            ? $"3{Bias + Exponent}{digits}"
            : $"1{Bias - Exponent}{string.Concat(digits.Select(digit => (char)('9' - digit + '0')))}~";
    }

    public override string ToString()
    {
        if (!IsFinite)
        {
            return Special.ToString(InvariantCulture);
        }

        string digits = Digits.PadLeft(Scale + 1, '0');
        return (Units.Sign < 0 ? "-" : "") + (Scale == 0 ? digits : digits.Insert(digits.Length - Scale, "."));
    }

    private BigInteger UnitsAt(int scale) => scale == Scale ? Units : Units * PowerOfTen(scale - Scale);

    private double SignOrSpecial() => IsFinite ? Units.Sign : Special;

    private int FirstPlace()
    {
        int length = Exponent - (Weight * PlaceDigits) + 1;
        return int.Parse(Digits.PadRight(length, '0').AsSpan(0, length), InvariantCulture);
    }

    private void DemandDivisor(Numeric divisor)
    {
        if (divisor.IsZero && !double.IsNaN(Special))
        {
            throw NumberFunctions.DivisionByZero();
        }
    }
}
