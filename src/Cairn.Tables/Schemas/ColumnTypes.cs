using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Cairn.Tables.Schemas;

/// <summary>The Iceberg types that rows can be written to, and how one is chosen for a new column.</summary>
public static partial class ColumnTypes
{
    public const int MaxPrecision = 38;
    private const long LargestExactDouble = 1L << 53;

    /// <summary>Checks a declared type, and returns Iceberg's spelling of it.</summary>
    public static string Normalize(string type) => Find(type) ?? throw TableException.Invalid(
        $"The type '{type}' is unknown. Use boolean, int, long, float, double, decimal(P,S) with P up to 38, string, date, timestamp, "
        + "timestamptz, uuid or binary. Objects and arrays are stored as JSON strings.");

    public static string? Find(string type) => type.Trim().ToLowerInvariant() switch
    {
        "bool" or "boolean" => "boolean",
        "int" or "integer" => "int",
        "long" or "bigint" => "long",
        "string" or "text" or "varchar" or "json" => "string",
        ("float" or "double" or "date" or "timestamp" or "timestamptz" or "uuid" or "binary") and var same => same,
        var other when FindDecimal(other) is var (precision, scale) => $"decimal({precision}, {scale})",
        _ => null,
    };

    public static (int Precision, int Scale)? FindDecimal(string type) =>
        DecimalType().Match(type) is { Success: true } match
        && int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture) is > 0 and <= MaxPrecision and var precision
        && int.Parse(match.Groups[2].ValueSpan, CultureInfo.InvariantCulture) is var scale && scale <= precision
            ? (precision, scale)
            : null;

    /// <summary>Returns the type of a list's elements, or null if the type is not a list.</summary>
    public static string? FindElement(string type) =>
        type.StartsWith('{') && JsonElement.Parse(type).TryGetProperty("element", out JsonElement element)
            ? element.ToString()
            : null;

    /// <param name="element">A primitive type.</param>
    /// <param name="elementId">The field ID of the elements, or 0 until the column is numbered.</param>
    internal static string ListOf(string element, int elementId) =>
        $$"""{"type":"list","element-id":{{elementId}},"element":"{{element}}","element-required":false}""";

    /// <summary>Whether files of the one type can be read as the other.</summary>
    internal static bool CanWiden(string from, string to) => from == to
        || (from, to) is ("int", "long") or ("float", "double")
        || (FindDecimal(from) is { } narrow && FindDecimal(to) is { } wide && wide.Scale == narrow.Scale
            && wide.Precision >= narrow.Precision);

    /// <summary>The type that holds all of these values without loss.</summary>
    internal static string Infer(ValueKinds kinds) =>
        FitsAsItIs("boolean", kinds) ? "boolean" : FitsAsItIs("double", kinds) ? "double" : FitsAsItIs("long", kinds) ? "long" : "string";

    /// <summary>Whether the worker can read such values into the type straight from the log.</summary>
    internal static bool FitsAsItIs(string type, ValueKinds kinds) => (kinds & ~(type switch
    {
        "boolean" => ValueKinds.Boolean,
        "double" => ValueKinds.Whole | ValueKinds.Fraction,
        "long" => ValueKinds.Whole | ValueKinds.Long,
        "string" => ValueKinds.Text,
        _ => ValueKinds.None,
    })) == 0;

    /// <summary>The kind of the value that begins at the reader's token.</summary>
    internal static ValueKinds KindOf(ref Utf8JsonReader value) => value.TokenType switch
    {
        JsonTokenType.Null => ValueKinds.None,
        JsonTokenType.True or JsonTokenType.False => ValueKinds.Boolean,
        JsonTokenType.Number when value.ValueSpan.IndexOfAny(".eE"u8) >= 0 =>
            (value.ValueSpan.Length < MaxPrecision && !value.ValueSpan.ContainsAny("eE"u8))
            || (value.TryGetDouble(out double number) && double.IsFinite(number))
                ? ValueKinds.Fraction
                : ValueKinds.Huge,
        JsonTokenType.Number => !value.TryGetInt64(out long whole) ? ValueKinds.Huge
            : whole is >= -LargestExactDouble and <= LargestExactDouble ? ValueKinds.Whole
            : ValueKinds.Long,
        _ => ValueKinds.Text,
    };

    [GeneratedRegex(@"^decimal\( *([0-9]{1,2}) *, *([0-9]{1,2}) *\)\z")]
    private static partial Regex DecimalType();
}
