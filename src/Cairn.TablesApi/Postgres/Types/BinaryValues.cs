using Cairn.Sql.Text;
using Cairn.Tables;
using Cairn.Tables.Schemas;
using Cairn.TablesApi.Postgres.Wire;
using static System.Globalization.CultureInfo;

namespace Cairn.TablesApi.Postgres.Types;

/// <summary>Converts between PostgreSQL's text format and its binary format.</summary>
/// <remarks>Failure: an invalid value throws a <see cref="TableException"/>.</remarks>
internal static class BinaryValues
{
    private const int JsonbVersion = 1;

    // The runtime's own NaN has the sign bit, and PostgreSQL's does not.
    private const int SingleNaN = 0x7FC0_0000;
    private const long DoubleNaN = 0x7FF8_0000_0000_0000;

    /// <param name="type">The type of the value.</param>
    /// <param name="text">The value as <see cref="TextValues"/> writes it in UTC.</param>
    /// <param name="output">Receives the bytes.</param>
    public static FieldWriter Encode(PostgresType type, string text, FieldWriter output) => type.Name switch
    {
        _ when type.Element is { } element => EncodeArray(element, text, output),
        "int2vector" => EncodeArray(PostgresType.Of("SMALLINT"), $"{{{text.Replace(' ', ',')}}}", output),
        "bool" => output.Byte(text == "t" ? 1 : 0),
        "int2" => output.Int16(short.Parse(text, InvariantCulture)),
        "int4" => output.Int32(int.Parse(text, InvariantCulture)),
        "int8" => output.Int64(long.Parse(text, InvariantCulture)),
        "oid" => output.Int32((int)uint.Parse(text, InvariantCulture)),
        "float4" => output.Int32(text == "NaN" ? SingleNaN : BitConverter.SingleToInt32Bits(float.Parse(text, InvariantCulture))),
        "float8" => output.Int64(text == "NaN" ? DoubleNaN : BitConverter.DoubleToInt64Bits(double.Parse(text, InvariantCulture))),
        "numeric" => BinaryNumerics.Encode(text, output),
        "bytea" => output.Bytes(Convert.FromHexString(text.AsSpan(2))),
        "uuid" => output.Bytes(Guid.Parse(text).ToByteArray(bigEndian: true)),
        "date" => output.Int32(BinaryTimes.EncodeDate(text)),
        "time" => output.Int64(PostgresTimes.ParseTime(text).Microseconds),
        "timetz" => BinaryTimes.EncodeZonedTime(text, output),
        "timestamp" or "timestamptz" => output.Int64(BinaryTimes.EncodeTimestamp(text)),
        "interval" => BinaryTimes.EncodeInterval(Interval.Parse(text), output),
        "jsonb" => output.Byte(JsonbVersion).Utf8(text),
        _ => output.Utf8(text),
    };

    /// <summary>Returns the value in the text format.</summary>
    public static string Decode(PostgresType type, FieldReader input)
    {
        try
        {
            string? text = Read(type, input);
            return text is not null && input.Remaining == 0 ? text : throw Malformed(type);
        }
        catch (SqlStateException failure) when (failure.State == SqlState.ProtocolViolation)
        {
            // Only the value is too short. The message around it is intact, so the connection can stay open.
            throw Malformed(type);
        }
    }

    private static TableException Malformed(PostgresType type) =>
        TableException.Invalid(SqlCondition.InvalidBinary, $"The bytes are not a valid binary value of the type {type.SqlName}.");

    private static string? Read(PostgresType type, FieldReader input) => type.Name switch
    {
        _ when type.Element is { } element => ReadArray(element, input),
        "bool" => input.Byte() == 0 ? "f" : "t",
        "int2" => input.Int16().ToString(InvariantCulture),
        "int4" => input.Int32().ToString(InvariantCulture),
        "int8" => input.Int64().ToString(InvariantCulture),
        "oid" => ((uint)input.Int32()).ToString(InvariantCulture),
        "float4" => BitConverter.Int32BitsToSingle(input.Int32()).ToString(InvariantCulture),
        "float8" => BitConverter.Int64BitsToDouble(input.Int64()).ToString(InvariantCulture),
        "numeric" => BinaryNumerics.Decode(input),
        "bytea" => TextValues.FormatBytes(input.Bytes(input.Remaining).Span),
        "uuid" => new Guid(input.Bytes(type.SizeBytes).Span, bigEndian: true).ToString(),
        "date" => BinaryTimes.DecodeDate(input.Int32()),
        "time" => BinaryTimes.DecodeTime(input.Int64()),
        "timetz" => BinaryTimes.DecodeZonedTime(input.Int64(), input.Int32()),
        "timestamp" => BinaryTimes.DecodeTimestamp(input.Int64(), ""),
        "timestamptz" => BinaryTimes.DecodeTimestamp(input.Int64(), "+00"),
        "interval" => BinaryTimes.DecodeInterval(input),
        "jsonb" => input.Byte() == JsonbVersion ? input.RestAsText() : null,
        _ => input.RestAsText(),
    };

    private static FieldWriter EncodeArray(PostgresType element, string text, FieldWriter output)
    {
        List<string?> items = ArrayText.Parse(text);
        int dimensions = items.Count == 0 ? 0 : 1;
        output.Int32(dimensions).Int32(items.Contains(null) ? 1 : 0).Int32(element.Oid);
        if (dimensions == 1)
        {
            output.Int32(items.Count).Int32(1);
        }

        FieldWriter value = new();
        items.ForEach(item => output.Value(item is null ? null : Encode(element, item, value.Clear())));
        return output;
    }

    private static string? ReadArray(PostgresType element, FieldReader input)
    {
        (int dimensions, _, int oid) = (input.Int32(), input.Int32(), input.Int32());
        (int count, int firstIndex) = dimensions == 0 ? (0, 1) : (input.Int32(), input.Int32());
        if (dimensions < 0 || count < 0 || oid != element.Oid)
        {
            return null;
        }

        // Some drivers number the elements from 0, although they mean an ordinary array.
        if (dimensions > 1 || firstIndex is not (0 or 1))
        {
            throw ArrayText.UnsupportedShape();
        }

        return ArrayText.Format(Enumerable.Range(0, count).Select(_ => input.Value() is { } item ? Decode(element, item) : null));
    }
}
