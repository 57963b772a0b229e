using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Cairn.Tables;
using static System.Globalization.CultureInfo;

namespace Cairn.Sql.Dialect.Values;

/// <summary>The part of <see cref="OwnFunctions"/> that reads and writes JSON.</summary>
/// <remarks>
/// Purpose: DuckDB's functions round numbers, take the first of equal keys, and read some keys as paths.
/// Invariant: a jsonb argument can have any spelling, because a table keeps the text that was written.
/// </remarks>
internal static partial class JsonFunctions
{
    private const int MaxDepth = 1_000;

    /// <summary>A name is json or jsonb, an underscore and an operation. A suffix _text asks for plain text.</summary>
    public static Func<string[], object?>? Find(string name)
    {
        if (name.Split('_') is not [("json" or "jsonb") and var type, var operation, .. var suffix])
        {
            return null;
        }

        bool isJsonb = type == "jsonb";
        string? Show(JsonElement? found) => found switch
        {
            null => null,
            { ValueKind: JsonValueKind.Null } when suffix is ["text"] => null,
            { ValueKind: JsonValueKind.String } text when suffix is ["text"] => Jsonb.DemandText(text.GetString()!),
            { } value => isJsonb ? Jsonb.Format(value) : value.GetRawText(),
        };

        return operation switch
        {
            "quote" => values => Jsonb.Quote(values[0]),
            "number" => values => char.IsAsciiDigit(values[0][^1]) ? values[0] : Jsonb.Quote(values[0]),
            "time" => values => Jsonb.Quote(WholeHours().Replace(BeforeClock().Replace(values[0], "T"), "$0:00")),
            "distinct" => values => string.Join(", ", JsonSerializer.Deserialize<string?[][]>(values[0])!
                .DistinctBy(pair => pair[0]).Select(pair => pair[1])),
            "read" => values => Read(values[0], value => Jsonb.Format(value), isStrict: true),
            "format" => Reading((value, _) => Jsonb.Format(value)),
            "trim" => Reading((value, _) => Jsonb.Format(value, trimsZeros: true)),
            "group" => Reading((value, _) => ToGroup(value)),
            "key" => Reading((value, _) => Jsonb.ToSortKey(value)),
            "field" => Reading((value, key) => Show(FindField(value, key))),
            "element" => Reading((value, index) => Show(FindElement(value, index, isJsonb))),
            "path" => values => Read(values[0], value =>
            {
                // For an empty path, PostgreSQL returns a scalar of the type json with the spaces before it.
                string? found = Show(ReadList(values[1]).Aggregate((JsonElement?)value, TakeStep));
                return !isJsonb && Jsonb.IsScalar(value) && found == value.GetRawText()
                    ? values[0].TrimEnd()
                    : found;
            }),
            "has" => Reading((value, key) => Jsonb.Has(value, key)),
            "any" => Reading((value, keys) => ReadList(keys).OfType<string>().Any(key => Jsonb.Has(value, key))),
            "all" => Reading((value, keys) => ReadList(keys).OfType<string>().All(key => Jsonb.Has(value, key))),
            "contains" => Reading((value, other) => Read(other, part => Jsonb.Contains(value, part))),
            "concat" => Reading((value, other) =>
                Read(other, right => Read(Jsonb.Concatenate(value, right), both => Jsonb.Format(both)))),
            "typeof" => Reading((value, _) => TypeOf(value)),
            "scalar" => Reading((value, wanted) => Demand(value, wanted).GetRawText()),
            "length" => Reading((value, _) => Demand(value, "array").GetArrayLength()),
            "elements" => Reading((value, _) =>
                WriteList(Demand(value, "array").EnumerateArray().Select(item => Show(item)))),
            "keys" => Reading((value, _) => WriteList(ListFields(value, isJsonb).Select(field => field.Name))),
            "values" => Reading((value, _) => WriteList(ListFields(value, isJsonb).Select(field => Show(field.Value)))),
            _ => null,
        };
    }

    /// <summary>Whether DuckDB reads this key as a path, and nobody is likely to mean a key.</summary>
    public static bool IsEnginePath(string? key) => key is ['$', '.' or '[', ..];

    private static Func<string[], object?> Reading(Func<JsonElement, string, object?> compute) =>
        values => Read(values[0], value => compute(value, values[^1]));

    private static object? Read(string text, Func<JsonElement, object?> compute, bool isStrict = false)
    {
        try
        {
            using JsonDocument document = Parse(text, isStrict);
            return compute(document.RootElement);
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            // The parser reports half a surrogate pair only when the string is read.
            throw TableException.Invalid(SqlCondition.InvalidText, $"A text is not valid JSON. {failure.Message}");
        }
    }

