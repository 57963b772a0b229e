using System.Buffers;
using System.Text.Json;
using Cairn.Tables;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.TablesApi.Rest;
using Cairn.TablesApi.Rpc.Contract;
using Google.Protobuf.WellKnownTypes;

namespace Cairn.TablesApi.Rpc;

/// <summary>Turns records of gRPC into rows, and rows of a result into records.</summary>
internal static class RecordCodec
{
    /// <summary>The largest whole number that a double, the only number of a Struct, tells from its neighbours.</summary>
    private const long MaxExact = 1L << 53;

    public static RowInput Read(DataRecord? record) => Read(record?.Id, record?.Timestamp, record?.Payload);

    public static RowInput Read(string? id, Timestamp? timestamp, Struct? payload)
    {
        ArrayBufferWriter<byte> bytes = new();
        using (Utf8JsonWriter json = new(bytes, new JsonWriterOptions { Encoder = RestJson.Options.Encoder }))
        {
            Write(json, payload ?? throw TableException.Invalid("A record needs a payload."));
        }

        try
        {
            return new RowInput(id, timestamp?.ToDateTimeOffset(), bytes.WrittenMemory);
        }
        catch (InvalidOperationException)
        {
            throw TableException.Invalid(
                "The timestamp is outside the years 1 to 9999. Its seconds field must be the number of seconds since 1970.");
        }
    }

    /// <summary>The columns id and timestamp become the record's own fields where they fit; all others are its payload.</summary>
    public static DataRecord Render(ReadOnlySequence<byte> line)
    {
        using JsonDocument row = JsonDocument.Parse(line, new JsonDocumentOptions { MaxDepth = 1_000 });
        DataRecord record = new() { Payload = new Struct() };
        foreach (JsonProperty column in row.RootElement.EnumerateObject())
        {
            bool isText = column.Value.ValueKind == JsonValueKind.String;
            if (isText && column.NameEquals("id"))
            {
                record.Id = column.Value.GetString();
            }
            else if (column.NameEquals("id") && IsInteger(column.Value))
            {
                // Clients of earlier releases read an integer id from the payload.
                record.Id = column.Value.GetRawText();
                record.Payload.Fields[column.Name] = Render(column.Value);
            }
            else if (isText && column.NameEquals("timestamp") && TimeText.TryParse(column.Value.GetString()!, out DateTimeOffset time))
            {
                record.Timestamp = Timestamp.FromDateTimeOffset(time);
            }
            else
            {
                record.Payload.Fields[column.Name] = Render(column.Value);
            }
        }

        return record;
    }

    private static bool IsInteger(JsonElement value) => value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out _);

    private static Value Render(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => Value.ForString(value.GetString()),
        JsonValueKind.Number when value.GetDouble() is var number
            && (Math.Abs(number) < MaxExact || value.GetRawText().AsSpan().ContainsAny(".eE"))
            && ExactNumber.Parse(value.GetRawText()) is { IsDouble: true }
            => Value.ForNumber(number),
        JsonValueKind.Number => Value.ForString(value.GetRawText()),
        JsonValueKind.True or JsonValueKind.False => Value.ForBool(value.GetBoolean()),
        JsonValueKind.Array => Value.ForList([.. value.EnumerateArray().Select(Render)]),
        JsonValueKind.Object => Value.ForStruct(value.EnumerateObject().Aggregate(new Struct(), static (fields, field) =>
        {
            fields.Fields[field.Name] = Render(field.Value);
            return fields;
        })),
        _ => Value.ForNull(),
    };

    private static void Write(Utf8JsonWriter json, Struct fields)
    {
        json.WriteStartObject();
        foreach ((string name, Value value) in fields.Fields)
        {
            json.WritePropertyName(name);
            Write(json, value);
        }

        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, Value value)
    {
        switch (value.KindCase)
        {
            case Value.KindOneofCase.StringValue:
                json.WriteStringValue(value.StringValue);
                break;
            case Value.KindOneofCase.NumberValue:
                json.WriteNumberValue(double.IsFinite(value.NumberValue)
                    ? value.NumberValue
                    : throw TableException.Invalid("The payload contains NaN or infinity. Send null instead."));
                break;
            case Value.KindOneofCase.BoolValue:
                json.WriteBooleanValue(value.BoolValue);
                break;
            case Value.KindOneofCase.StructValue:
                Write(json, value.StructValue);
                break;
            case Value.KindOneofCase.ListValue:
                json.WriteStartArray();
                foreach (Value item in value.ListValue.Values)
                {
                    Write(json, item);
                }

                json.WriteEndArray();
                break;
            default:
                json.WriteNullValue();
                break;
        }
    }
}
