using System.Text;
using System.Text.Json;

namespace Cairn.Tables.Messages;

/// <summary>Recognizes the placeholder that Debezium sends for a long value which an update in PostgreSQL has not changed.</summary>
internal static class UnavailableValues
{
    // The default of the connector's option unavailable.value.placeholder.
    private const string Placeholder = "__debezium_unavailable_value";

    // The UUID of version 3 that Java derives from it.
    private const string Uuid = "b68a35a7-17ad-35b3-af2a-ae46edb4545a";

    private static readonly byte[] Bytes = Encoding.ASCII.GetBytes(Placeholder);

    // It takes the form of the column: text, bytes in three encodings, a map, or a list of one of those or of numbers.
    private static readonly string[] Texts =
        [Placeholder, Convert.ToBase64String(Bytes), Convert.ToHexStringLower(Bytes), Uuid, $"{{\"{Placeholder}\":\"{Placeholder}\"}}"];

    /// <param name="row">A row whose logical types have not been decoded.</param>
    /// <exception cref="TableException">Invalid: storing the row would overwrite a value with the placeholder.</exception>
    public static void Refuse(JsonElement? row)
    {
        foreach (JsonProperty field in row is { ValueKind: JsonValueKind.Object } fields ? fields.EnumerateObject().ToArray() : [])
        {
            if (IsOne(field.Value))
            {
                throw TableException.Invalid($"The event lacks the unchanged value of {field.Name}. In PostgreSQL, set the table's "
                    + "REPLICA IDENTITY to FULL, and update the row again.");
            }
        }
    }

    private static bool IsOne(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => Texts.Any(value.ValueEquals),
        JsonValueKind.Object => value.TryGetProperty(Placeholder, out _),
        JsonValueKind.Array when value.GetArrayLength() == 1 => IsOne(value[0]),
        JsonValueKind.Array => value.GetArrayLength() == Bytes.Length && value.EnumerateArray().Zip(Bytes).All(item =>
            item.First.ValueKind == JsonValueKind.Number && item.First.TryGetDecimal(out decimal code) && code == item.Second),
        _ => false,
    };
}
