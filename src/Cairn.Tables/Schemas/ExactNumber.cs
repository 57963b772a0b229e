using static System.Globalization.CultureInfo;

namespace Cairn.Tables.Schemas;

/// <summary>A decimal number of any size, as it was written.</summary>
/// <param name="IsNegative">Whether it has a minus sign.</param>
/// <param name="Digits">The digits without leading zeros. Zero has none.</param>
/// <param name="Scale">The number of decimal places. An exponent can make it negative.</param>
public readonly record struct ExactNumber(bool IsNegative, string Digits, int Scale)
{
    /// <summary>The characters that may surround a value in SQL. Other Unicode spaces belong to the value.</summary>
    public const string Spaces = " \t\n\v\f\r";

    private const int MaxPrecision = Schemas.ColumnTypes.MaxPrecision;

    // Larger exponents are read as this one, which is outside the range of every type.
    private const int MaxExponent = 100_000_000;

    /// <summary>The number of digits before the decimal point.</summary>
    public int WholeDigits => Digits.Length == 0 ? 0 : Math.Max(0, Digits.Length - Scale);

    /// <summary>The number of decimal places without trailing zeros.</summary>
    public int Places => Math.Max(0, Trim().Scale);

    /// <summary>Whether this is how a client prints a double, which is either its shortest form or the form with 17 digits.</summary>
    public bool IsDouble => ToDouble() is var nearest
        && (HasValueOf(nearest.ToString(InvariantCulture)) || HasValueOf(nearest.ToString("G17", InvariantCulture)));

    /// <summary>Whether this is how a client prints a float: in its shortest form, or with its value as a double.</summary>
    public bool IsFloat => float.Parse(Scientific, InvariantCulture) is var nearest
        && (HasValueOf(nearest.ToString(InvariantCulture)) || nearest == ToDouble());

    private string Scientific => string.Create(InvariantCulture, $"{(IsNegative ? "-" : "")}0{Digits}e{-Scale}");

    /// <summary>Reads a number such as -1.50 or 1.2E-7. Returns null for any other text.</summary>
    public static ExactNumber? Parse(ReadOnlySpan<char> text)
    {
        text = text.Trim(Spaces);
        long exponent = 0;
        if (text.IndexOfAny('e', 'E') is >= 0 and var mark)
        {
            ReadOnlySpan<char> power = WithoutSign(text[(mark + 1)..]);
            if (power.IsEmpty || power.ContainsAnyExceptInRange('0', '9'))
            {
                return null;
            }

            exponent = int.TryParse(power, InvariantCulture, out int size) ? Math.Min(size, MaxExponent) : MaxExponent;
            exponent = text[mark + 1] == '-' ? -exponent : exponent;
            text = text[..mark];
        }

        ReadOnlySpan<char> unsigned = WithoutSign(text);
        int point = unsigned.IndexOf('.');
        ReadOnlySpan<char> fraction = point < 0 ? [] : unsigned[(point + 1)..];
        string digits = string.Concat(point < 0 ? unsigned : unsigned[..point], fraction);
        return digits.Length == 0 || digits.AsSpan().ContainsAnyExceptInRange('0', '9')
            ? null
            : new ExactNumber(text[0] == '-', digits.TrimStart('0'), (int)(fraction.Length - exponent));
    }

    /// <summary>Returns the narrowest decimal type that holds the numbers, or null. It keeps trailing zeros as far as they fit.</summary>
    public static string? FindType(params ExactNumber[] numbers)
    {
        int whole = numbers.Select(number => number.WholeDigits).Append(0).Max();
        int scale = numbers.Select(number => Math.Max(number.Places, Math.Min(number.Scale, MaxPrecision - whole))).Append(0).Max();
        return whole + scale <= MaxPrecision ? $"DECIMAL({Math.Max(1, whole + scale)}, {scale})" : null;
    }

    public double ToDouble() => double.Parse(Scientific, InvariantCulture);

    /// <summary>Returns the same value without trailing zeros.</summary>
    public ExactNumber Trim()
    {
        string digits = Digits.TrimEnd('0');
        return this with { Digits = digits, Scale = digits.Length == 0 ? 0 : Scale - (Digits.Length - digits.Length) };
    }

    /// <summary>Returns the number with exactly this many decimal places. A half is rounded away from zero.</summary>
    public ExactNumber Round(int places)
    {
        if (Scale <= places)
        {
            return new(IsNegative, Digits.Length == 0 ? "" : Digits + new string('0', places - Scale), places);
        }

        int kept = Digits.Length - (Scale - places);
        string digits = Digits[..Math.Max(0, kept)];
        if (kept >= 0 && Digits[kept] >= '5')
        {
            string start = digits.TrimEnd('9');
            string raised = start.Length == 0 ? "1" : $"{start[..^1]}{(char)(start[^1] + 1)}";
            digits = raised + new string('0', digits.Length - start.Length);
        }

        return new(IsNegative, digits, places);
    }

    /// <summary>Writes the number without an exponent. The caller must first limit the whole digits and the scale.</summary>
    public override string ToString()
    {
        string sign = IsNegative && Digits.Length > 0 ? "-" : "";
        if (Scale <= 0)
        {
            return Digits.Length == 0 ? "0" : sign + Digits + new string('0', -Scale);
        }

        string padded = Digits.PadLeft(Scale + 1, '0');
        return string.Concat(sign, padded.AsSpan(..^Scale), ".", padded.AsSpan(^Scale..));
    }

    private static ReadOnlySpan<char> WithoutSign(ReadOnlySpan<char> text) => text is ['+' or '-', ..] ? text[1..] : text;

    private bool HasValueOf(string text) => Parse(text)?.Trim() == Trim();
}
