using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Cairn.Tables.Messages;

/// <summary>Unwraps the objects with a schema and a payload that Kafka Connect writes. Most have the schema of the one before.</summary>
internal sealed class ConnectEnvelopes
{
    private readonly ArrayBufferWriter<byte> _decoded = new();
    private (JsonElement Json, ConnectSchema Parsed)? _last;

    public static bool IsEnvelope(JsonElement json) =>
        json.ValueKind == JsonValueKind.Object && json.GetPropertyCount() == 2 && json.TryGetProperty("payload", out _)
        && ConnectSchema.Get(json, "schema")?.ValueKind is JsonValueKind.Object or JsonValueKind.Null;

    /// <summary>Returns the decoded payload. Anything but an envelope is its own payload, as with schemas.enable=false.</summary>
    public (JsonElement Payload, ConnectSchema? Schema) Unwrap(JsonElement json)
    {
        if (!IsEnvelope(json))
        {
            return (json, null);
        }

        (JsonElement text, JsonElement payload) = (json.GetProperty("schema"), json.GetProperty("payload"));
        if (_last is not { } last || !JsonMarshal.GetRawUtf8Value(last.Json).SequenceEqual(JsonMarshal.GetRawUtf8Value(text)))
        {
            _last = last = (text, new ConnectSchema(text));
        }

        if (!last.Parsed.IsEncoded)
        {
            return (payload, last.Parsed);
        }

        _decoded.ResetWrittenCount();
        using (Utf8JsonWriter writer = new(_decoded, JsonText.Writing))
        {
            last.Parsed.Write(payload, writer);
        }

        return (JsonElement.Parse(_decoded.WrittenSpan), last.Parsed);
    }
}
