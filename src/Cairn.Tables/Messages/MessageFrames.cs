using System.Text;
using System.Text.Json;

namespace Cairn.Tables.Messages;

/// <summary>Finds the JSON objects in a message, which can have a prefix, and can be an array or have several lines.</summary>
internal static class MessageFrames
{
    // Confluent's serializers write a zero byte and the ID of the schema.
    private const int PrefixBytes = 5;

    /// <summary>Removes Confluent's prefix, a byte order mark and the surrounding white space.</summary>
    public static ReadOnlyMemory<byte> Strip(ReadOnlyMemory<byte> message)
    {
        message = HasPrefix(message.Span) ? message[PrefixBytes..] : message;
        return message[(message.Span.StartsWith(Encoding.UTF8.Preamble) ? Encoding.UTF8.Preamble.Length : 0)..].Trim(" \t\r\n"u8);
    }

    /// <summary>Adds the texts that should be objects to an empty list. A single line is not parsed.</summary>
    /// <exception cref="TableException">Invalid.</exception>
    public static void Split(byte[] message, List<ReadOnlyMemory<byte>> objects)
    {
        ReadOnlyMemory<byte> json = Strip(message);
        if (json.Span is [(byte)'{', .., (byte)'}'] && !json.Span.Contains((byte)'\n'))
        {
            objects.Add(json);
            return;
        }

        try
        {
            ReadAll(json, objects);
        }
        catch (JsonException failure)
        {
            throw IsBinary(message) ? NotJson() : TableException.Invalid($"The payload is not valid JSON: {failure.Message}");
        }
    }

    public static bool HasPrefix(ReadOnlySpan<byte> message) => message is [0, ..] && message.Length >= PrefixBytes;

    public static TableException NotJson() => TableException.Invalid(
        "The message is binary and not JSON. A source cannot read Avro or Protobuf, so have the producer write JSON.");

    /// <summary>Avro and Protobuf write lengths and small numbers as control characters.</summary>
    private static bool IsBinary(ReadOnlySpan<byte> message) =>
        message.ContainsAnyInRange((byte)0, (byte)8) || message.ContainsAnyInRange((byte)0x0E, (byte)0x1F);

    private static void ReadAll(ReadOnlyMemory<byte> json, List<ReadOnlyMemory<byte>> objects)
    {
        // Without the option, the reader explains that an empty message is no JSON.
        Utf8JsonReader reader = new(json.Span, new JsonReaderOptions { AllowMultipleValues = !json.IsEmpty });
        while (reader.Read())
        {
            if (reader is { TokenType: JsonTokenType.StartArray or JsonTokenType.EndArray, CurrentDepth: 0 })
            {
                continue;
            }

            if (reader.TokenType != JsonTokenType.StartObject)
            {
                throw new JsonException("A message must be an object, an array of objects, or several lines with an object each.");
            }

            if (objects.Count == TableLimits.BatchRows)
            {
                throw TableException.Invalid($"A message can have at most {TableLimits.BatchRows} rows. Have the producer split it.");
            }

            int start = (int)reader.TokenStartIndex;
            reader.Skip();
            objects.Add(json[start..(int)reader.BytesConsumed]);
        }
    }
}
