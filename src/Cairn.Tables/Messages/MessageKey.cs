using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Messages;

/// <summary>Kafka's key of a message, which is a JSON object, a single value, or of no use.</summary>
/// <param name="Fields">The fields of an object.</param>
/// <param name="Text">The text of anything else. It is null if the key is missing or binary.</param>
internal readonly record struct MessageKey(MessageFields? Fields, string? Text)
{
    // A key with a schema for each of 32 fields is much shorter.
    private const int MaxJsonBytes = 16 << 10;

    /// <summary>The names of its fields. They are sorted, because a producer can change their order.</summary>
    public string[] Names => [.. Fields?.All.Select(each => each.Name).Order(StringComparer.Ordinal).ToArray() ?? []];

    /// <exception cref="TableException">Invalid: it is too large to identify a row.</exception>
    public static MessageKey Read(byte[]? key, ConnectEnvelopes envelopes)
    {
        if (key is null)
        {
            return default;
        }

        ReadOnlySpan<byte> json = key.Length <= MaxJsonBytes ? MessageFrames.Strip(key).Span : throw TooLarge();
        try
        {
            // A number in eight bytes can look like a digit behind Confluent's prefix, so that needs an object or a string.
            if (json is [(byte)'{' or (byte)'"', ..] && Utf8.IsValid(json))
            {
                JsonElement value = envelopes.Unwrap(JsonElement.Parse(json)).Payload;
                return value.ValueKind != JsonValueKind.Object ? new(null, MessageFields.TextOf(value))
                    : value.GetPropertyCount() <= KeyColumns.MaxCount ? new(new(value), null)
                    : throw TooLarge();
            }
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            // It is a text that merely begins like JSON.
        }

        return new(null, IsText(key) ? Encoding.UTF8.GetString(key) : null);
    }

    /// <summary>Returns the key for the column kafka_key. A binary key is written in hexadecimal after \x, as PostgreSQL does.</summary>
    public static string? Show(byte[]? key) =>
        key is null ? null : IsText(key) ? Encoding.UTF8.GetString(key) : $"\\x{Convert.ToHexStringLower(key)}";

    /// <summary>Clients of PostgreSQL would cut a text at its first NUL.</summary>
    public static bool IsText(ReadOnlySpan<byte> bytes) => Utf8.IsValid(bytes) && !bytes.Contains((byte)0);

    private static TableException TooLarge() => TableException.Invalid(
        $"Kafka's key can have at most {MaxJsonBytes >> 10} KiB and {KeyColumns.MaxCount} fields. Have the producer shorten it.");
}
