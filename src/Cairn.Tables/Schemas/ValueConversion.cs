using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Cairn.Tables.Schemas;

/// <summary>Converts a JSON value to the form in which the worker reads a column's type.</summary>
/// <remarks>
/// Invariant: the worker can read whatever is returned. A value that it could not read would block the table's log.
/// Dates become days and timestamps microseconds since 1970. Decimals, UUIDs and binary values (base64) are text.
/// </remarks>
internal static partial class ValueConversion
{
    private const int MaxExponent = 100;

    /// <returns>JSON text; null if the value does not fit without loss.</returns>
    public static byte[]? Convert(ReadOnlySpan<byte> json, string type)
    {
        Utf8JsonReader value = new(json);
        value.Read();
        ValueKinds kind = ColumnTypes.KindOf(ref value);
        if (ColumnTypes.FitsAsItIs(type, kind))
        {
            return json.ToArray();
        }

        bool isText = kind == ValueKinds.Text;
        string text = isText ? value.GetString()! : Encoding.UTF8.GetString(json);
        string? converted = type switch
        {
            "string" => Quote(text),
            "int" => !isText && int.TryParse(ToPlain(text, 0), CultureInfo.InvariantCulture, out int small) ? $"{small}" : null,
            "long" => !isText && long.TryParse(ToPlain(text, 0), CultureInfo.InvariantCulture, out long large) ? $"{large}" : null,
            "float" or "double" when isText => text is "NaN" or "Infinity" or "-Infinity" ? Quote(text) : null,
            "float" => kind is ValueKinds.Whole or ValueKinds.Fraction && FitsFloat(text) ? text : null,
            "date" => DateOnly.TryParseExact(text, "yyyy-MM-dd", out DateOnly date)
                ? $"{TimeText.ToDay(new DateTimeOffset(date, TimeOnly.MinValue, TimeSpan.Zero))}"
                : null,
            "timestamp" or "timestamptz" => TimeText.TryParse(text, out DateTimeOffset time) ? $"{TimeText.ToMicroseconds(time)}" : null,
            "time" => TimeOnly.TryParseExact(text, "HH:mm:ss.FFFFFF", CultureInfo.InvariantCulture, DateTimeStyles.None, out TimeOnly clock)
                ? Quote(clock.ToString("HH:mm:ss.ffffff", CultureInfo.InvariantCulture))
                : null,
            "uuid" => Guid.TryParseExact(text, "D", out Guid uuid) ? Quote(uuid.ToString()) : null,
            "binary" => isText && Base64.IsValid(text) ? Quote(System.Convert.ToBase64String(System.Convert.FromBase64String(text))) : null,
            _ => ColumnTypes.FindDecimal(type) is var (precision, scale) && ToPlain(text, scale) is { } plain
                && plain.Split('.')[0].TrimStart('-', '0').Length <= precision - scale
                    ? Quote(plain)
                    : null,
        };
        return converted is null ? null : Encoding.UTF8.GetBytes(converted);
    }

    /// <summary>A float rounds every number, but it must not become infinite or zero.</summary>
    private static bool FitsFloat(string text) => float.Parse(text, CultureInfo.InvariantCulture) is var nearest
        && float.IsFinite(nearest) && (nearest != 0 || ExactNumber.Parse(text) is { Digits: "" });

    /// <summary>None of the texts that come here needs an escape.</summary>
    private static string Quote(string text) => $"\"{text}\"";

    /// <summary>Writes a number without an exponent; null if it is no number or has more digits behind the point.</summary>
    private static string? ToPlain(string text, int scale)
    {
        Match number = Number().Match(text);
        int exponent = number.Groups[4].Success ? int.Parse(number.Groups[4].ValueSpan, CultureInfo.InvariantCulture) : 0;
        if (!number.Success || Math.Abs(exponent) > MaxExponent)
        {
            return null;
        }

        string padding = new('0', MaxExponent);
        string digits = padding + number.Groups[2].Value + number.Groups[3].Value + padding;
        int point = MaxExponent + number.Groups[2].Length + exponent;
        string whole = digits[..point].TrimStart('0').PadLeft(1, '0'), fraction = digits[point..].TrimEnd('0');
        return fraction.Length > scale ? null : $"{number.Groups[1].Value}{whole}{(fraction.Length > 0 ? "." : "")}{fraction}";
    }

    [GeneratedRegex(@"^(-?)([0-9]+)(?:\.([0-9]+))?(?:[eE]([-+]?[0-9]{1,4}))?\z")]
    private static partial Regex Number();
}