    /// <summary>Stored JSON can have what DuckDB accepts: trailing commas, and NaN, which becomes a string.</summary>
    private static JsonDocument Parse(string text, bool isStrict)
    {
        JsonDocumentOptions options = new() { MaxDepth = MaxDepth, AllowTrailingCommas = !isStrict };
        try
        {
            return JsonDocument.Parse(text, options);
        }
        catch (JsonException) when (!isStrict)
        {
            return JsonDocument.Parse(
                StringOrSpecial().Replace(text, token => token.ValueSpan[0] == '"' ? token.Value : $"\"{token}\""),
                options);
        }
    }

    private static string?[] ReadList(string json) => JsonSerializer.Deserialize<string?[]>(json)!;

    private static string WriteList(IEnumerable<string?> items) =>
        $"[{string.Join(',', items.Select(item => item is null ? "null" : Jsonb.Quote(item)))}]";

    /// <summary>As in DuckDB's json_each, an array of the type json has its indexes as keys.</summary>
    private static IEnumerable<(string Name, JsonElement Value)> ListFields(JsonElement value, bool isJsonb)
    {
        if (!isJsonb && value.ValueKind == JsonValueKind.Array)
        {
            return value.EnumerateArray().Select((item, index) => ($"{index}", item));
        }

        Demand(value, "object");
        JsonProperty[] fields = isJsonb ? Jsonb.ListFields(value) : [.. value.EnumerateObject()];
        return fields.Select(field => (field.Name, field.Value));
    }

    private static string TypeOf(JsonElement value) => value.ValueKind is JsonValueKind.True or JsonValueKind.False
        ? "boolean"
        : value.ValueKind.ToString().ToLowerInvariant();

    private static JsonElement Demand(JsonElement value, string type)
    {
        if (TypeOf(value) != type)
        {
            throw TableException.Invalid(
                SqlCondition.InvalidParameterValue,
                $"The operation needs a JSON {type}, but found a JSON {TypeOf(value)}. Check it with jsonb_typeof.");
        }

        return value;
    }

    /// <summary>Returns a text that is both PostgreSQL's text of the value, and the same for equal values.</summary>
    private static string ToGroup(JsonElement value)
    {
        string text = Jsonb.Format(value);
        if (text != Jsonb.Format(value, trimsZeros: true))
        {
            throw TableException.NotSupported(
                "Cairn cannot remove duplicates here, because a jsonb value has a number with trailing zeros, "
                + "such as 1.50. Use SELECT DISTINCT, or cast the value to text.");
        }

        return text;
    }

    private static JsonElement? FindField(JsonElement value, string key)
    {
        if (value.ValueKind == JsonValueKind.Object && value.TryGetProperty(key, out JsonElement field))
        {
            return field;
        }

        // PostgreSQL's NULL would make a condition that was written for DuckDB select other rows.
        bool isPointer = key is ['/', ..] && key.Split('/').Skip(1)
            .Select(step => step.Replace("~1", "/").Replace("~0", "~"))
            .Aggregate((JsonElement?)value, TakeStep) is not null;
        if (isPointer || key == "$" || IsEnginePath(key))
        {
            throw TableException.NotSupported(
                "The operators -> and ->> take a key, not a path like '$.a' or '/a'. Use #>, #>> or json_extract.");
        }

        return null;
    }

    /// <summary>PostgreSQL stores a scalar of the type jsonb as an array of one element, and -> finds it.</summary>
    private static JsonElement? FindElement(JsonElement value, string index, bool findsScalar)
    {
        const NumberStyles Style = NumberStyles.AllowLeadingWhite | NumberStyles.AllowLeadingSign;
        if (value.ValueKind == JsonValueKind.Object || !int.TryParse(index, Style, InvariantCulture, out int place))
        {
            return null;
        }

        if (value.ValueKind != JsonValueKind.Array)
        {
            return findsScalar && place is 0 or -1 ? value : null;
        }

        place += place < 0 ? value.GetArrayLength() : 0;
        return place >= 0 && place < value.GetArrayLength() ? value[place] : null;
    }

    private static JsonElement? TakeStep(JsonElement? from, string? step) => (from, step) switch
    {
        ({ ValueKind: JsonValueKind.Object } value, { } key) when value.TryGetProperty(key, out var field) => field,
        ({ } value, { } index) => FindElement(value, index, findsScalar: false),
        _ => null,
    };

    [GeneratedRegex(@"""(?>[^""\\]+|\\.)*""?|-?(?:nan|inf(?:inity)?)", RegexOptions.IgnoreCase)]
    private static partial Regex StringOrSpecial();

    [GeneratedRegex(" (?=[0-9])")]
    private static partial Regex BeforeClock();

    [GeneratedRegex("T[0-9:.]+[-+][0-9]{2}(?!:)")]
    private static partial Regex WholeHours();
}
