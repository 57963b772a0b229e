using System.Buffers.Text;
using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text.Json;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Messages;

/// <summary>The schema of a value, as Kafka Connect writes it in JSON. It decodes the logical types of Connect and Debezium.</summary>
/// <remarks>Invariant: a value that cannot be decoded exactly, such as an infinite date, stays as it is.</remarks>
internal sealed class ConnectSchema
{
    private const long NanosecondsPerSecond = 1_000_000_000;
    private const int MaxScale = 1000;
    private const int MaxDecimalLength = 4096;

    private readonly Meaning _meaning;
    private readonly long _unitNanoseconds;
    private readonly int? _scale;
    private readonly Dictionary<string, ConnectSchema> _fields = [];
    private readonly ConnectSchema? _items;

    public ConnectSchema(JsonElement schema)
    {
        string name = MessageFields.TextOf(Get(schema, "name")) ?? "";
        (_meaning, _unitNanoseconds) = ReadMeaning(name);
        _scale = ReadInteger(Get(Get(schema, "parameters"), "scale"));
        _items = Get(schema, "items") is { } items ? new(items) : null;
        JsonElement[] fields = Get(schema, "fields") is { ValueKind: JsonValueKind.Array } list ? [.. list.EnumerateArray()] : [];
        foreach (JsonElement field in fields)
        {
            _fields[MessageFields.TextOf(Get(field, "field")) ?? ""] = new(field);
        }

        IsEncoded = _meaning != Meaning.Plain || _items?.IsEncoded == true || _fields.Values.Any(field => field.IsEncoded);
        ColumnType = ChooseType(MessageFields.TextOf(Get(schema, "type")), name);
        ColumnTypes = _fields.ToDictionary(field => field.Key, field => field.Value.ColumnType);
    }

    private enum Meaning
    {
        Plain,
        Date,
        Time,
        Timestamp,
        Decimal,
        VariableDecimal,
    }

    /// <summary>The types for new columns by the names of a structure's fields.</summary>
    public IReadOnlyDictionary<string, string> ColumnTypes { get; }

    /// <summary>Whether Write can change a value.</summary>
    public bool IsEncoded { get; }

    private string ColumnType { get; }

    public static JsonElement? Get(JsonElement? json, string name) =>
        json is { ValueKind: JsonValueKind.Object } parent && parent.TryGetProperty(name, out JsonElement value) ? value : null;

    public ConnectSchema? FindField(string name) => _fields.GetValueOrDefault(name);

    /// <summary>Writes a value with its dates, times and decimals as text.</summary>
    public void Write(JsonElement value, Utf8JsonWriter writer)
    {
        if (Decode(value) is { } text)
        {
            writer.WriteStringValue(text);
        }
        else if (IsEncoded && value.ValueKind == JsonValueKind.Object)
        {
            writer.WriteStartObject();
            foreach (JsonProperty member in value.EnumerateObject())
            {
                writer.WritePropertyName(member.Name);
                Write(FindField(member.Name), member.Value, writer);
            }

            writer.WriteEndObject();
        }
        else if (IsEncoded && value.ValueKind == JsonValueKind.Array)
        {
            writer.WriteStartArray();
            foreach (JsonElement item in value.EnumerateArray())
            {
                Write(_items, item, writer);
            }

            writer.WriteEndArray();
        }
        else
        {
            Write(null, value, writer);
        }
    }

