using System.Numerics;

namespace Cairn.Sql.Dialect.Values;

/// <summary>Roots, powers and logarithms of numeric values, with as many decimals as PostgreSQL 16 returns.</summary>
/// <remarks>The series run in binary fixed point, with enough spare bits to round the last decimal correctly.</remarks>
internal static class NumericMath
{
    private const int SpareBits = 80;

    private static readonly Numeric One = new(1, 0);

    public static Numeric Sqrt(Numeric value)
    {
        if (!value.IsFinite || value.IsNegative)
        {
            return ByDouble("sqrt", value, default);
        }

        return Root(value, Numeric.ChooseScale((2 * value.Weight) + 1, value.Scale));
    }

    public static Numeric Exp(Numeric value)
    {
        if (!value.IsFinite)
        {
            return ByDouble("exp", value, default);
        }

        double size = value.ToDouble() * Math.Log10(Math.E);
        int scale = Numeric.ChooseScale(CheckSize(size), value.Scale);
        int bits = CountBits(scale + Math.Abs(size));
        return FromFixed(Exp(ToFixed(value, bits), bits), bits, scale);
    }

    public static Numeric Ln(Numeric value)
    {
        if (!value.IsFinite || value.Units.Sign <= 0)
        {
            return ByDouble("ln", value, default);
        }

        int scale = Numeric.ChooseScale(EstimateLnExponent(value), value.Scale);
        int bits = CountBits(scale);
        return FromFixed(Ln(value, bits), bits, scale);
    }

    public static Numeric Log(Numeric radix, Numeric value)
    {
        if (double.IsNaN(radix.Special) || double.IsNaN(value.Special))
        {
            return Numeric.Parse("NaN");
        }

        if (!radix.IsFinite || !value.IsFinite || radix.Units.Sign <= 0 || value.Units.Sign <= 0)
        {
            return Ln(value).Divide(Ln(radix));
        }

        if (radix.Trim() == One)
        {
            throw NumberFunctions.DivisionByZero();
        }

        int radixExponent = EstimateLnExponent(radix);
        int scale = Numeric.ChooseScale(EstimateLnExponent(value) - radixExponent, Math.Max(radix.Scale, value.Scale));
        int bits = CountBits(scale + (2 * Math.Abs(radixExponent)));
        return FromFixed((Ln(value, bits) << bits) / Ln(radix, bits), bits, scale);
    }

    public static Numeric Power(Numeric value, Numeric exponent)
    {
        Numeric whole = exponent.Trim();
        if (!value.IsFinite || !exponent.IsFinite || (value.IsZero && exponent.IsNegative))
        {
            return ByDouble("power", value, exponent);
        }

        if (value.IsNegative && whole.Scale > 0)
        {
            throw NumberFunctions.ComplexPower();
        }

        bool isInteger = whole.Scale == 0 && BigInteger.Abs(whole.Units) <= int.MaxValue;
        if (value.IsZero && !isInteger)
        {
            return new Numeric(0, Numeric.SignificantDigits);
        }

        double size = value.IsZero ? 0 : exponent.ToDouble() * EstimateLog10(value);
        if (size < -Numeric.MaxResultScale - 1)
        {
            return new Numeric(0, Numeric.MaxResultScale);
        }

        int scale = Numeric.ChooseScale(CheckSize(size), Math.Max(value.Scale, exponent.Scale));
        if (value.IsZero)
        {
            return (exponent.IsZero ? One : value).Round(scale);
        }

        if (isInteger && BigInteger.Abs(whole.Units) * (value.Digits.Length + value.Scale) <= Numeric.MaxDigits)
        {
            int count = (int)BigInteger.Abs(whole.Units);
            Numeric product = new(BigInteger.Pow(value.Units, count), value.Scale * count);
            return exponent.IsNegative
                ? new Numeric(Numeric.DivideRounded(Numeric.PowerOfTen(scale + product.Scale), product.Units), scale)
                : product.Round(scale);
        }

        int bits = CountBits(scale + Math.Abs(size) + exponent.WholeDigits);
        BigInteger logarithm = Ln(value.IsNegative ? value.Negate() : value, bits) * exponent.Units;
        Numeric result = FromFixed(Exp(logarithm / Numeric.PowerOfTen(exponent.Scale), bits), bits, scale);
        return value.IsNegative && !whole.Units.IsEven ? result.Negate() : result;
    }

