using System.Globalization;
using System.Numerics;
using static System.Globalization.CultureInfo;

namespace Cairn.Sql.Text;

/// <summary>Chooses the digits of a floating-point number as PostgreSQL does.</summary>
public static class FloatText
{
    private const int MaxDigits = 17;

    /// <summary>Writes the shortest digits that identify the value, in PostgreSQL's notation.</summary>
    public static string Format(double value, bool isReal)
    {
        // PostgreSQL writes no exponent in this range, and neither does .NET. The nearest real to 1e-4 is less than it.
        string text = FindShortest(value, isReal);
        double size = Math.Abs(isReal ? (float)value : value);
        if (!double.IsFinite(size) || size == 0 || (isReal ? size is >= 1e-4f and < 1e6 : size is >= 1e-4 and < 1e15))
        {
            return text;
        }

        // Outside that range, the text begins with a digit that is not zero.
        string[] parts = text.TrimStart('-').Split('E');
        int written = parts.Length > 1 ? int.Parse(parts[1], InvariantCulture) : 0;
        int exponent = written + parts[0].Split('.')[0].Length - 1;
        string digits = parts[0].Replace(".", "", StringComparison.Ordinal).TrimEnd('0');
        string mantissa = digits.Length > 1 ? digits.Insert(1, ".") : digits;
        return string.Create(InvariantCulture, $"{(value < 0 ? "-" : "")}{mantissa}e{exponent:+00;-00}");
    }

    /// <summary>Returns the fewest digits that are nearer to a value than to any other number of its type.</summary>
    /// <remarks>.NET also accepts a number that lies exactly halfway to a neighbor. That needs a large integer.</remarks>
    private static string FindShortest(double value, bool isReal)
    {
        value = isReal ? (float)value : value;
        string text = isReal ? ((float)value).ToString("R", InvariantCulture) : value.ToString("R", InvariantCulture);
        double size = Math.Abs(value);
        if (!double.IsFinite(size) || size < (isReal ? 1L << 24 : 1L << 53))
        {
            // For a few powers of two, such as 2^-25, .NET writes the digits of the neighbor below.
            return isReal || value.Equals(double.Parse(text, InvariantCulture))
                ? text
                : value.ToString("G17", InvariantCulture);
        }

        BigInteger exact = new(size);
        double next = isReal ? MathF.BitIncrement((float)size) : Math.BitIncrement(size);
        BigInteger below = exact - new BigInteger(isReal ? MathF.BitDecrement((float)size) : Math.BitDecrement(size));
        BigInteger above = double.IsFinite(next) ? new BigInteger(next) - exact : below;
        for (int digits = 1; digits <= MaxDigits; digits++)
        {
            BigInteger twice = 2 * (BigInteger.Abs(BigInteger.Parse(text, NumberStyles.Float, InvariantCulture)) - exact);
            if (twice > -below && twice < above)
            {
                break;
            }

            text = value.ToString($"E{digits - 1}", InvariantCulture);
        }

        return text;
    }
}
