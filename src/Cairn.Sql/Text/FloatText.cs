using System.Globalization;
using System.Numerics;
using static System.Globalization.CultureInfo;

namespace Cairn.Sql.Text;

/// <summary>Chooses the digits of a floating-point number as PostgreSQL does.</summary>
public static class FloatText
{
    private const int MaxDigits = 17;

    /// <summary>Returns the fewest digits that are nearer to a value than to any other number of its type.</summary>
    /// <remarks>.NET also accepts a number that lies exactly halfway to a neighbor. That needs a large integer.</remarks>
    public static string FindShortest(double value, bool isReal)
    {
        value = isReal ? (float)value : value;
        string text = isReal ? ((float)value).ToString("R", InvariantCulture) : value.ToString("R", InvariantCulture);
        double size = Math.Abs(value);
        if (!double.IsFinite(size) || size < (isReal ? 1L << 24 : 1L << 53))
        {
            return text;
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
