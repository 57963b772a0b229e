using System.Buffers;
using System.Security.Cryptography;
using System.Text.Json;

namespace Cairn.Tables.Schemas;

/// <summary>Brings rows of the log into the shape of a table's columns. A value that does not fit goes to the column _rest.</summary>
public sealed class RowShape
{
    private readonly Dictionary<string, Column> _columns = [];

    public RowShape(IReadOnlyList<Column> columns)
    {
        foreach (Column column in columns)
        {
            _columns[column.Name] = column;
        }

        Signature = Convert.ToHexString(SHA256.HashData(JsonText.Encode(columns)), 0, 16);
    }

    /// <summary>Equal for equal columns.</summary>
    public string Signature { get; }

    internal bool Has(string name) => _columns.ContainsKey(name);

    /// <summary>Whether all such values can go to the worker unchanged.</summary>
    internal bool FitsAsItIs(IReadOnlyDictionary<string, ValueKinds> kinds) => kinds.All(pair =>
        _columns.TryGetValue(pair.Key, out Column? column) && ColumnTypes.FitsAsItIs(column.Type, pair.Value));

    /// <summary>The column of this name if the value does not fit it.</summary>
    internal Column? FindMisfit(string name, ValueKinds kind, ReadOnlySpan<byte> value) =>
        _columns.TryGetValue(name, out Column? column) && !ColumnTypes.FitsAsItIs(column.Type, kind)
        && ValueConversion.Convert(value, column.Type) is null
            ? column
            : null;

    /// <summary>Writes one line of the log in this shape, without its line break.</summary>
    /// <returns>Whether a value went to _rest.</returns>
    internal bool Write(ReadOnlySpan<byte> line, IBufferWriter<byte> output)
    {
        using Utf8JsonWriter row = new(output, JsonText.Writing);
        ArrayBufferWriter<byte>? rest = null;
        Utf8JsonReader reader = new(line);
        reader.Read();
        row.WriteStartObject();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            int memberStart = (int)reader.TokenStartIndex;
            string name = reader.GetString()!;
            reader.Read();
            int start = (int)reader.TokenStartIndex;
            reader.Skip();
            ReadOnlySpan<byte> value = line[start..(int)reader.BytesConsumed];
            if (_columns.TryGetValue(name, out Column? column)
                && (column.Id == FixedColumns.Timestamp.Id
                    ? value.ToArray()
                    : ValueConversion.Convert(value, column.Type)) is { } converted)
            {
                row.WritePropertyName(column.Name);
                row.WriteRawValue(converted, skipInputValidation: true);
            }
            else
            {
                rest ??= new();
                rest.Write(rest.WrittenCount == 0 ? "{"u8 : ","u8);
                rest.Write(line[memberStart..(int)reader.BytesConsumed]);
            }
        }

        if (rest is not null)
        {
            rest.Write("}"u8);
            row.WriteString(FixedColumns.Rest, rest.WrittenSpan);
        }

        row.WriteEndObject();
        return rest is not null;
    }
}
