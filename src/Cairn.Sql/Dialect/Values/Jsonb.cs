using System.Text;
using System.Text.Json;
using Cairn.Tables;
using static System.Globalization.CultureInfo;

namespace Cairn.Sql.Dialect.Values;

/// <summary>The text, the order and the containment of values of PostgreSQL's type jsonb.</summary>
/// <remarks>Invariant: the parser limits the depth of a document, which bounds all recursion here.</remarks>
internal static class Jsonb
{
    /// <summary>PostgreSQL stores shorter keys first, and keys of the same length by their bytes.</summary>
    private static readonly Comparer<byte[]> KeyOrder = Comparer<byte[]>.Create((left, right) =>
        left.Length == right.Length ? left.AsSpan().SequenceCompareTo(right) : left.Length - right.Length);

    /// <summary>Returns PostgreSQL's text. Without trailing zeros, equal values have the same text.</summary>
    public static string Format(JsonElement value, bool trimsZeros = false)
    {
        StringBuilder text = new();
        Write(text, value, trimsZeros);
        return text.ToString();
    }

    public static string Quote(string text)
    {
        StringBuilder quoted = new("\"", text.Length + 2);
        foreach (char letter in text)
        {
            int escape = "\"\\\b\f\n\r\t".IndexOf(letter);
            if (escape >= 0)
            {
                quoted.Append('\\').Append("\"\\bfnrt"[escape]);
            }
            else if (letter < ' ')
            {
                quoted.Append(InvariantCulture, $"\\u{(int)letter:x4}");
            }
            else
            {
                quoted.Append(letter);
            }
        }

        return quoted.Append('"').ToString();
    }

    /// <summary>Returns the fields of an object in PostgreSQL's order. The last of equal keys applies.</summary>
    public static JsonProperty[] ListFields(JsonElement value) =>
        [.. MapFields(value).OrderBy(pair => Encoding.UTF8.GetBytes(pair.Key), KeyOrder).Select(pair => pair.Value)];

    /// <summary>Returns a text that sorts like the value, and is the same for equal values.</summary>
    public static string ToSortKey(JsonElement value)
    {
        // At the top level, PostgreSQL sorts an empty array before everything else.
        StringBuilder key = new();
        if (value.ValueKind != JsonValueKind.Array || value.GetArrayLength() > 0)
        {
            WriteKey(key, value);
        }

        return key.ToString();
    }

    /// <summary>Computes the operator @>. Only at the top level does an array contain a bare scalar.</summary>
    public static bool Contains(JsonElement whole, JsonElement part) =>
        whole.ValueKind == JsonValueKind.Array && IsScalar(part) ? HasAll(whole, [part]) : Covers(whole, part);

    /// <summary>Computes the operator ?, which finds a key, an element or the value itself.</summary>
    public static bool Has(JsonElement value, string key)
    {
        bool IsKey(JsonElement item) => item.ValueKind == JsonValueKind.String && item.ValueEquals(key);
        return value.ValueKind switch
        {
            JsonValueKind.Object => value.TryGetProperty(key, out _),
            JsonValueKind.Array => value.EnumerateArray().Any(IsKey),
            _ => IsKey(value),
        };
    }

    /// <summary>Computes the operator ||. A key of the result can repeat, in which case the last one applies.</summary>
    public static string Concatenate(JsonElement left, JsonElement right)
    {
        bool merges = left.ValueKind == JsonValueKind.Object && right.ValueKind == JsonValueKind.Object;
        string Open(JsonElement side) => merges || side.ValueKind == JsonValueKind.Array
            ? Format(side)[1..^1]
            : Format(side);
        string items = string.Join(", ", new[] { Open(left), Open(right) }.Where(side => side.Length > 0));
        return merges ? $"{{{items}}}" : $"[{items}]";
    }

    public static string DemandText(string text)
    {
        if (text.Contains('\0'))
        {
            throw TableException.NotSupported(
                @"A text cannot hold the character \u0000. Use -> to read the value as JSON.");
        }

        return text;
    }

    public static bool IsScalar(JsonElement value) =>
        value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array);

    private static Dictionary<string, JsonProperty> MapFields(JsonElement value)
    {
        Dictionary<string, JsonProperty> fields = [];
        foreach (JsonProperty field in value.EnumerateObject())
        {
            fields[field.Name] = field;
        }

        return fields;
    }

    private static bool Covers(JsonElement whole, JsonElement part)
    {
        switch (whole.ValueKind, part.ValueKind)
        {
            case (JsonValueKind.Object, JsonValueKind.Object):
                Dictionary<string, JsonProperty> fields = MapFields(whole);
                return MapFields(part).All(wanted =>
                    fields.TryGetValue(wanted.Key, out JsonProperty found) && Covers(found.Value, wanted.Value.Value));
            case (JsonValueKind.Array, JsonValueKind.Array):
                return HasAll(whole, part.EnumerateArray());
            default:
                return whole.ValueKind == part.ValueKind && ToSortKey(whole) == ToSortKey(part);
        }
    }

    private static bool HasAll(JsonElement array, IEnumerable<JsonElement> parts)
    {
        HashSet<string> scalars = [.. array.EnumerateArray().Where(IsScalar).Select(ToSortKey)];
        return parts.All(part => IsScalar(part)
            ? scalars.Contains(ToSortKey(part))
            : array.EnumerateArray().Any(item => Covers(item, part)));
    }

    private static void Write(StringBuilder text, JsonElement value, bool trimsZeros)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                text.Append('{');
                foreach ((int index, JsonProperty field) in ListFields(value).Index())
                {
                    text.Append(index == 0 ? "" : ", ").Append(Quote(field.Name)).Append(": ");
                    Write(text, field.Value, trimsZeros);
                }

                text.Append('}');
                break;
            case JsonValueKind.Array:
                text.Append('[');
                foreach ((int index, JsonElement item) in value.EnumerateArray().Index())
                {
                    Write(text.Append(index == 0 ? "" : ", "), item, trimsZeros);
                }

                text.Append(']');
                break;
            case JsonValueKind.Number:
                Numeric number = Numeric.Parse(value.GetRawText());
                text.Append(trimsZeros ? number.Trim() : number);
                break;
            default:
                text.Append(value.ValueKind == JsonValueKind.String ? Quote(value.GetString()!) : value.GetRawText());
                break;
        }
    }

    /// <summary>Each part ends in a space, which sorts before all digits. A shorter container sorts first.</summary>
    private static void WriteKey(StringBuilder key, JsonElement value)
    {
        static string Encode(string text) => $"{Convert.ToHexString(Encoding.UTF8.GetBytes(text))} ";
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                JsonProperty[] fields = ListFields(value);
                key.Append(InvariantCulture, $"6{fields.Length:X8}");
                foreach (JsonProperty field in fields)
                {
                    WriteKey(key.Append(Encode(field.Name)), field.Value);
                }

                break;
            case JsonValueKind.Array:
                key.Append(InvariantCulture, $"5{value.GetArrayLength():X8}");
                foreach (JsonElement item in value.EnumerateArray())
                {
                    WriteKey(key, item);
                }

                break;
            default:
                key.Append(value.ValueKind switch
                {
                    JsonValueKind.True => "4",
                    JsonValueKind.False => "3",
                    JsonValueKind.Number => $"2{Numeric.Parse(value.GetRawText()).ToSortKey()} ",
                    JsonValueKind.String => $"1{Encode(value.GetString()!)}",
                    _ => "0",
                });
                break;
        }
    }
}