    /// <summary>Returns null if there are too few values.</summary>
    /// <param name="function">One of var_samp, var_pop, stddev_samp and stddev_pop.</param>
    /// <param name="count">The number of values.</param>
    /// <param name="sum">Their sum.</param>
    /// <param name="squares">The sum of their squares.</param>
    public static Numeric? Spread(string function, Numeric count, Numeric sum, Numeric squares)
    {
        Numeric divisor =
            count.Multiply(function.EndsWith("samp", StringComparison.Ordinal) ? count.Add(One.Negate()) : count);
        if (divisor.IsZero)
        {
            return null;
        }

        Numeric dividend = count.Multiply(squares).Add(sum.Multiply(sum).Negate());
        if (!dividend.IsFinite || dividend.IsZero)
        {
            return dividend.Trim();
        }

        Numeric variance = dividend.Divide(divisor);
        return function.StartsWith("var", StringComparison.Ordinal) ? variance : Root(variance, variance.Scale);
    }

    /// <summary>Special values and invalid arguments behave as they do for double precision.</summary>
    private static Numeric ByDouble(string function, Numeric first, Numeric second) =>
        Numeric.FromDouble(NumberFunctions.FindForDoubles(function)(first.ToDouble(), second.ToDouble()), 15);

    private static int CheckSize(double exponent)
    {
        if (Math.Abs(exponent) >= Numeric.MaxDigits)
        {
            throw Numeric.TooLong();
        }

        return (int)exponent;
    }

    private static int CountBits(double digits) => (int)(digits * Math.Log2(10)) + SpareBits;

    private static double EstimateLog10(Numeric value) => Math.Abs(value.Exponent) < 300
        ? Math.Log10(Math.Abs(value.ToDouble()))
        : BigInteger.Log10(BigInteger.Abs(value.Units)) - value.Scale;

    /// <summary>Returns the power of ten of the natural logarithm.</summary>
    private static int EstimateLnExponent(Numeric value) => value.ToDouble() is >= 0.9 and <= 1.1
        ? value.Add(One.Negate()).Exponent
        : (int)Math.Log10(Math.Abs(EstimateLog10(value) * Math.Log(10)));

    private static BigInteger ToFixed(Numeric value, int bits) =>
        (value.Units << bits) / Numeric.PowerOfTen(value.Scale);

    private static Numeric FromFixed(BigInteger value, int bits, int scale) =>
        new(Numeric.DivideRounded(value * Numeric.PowerOfTen(scale), BigInteger.One << bits), scale);

    /// <summary>Newton's method finds one more decimal than the result has.</summary>
    private static Numeric Root(Numeric value, int scale)
    {
        BigInteger square = value.Round(2 * (scale + 1), MidpointRounding.ToZero).Units;
        if (square.IsZero)
        {
            return new Numeric(0, scale);
        }

        BigInteger root = BigInteger.One << (int)((square.GetBitLength() + 1) / 2);
        for (BigInteger next; (next = (root + (square / root)) >> 1) < root;)
        {
            root = next;
        }

        return new Numeric(root, scale + 1).Round(scale);
    }

    /// <summary>Halves the argument until Taylor's series converges quickly, and squares the sum as often.</summary>
    private static BigInteger Exp(BigInteger argument, int bits)
    {
        int halvings = Math.Max(0, (int)argument.GetBitLength() - bits + 8);
        BigInteger small = argument >> halvings;
        BigInteger term = BigInteger.One << bits;
        BigInteger sum = term;
        for (int index = 1; !term.IsZero; index++)
        {
            term = ((term * small) >> bits) / index;
            term = term == BigInteger.MinusOne ? BigInteger.Zero : term;
            sum += term;
        }

        for (int index = 0; index < halvings; index++)
        {
            sum = (sum * sum) >> bits;
        }

        return sum;
    }

    /// <summary>Corrects an estimate with the series of the inverse hyperbolic tangent.</summary>
    private static BigInteger Ln(Numeric value, int resultBits)
    {
        const int EstimateBits = 48;
        int bits = resultBits + CountBits(Math.Abs(value.Exponent));
        double logarithm = EstimateLog10(value) * Math.Log(10);
        BigInteger estimate = new BigInteger(Math.ScaleB(logarithm, EstimateBits)) << (bits - EstimateBits);
        BigInteger exact = ToFixed(value, bits);
        BigInteger near = Exp(estimate, bits);
        BigInteger ratio = (BigInteger.Abs(exact - near) << bits) / (exact + near);
        BigInteger square = (ratio * ratio) >> bits;
        BigInteger sum = BigInteger.Zero;
        for (int index = 1; !ratio.IsZero; index += 2)
        {
            sum += ratio / index;
            ratio = (ratio * square) >> bits;
        }

        return (estimate + (2 * (exact - near).Sign * sum)) >> (bits - resultBits);
    }
}
