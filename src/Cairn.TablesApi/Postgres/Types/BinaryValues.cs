using System.Text;
using Cairn.TablesApi.Postgres.Wire;
using static System.Globalization.CultureInfo;

namespace Cairn.TablesApi.Postgres.Types;

/// <summary>Converts between PostgreSQL's text format and its binary format.</summary>
/// <remarks>Failure: an invalid value throws an exception for which <see cref="IsInvalidValue"/> is true.</remarks>
internal static class BinaryValues
{
    private const int JsonbVersion = 1;

    // A numeric is a sequence of base-10000 digits.
    private const int GroupLength = 4;
    private const int NegativeSign = 0x4000;

    // This is far more than the engine's 38 digits, and keeps a few bytes from expanding to a long text.
    private const int MaxNumericLength = 200;

    public static bool IsInvalidValue(Exception failure) => failure is FormatException or OverflowException or ArgumentOutOfRangeException;

    public static FieldWriter Encode(PostgresType type, string text, FieldWriter output) => type.Name switch
    {
        _ when type.Element is { } element => EncodeArray(element, text, output),
        "bool" => output.Byte(text == "t" ? 1 : 0),
        "int2" => output.Int16(short.Parse(text, InvariantCulture)),
        "int4" => output.Int32(int.Parse(text, InvariantCulture)),
        "int8" => output.Int64(long.Parse(text, InvariantCulture)),
        "float4" => output.Int32(BitConverter.SingleToInt32Bits(float.Parse(text, InvariantCulture))),
        "float8" => output.Int64(BitConverter.DoubleToInt64Bits(double.Parse(text, InvariantCulture))),
        "numeric" => EncodeNumeric(text, output),
        "bytea" => output.Bytes(Convert.FromHexString(text.AsSpan(2))),
        "uuid" => output.Bytes(Guid.Parse(text).ToByteArray(bigEndian: true)),
        "date" => output.Int32(BinaryTimes.EncodeDate(text)),
        "time" => output.Int64(BinaryTimes.EncodeTime(text)),
        "timestamp" or "timestamptz" => output.Int64(BinaryTimes.EncodeTimestamp(text)),
        "interval" => BinaryTimes.EncodeInterval(text, output),
        _ => output.Utf8(text),
    };

    public static string Decode(PostgresType type, FieldReader input)
    {
        if (type is { SizeBytes: > 0, Category: not 'S' } && input.Remaining != type.SizeBytes)
        {
            throw new FormatException();
        }

        string text = type.Name switch
        {
            _ when type.Element is { } element => DecodeArray(element, input),
            "bool" => input.Byte() == 0 ? "f" : "t",
            "int2" => $"{input.Int16()}",
            "int4" => $"{input.Int32()}",
            "int8" => $"{input.Int64()}",
            "oid" => $"{(uint)input.Int32()}",
            "float4" => BitConverter.Int32BitsToSingle(input.Int32()).ToString(InvariantCulture),
            "float8" => BitConverter.Int64BitsToDouble(input.Int64()).ToString(InvariantCulture),
            "numeric" => DecodeNumeric(input),
            "bytea" => TextValues.FormatBytes(input.Bytes(input.Remaining).Span),
            "uuid" => new Guid(input.Bytes(input.Remaining).Span, bigEndian: true).ToString(),
            "date" => BinaryTimes.DecodeDate(input.Int32()),
            "time" => BinaryTimes.DecodeTime(input.Int64()),
            "timestamp" or "timestamptz" => BinaryTimes.DecodeTimestamp(input.Int64()),
            "interval" => $"{input.Int64()} microseconds {input.Int32()} days {input.Int32()} months",
            "jsonb" => input.Byte() == JsonbVersion ? input.RestAsText() : throw new FormatException(),
            _ => input.RestAsText(),
        };
        input.End();
        return text;
    }

    private static FieldWriter EncodeArray(PostgresType element, string text, FieldWriter output)
    {
        List<string?> items = [.. ArrayText.Parse(text)];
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

    private static string DecodeArray(PostgresType element, FieldReader input)
    {
        (int dimensions, _, int oid) = (input.Int32(), input.Int32(), input.Int32());
        if (dimensions is not (0 or 1) || oid != element.Oid)
        {
            throw new FormatException();
        }

        (int count, _) = dimensions == 0 ? (0, 0) : (input.Int32(), input.Int32());
        return ArrayText.Format(Enumerable.Range(0, count).Select(_ => input.Value() is { } item ? Decode(element, item) : null));
    }

    private static FieldWriter EncodeNumeric(string text, FieldWriter output)
    {
        static string Padding(string digits) => new('0', (GroupLength - (digits.Length % GroupLength)) % GroupLength);
        string[] parts = text.TrimStart('-').Split('.');
        (string whole, string fraction) = (Padding(parts[0]) + parts[0], parts.ElementAtOrDefault(1) ?? "");
        int[] groups = [.. (whole + fraction + Padding(fraction)).Chunk(GroupLength).Select(group => int.Parse(group, InvariantCulture))];
        ReadOnlySpan<int> significant = groups.AsSpan().Trim(0);
        int weight = significant.IsEmpty ? 0 : (whole.Length / GroupLength) - 1 - groups.AsSpan().IndexOfAnyExcept(0);
        output.Int16(checked((short)significant.Length)).Int16(checked((short)weight));
        output.Int16(text[0] == '-' ? NegativeSign : 0).Int16(fraction.Length);
        foreach (int group in significant)
        {
            output.Int16(group);
        }

        return output;
    }

    private static string DecodeNumeric(FieldReader input)
    {
        (int count, int weight, int sign, int scale) = (input.Int16(), input.Int16(), input.Int16(), input.Int16());
        short[] groups = [.. Enumerable.Range(0, count).Select(_ => input.Int16())];
        if (sign is not (0 or NegativeSign) || scale is < 0 or > MaxNumericLength || weight * GroupLength > MaxNumericLength
            || groups.Any(group => group is < 0 or > 9999))
        {
            throw new FormatException();
        }

        StringBuilder text = new(sign == 0 ? "" : "-");
        for (int power = Math.Max(weight, 0); power >= -1 - (scale / GroupLength); power--)
        {
            text.Append(InvariantCulture, $"{groups.ElementAtOrDefault(weight - power):D4}{(power == 0 ? "." : "")}");
        }

        return text.ToString(0, text.Length - GroupLength + (scale % GroupLength));
    }
}
