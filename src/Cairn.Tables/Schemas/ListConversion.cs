using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Cairn.Tables.Schemas;

/// <summary>Extends <see cref="ValueConversion"/> to lists, which the log stores as JSON text.</summary>
internal static class ListConversion
{
    /// <returns>JSON text; null if the value does not fit without loss.</returns>
    public static byte[]? Convert(ReadOnlySpan<byte> json, string type)
    {
        if (ColumnTypes.FindElement(type) is not { } elementType)
        {
            return ValueConversion.Convert(json, type);
        }

        try
        {
            return JsonElement.Parse(json) is { ValueKind: JsonValueKind.String } text
                && JsonElement.Parse(text.GetString()!) is { ValueKind: JsonValueKind.Array } list
                    ? ConvertElements(list, elementType)
                    : null;
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            // The text is not JSON, or an element is not Unicode.
            return null;
        }
    }

    private static byte[]? ConvertElements(JsonElement list, string type)
    {
        List<string> elements = [];
        foreach (JsonElement element in list.EnumerateArray())
        {
            // Decoding throws for half of a surrogate pair, which the worker could not read.
            _ = element.ValueKind == JsonValueKind.String ? element.GetString() : null;
            if (element.ValueKind is JsonValueKind.Array or JsonValueKind.Object
                || ValueConversion.Convert(JsonMarshal.GetRawUtf8Value(element), type) is not { } converted)
            {
                return null;
            }

            elements.Add(Encoding.UTF8.GetString(converted));
        }

        return Encoding.UTF8.GetBytes($"[{string.Join(',', elements)}]");
    }
}
