using System.Globalization;
using System.Text.RegularExpressions;

namespace Cairn.Import;

/// <summary>Finds the values of a file that lose digits in their column, and words the warnings about them.</summary>
internal static partial class PrecisionNotes
{
    // Writers need up to this many digits to identify a double, and they differ in the last ones.
    private const int PrintedDigits = 17;

    // A float keeps every number with this many significant digits.
    private const int FloatDigits = 6;

    // No double has more significant digits.
    private const int MaxDigits = 767;

    public static string DescribeCutTimes(string column) =>
        $"In the column {column}, any digits of times beyond the microsecond were cut off.";

    public static string DescribeRounding(string column, string type) =>
        $"In the column {column}, numbers were rounded to the type {type}. "
        + "To keep all digits, specify a decimal type or string in the option types.";

    /// <summary>Whether the text of a time has a digit other than zero beyond the microsecond.</summary>
    public static bool HasNanoseconds(ReadOnlySpan<char> time) => Nanoseconds().IsMatch(time);

    /// <summary>A number of the type's range with this many significant digits does not count as rounded.</summary>
    public static int SafeDigits(string type) => type == "float" ? FloatDigits : PrintedDigits;

    /// <summary>Whether a number differs from every usual spelling of the nearest value of its type.</summary>
    /// <param name="json">A number in the syntax of JSON.</param>
    /// <param name="type">Either float or double.</param>
    public static bool IsRounded(string json, string type)
    {
        if (json.Length <= SafeDigits(type) && !json.AsSpan().ContainsAny('e', 'E'))
        {
            return false;
        }

        string digits = DigitsOf(json);
        double value = double.Parse(json, CultureInfo.InvariantCulture);
        if (type == "double" && double.IsNormal(value) && digits.Length <= PrintedDigits)
        {
            return false;
        }

        string Print(string format) => type == "float"
            ? ((float)value).ToString(format, CultureInfo.InvariantCulture)
            : value.ToString(format, CultureInfo.InvariantCulture);
        return DigitsOf(Print("R")) != digits
            && DigitsOf(Print($"E{Math.Clamp(digits.Length - 1, 0, MaxDigits)}")) != digits;
    }

    private static string DigitsOf(string number) =>
        number.Split('e', 'E')[0].Replace(".", "", StringComparison.Ordinal).TrimStart('-').Trim('0');

    [GeneratedRegex(":[0-9]{2}[.,][0-9]{6}0*[1-9]")]
    private static partial Regex Nanoseconds();
}
