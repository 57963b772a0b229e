using System.Globalization;
using System.Numerics;
using Cairn.Tables.Avro;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Iceberg;

/// <summary>Reads and writes the partition tuples of one spec in a manifest. See Appendix A of Iceberg's table specification.</summary>
/// <remarks>Invariant: a decoded value is the same before and after its column is widened, so partitions can be compared.</remarks>
internal sealed class PartitionCodec
{
    private readonly long _specId;
    private readonly PartitionSpec? _spec;
    private readonly (PartitionField Field, string Type)[] _fields;

    public PartitionCodec(TableMetadata table, long specId)
    {
        (_specId, _spec) = (specId, table.Specs.GetValueOrDefault(specId));
        _fields = [.. (_spec?.Fields ?? []).Select(field => (field, TypeOf(field, table)))];
    }

    /// <summary>Returns the fields of the tuple's Avro record, separated by commas.</summary>
    public string DescribeFields() => string.Join(',', _fields.Select(pair =>
    {
        string name = AvroName(pair.Field.Name), type = AvroTypeOf(pair.Type, pair.Field.Id);
        return $$"""{"name":"{{name}}","type":["null",{{type}}],"default":null,"field-id":{{pair.Field.Id}}}""";
    }));

    /// <summary>Returns null if the spec is unknown or the tuple lacks one of its fields.</summary>
    public Partition? Decode(AvroRecord? tuple)
    {
        if (_spec is null || _fields.Any(pair => tuple?.Fields.ContainsKey(pair.Field.Id) != true))
        {
            return null;
        }

        return new Partition(_specId, [.. _fields.Select(pair => Normalize(tuple!.Fields[pair.Field.Id], pair.Type))])
        {
            IsGlobal = _fields.All(pair => pair.Field.Transform == "void"),
        };
    }

    /// <summary>Returns the values of identity partitions by the ids of their columns, or null if there are none.</summary>
    public Dictionary<int, object>? DecodeIdentities(AvroRecord? tuple)
    {
        Dictionary<int, object>? values = null;
        foreach ((PartitionField field, _) in _fields)
        {
            if (field.Transform == "identity" && tuple?.Fields.GetValueOrDefault(field.Id) is { } value)
            {
                (values ??= [])[field.SourceId] = value;
            }
        }

        return values;
    }

    public void Encode(AvroWriter writer, IReadOnlyList<object?> values)
    {
        foreach (((_, string type), object? value) in _fields.Zip(values))
        {
            writer.Long(value is null ? 0 : 1);
            _ = (type, value) switch
            {
                (_, null) => writer,
                ("boolean", bool flag) => writer.Boolean(flag),
                ("int" or "long" or "date" or "time" or "timestamp" or "timestamptz", long number) => writer.Long(number),
                ("string", string text) => writer.String(text),
                ("binary", byte[] bytes) => writer.Bytes(bytes),
                ("float", byte[] { Length: sizeof(double) } bytes) =>
                    writer.Raw(BitConverter.GetBytes((float)BitConverter.ToDouble(bytes))),
                ("double", byte[] { Length: sizeof(double) } bytes) => writer.Raw(bytes),
                (_, byte[] bytes) when bytes.Length == FindSize(type) => writer.Raw(bytes),
                (_, BigInteger number) when FindSize(type) - number.GetByteCount() is >= 0 and int padding => writer
                    .Raw([.. Enumerable.Repeat(number.Sign < 0 ? byte.MaxValue : byte.MinValue, padding)])
                    .Raw(number.ToByteArray(isBigEndian: true)),
                _ => throw Unwritable(type),
            };
        }
    }

    private static TableException Unwritable(string type) =>
        TableException.Invalid($"Cairn cannot write a partition value of type {type}. Compact the table with another engine.");

    private static string TypeOf(PartitionField field, TableMetadata table) => field.Transform.Split('[')[0] switch
    {
        "day" => "date",
        "bucket" or "year" or "month" or "hour" => "int",
        "identity" or "truncate" or "void" when table.FindField(field.SourceId) is { } source => source.Type,
        _ => "unknown",
    };

    private static object? Normalize(object? value, string type) => (type, value) switch
    {
        ("float" or "double", byte[] { Length: sizeof(float) } bytes) => BitConverter.GetBytes((double)BitConverter.ToSingle(bytes)),
        ("uuid", string text) when Guid.TryParse(text, out Guid id) => id.ToByteArray(bigEndian: true),
        (_, byte[] bytes) when ColumnTypes.FindDecimal(type) is not null => new BigInteger(bytes, isBigEndian: true),
        _ => value,
    };

    private static string AvroName(string name) => string.Concat(name.Select((letter, index) =>
        letter == '_' || char.IsAsciiLetter(letter) || (index > 0 && char.IsAsciiDigit(letter)) ? $"{letter}" : $"_x{(int)letter:X}"));

    /// <summary>The size of a type that Avro stores as "fixed".</summary>
    private static int? FindSize(string type) => type switch
    {
        "uuid" => 16,
        _ when ColumnTypes.FindDecimal(type) is var (precision, _) => (BigInteger.Pow(10, precision) - 1).GetByteCount(),
        _ when type.Split('[', ']') is ["fixed", var digits, ""] && int.TryParse(digits, CultureInfo.InvariantCulture, out int size) =>
            size,
        _ => null,
    };

    private static string AvroTypeOf(string type, int id)
    {
        string Fixed(string attributes) =>
            $$"""{"type":"fixed","name":"f{{id}}","size":{{FindSize(type) ?? throw Unwritable(type)}}{{attributes}}}""";
        return type switch
        {
            "boolean" or "int" or "long" or "float" or "double" or "string" => $"\"{type}\"",
            "binary" => "\"bytes\"",
            "date" => """{"type":"int","logicalType":"date"}""",
            "time" => """{"type":"long","logicalType":"time-micros"}""",
            "timestamp" => """{"type":"long","logicalType":"timestamp-micros","adjust-to-utc":false}""",
            "timestamptz" => """{"type":"long","logicalType":"timestamp-micros","adjust-to-utc":true}""",
            "uuid" => Fixed(",\"logicalType\":\"uuid\""),
            _ when ColumnTypes.FindDecimal(type) is var (precision, scale) =>
                Fixed($""","logicalType":"decimal","precision":{precision},"scale":{scale}"""),
            _ => Fixed(""),
        };
    }
}