    private static void Write(ConnectSchema? schema, JsonElement value, Utf8JsonWriter writer)
    {
        if (schema is null)
        {
            writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(value), skipInputValidation: true);
        }
        else
        {
            schema.Write(value, writer);
        }
    }

    private static (Meaning, long UnitNanoseconds) ReadMeaning(string name) => name switch
    {
        "io.debezium.time.Date" or "org.apache.kafka.connect.data.Date" => (Meaning.Date, TimeSpan.MicrosecondsPerDay * 1000),
        "io.debezium.time.Time" or "org.apache.kafka.connect.data.Time" => (Meaning.Time, 1_000_000),
        "io.debezium.time.MicroTime" => (Meaning.Time, 1000),
        "io.debezium.time.NanoTime" => (Meaning.Time, 1),
        "io.debezium.time.Timestamp" or "org.apache.kafka.connect.data.Timestamp" => (Meaning.Timestamp, 1_000_000),
        "io.debezium.time.MicroTimestamp" => (Meaning.Timestamp, 1000),
        "io.debezium.time.NanoTimestamp" => (Meaning.Timestamp, 1),
        "org.apache.kafka.connect.data.Decimal" => (Meaning.Decimal, 0),
        "io.debezium.data.VariableScaleDecimal" => (Meaning.VariableDecimal, 0),
        _ => (Meaning.Plain, 0),
    };

    private static int? ReadInteger(JsonElement? value) =>
        int.TryParse(MessageFields.TextOf(value), CultureInfo.InvariantCulture, out int number) ? number : null;

    private static string WriteFraction(Int128 nanoseconds) =>
        nanoseconds == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $".{nanoseconds:D9}").TrimEnd('0');

    /// <summary>The bytes are the unscaled number in two's complement, with the most significant first.</summary>
    private static string? DecodeDecimal(JsonElement? value, int? scale)
    {
        if (value?.ValueKind != JsonValueKind.String || value.Value.GetString() is not { Length: > 0 and <= MaxDecimalLength } text
            || !Base64.IsValid(text) || scale is not (>= -MaxScale and <= MaxScale))
        {
            return null;
        }

        BigInteger number = new(Convert.FromBase64String(text), isUnsigned: false, isBigEndian: true);
        string digits = BigInteger.Abs(number).ToString(CultureInfo.InvariantCulture).TrimStart('0');
        return new ExactNumber(number.Sign < 0, digits, scale.Value).ToString();
    }

    /// <summary>Integers and decimals get the widest type, so that they still fit after the database has widened its column.</summary>
    private string ChooseType(string? type, string name) => (_meaning, type, name) switch
    {
        (Meaning.Date, _, _) => "date",
        (Meaning.Timestamp, _, _) => "timestamp",
        (Meaning.Decimal, _, _) when _scale is >= 0 and <= Schemas.ColumnTypes.MaxPrecision => $"decimal(38, {_scale})",
        (Meaning.VariableDecimal, _, _) => $"decimal(38, {ColumnRules.NumericScale})",
        (Meaning.Plain, _, "io.debezium.time.ZonedTimestamp") => "timestamptz",
        (Meaning.Plain, _, "io.debezium.data.Uuid") => "uuid",
        (Meaning.Plain, "int8" or "int16" or "int32" or "int64", _) => "long",
        (Meaning.Plain, "float" or "double", _) => "double",
        (Meaning.Plain, "boolean", _) => "boolean",
        (Meaning.Plain, "bytes", _) => "binary",
        _ => "string",
    };

    private string? Decode(JsonElement value)
    {
        if (_meaning is Meaning.Decimal or Meaning.VariableDecimal)
        {
            return _meaning == Meaning.Decimal
                ? DecodeDecimal(value, _scale)
                : DecodeDecimal(Get(value, "value"), ReadInteger(Get(value, "scale")));
        }

        if (_meaning == Meaning.Plain || value.ValueKind != JsonValueKind.Number || !value.TryGetInt64(out long units))
        {
            return null;
        }

        Int128 nanoseconds = (Int128)units * _unitNanoseconds;
        if (_meaning == Meaning.Time)
        {
            // PostgreSQL has the time 24:00:00, and MySQL has any duration. A column of times takes no nanoseconds.
            (Int128 total, Int128 fraction) = Int128.DivRem(Int128.Abs(nanoseconds) / 1000 * 1000, NanosecondsPerSecond);
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{(nanoseconds < 0 ? "-" : "")}{total / 3600:D2}:{total / 60 % 60:D2}:{total % 60:D2}{WriteFraction(fraction)}");
        }

        Int128 rest = ((nanoseconds % NanosecondsPerSecond) + NanosecondsPerSecond) % NanosecondsPerSecond;
        return TimeText.FromMicroseconds(long.CreateSaturating((nanoseconds - rest) / 1000)) is not { } time ? null
            : _meaning == Meaning.Date ? time.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture)
            : time.ToString("s", CultureInfo.InvariantCulture) + WriteFraction(rest);
    }
}
