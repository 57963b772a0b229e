using System.Buffers;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;

namespace Cairn.Tables.Schemas;

/// <summary>Brings rows of the log into the shape of a table's columns. A value that does not fit goes to the column _rest.</summary>
public sealed class RowShape
{
    /// <summary>A line with this member holds only a key, and deletes the row with that key. No column can have the name.</summary>
    public const string DeletedField = "cairn.deleted";

    private readonly Dictionary<string, Column> _columns = [];

    public RowShape(IReadOnlyList<Column> columns)
    {
        foreach (Column column in columns)
        {
            _columns[ColumnName.Fold(column.Name)] = column;
        }

        Lookup = new ColumnLookup(_columns.Keys);
        HasFixedColumns = FixedColumns.AreIn(columns);
        KeyNames = [.. KeyColumns.Of(columns).Select(column => column.Name)];
        Columns = columns;
        IdColumn = columns.Where(column => column.Rules.KeyPosition is not null).ToArray() switch
        {
            [] => Find(FixedColumns.Id.Name),
            [var key] => key,
            _ => null,
        };
        Required = [.. columns.Where(column => column.IsRequired && !FixedColumns.IsReserved(column.Name))];
        HasSerials = columns.Any(column => column.Rules.LastSerial is not null);
        IEnumerable<Column> stable = HasSerials
            ? columns.Select(column => column with { Rules = column.Rules with { LastSerial = null } })
            : columns;
        Signature = Convert.ToHexString(SHA256.HashData(JsonText.Encode(stable)), 0, 16);
    }

    /// <summary>Equal for equal columns with equal rules, whatever their counters are.</summary>
    public string Signature { get; }

    internal ColumnLookup Lookup { get; }

    internal bool HasFixedColumns { get; }

    internal IReadOnlyList<string> KeyNames { get; }

    internal IReadOnlyList<Column> Columns { get; }

    internal bool HasSerials { get; }

    /// <summary>The only column of the primary key, or the column id in a table without a declared key.</summary>
    internal Column? IdColumn { get; }

    internal string? IdType => IdColumn?.Type;

    /// <summary>The NOT NULL columns, for which every payload needs a value.</summary>
    internal Column[] Required { get; }

    /// <summary>The log stores every id as text. An id of another type must be spelled exactly as SQL prints it.</summary>
    internal bool FitsId(string id) => IdType switch
    {
        "int" or "long" => long.TryParse(id, CultureInfo.InvariantCulture, out long number)
            && id == number.ToString(CultureInfo.InvariantCulture) && (IdType == "long" || number is >= int.MinValue and <= int.MaxValue),
        "uuid" => Guid.TryParse(id, out Guid uuid) && id == uuid.ToString(),
        _ => true,
    };

    internal Column? Find(string foldedName) => _columns.GetValueOrDefault(foldedName);

    /// <summary>Whether all such values can go to the worker unchanged.</summary>
    internal bool FitsAsItIs(IReadOnlyDictionary<string, ValueKinds> kinds) => kinds.All(pair =>
        _columns.TryGetValue(pair.Key, out Column? column) && column.Name == pair.Key
            && ColumnTypes.FitsAsItIs(column.Type, pair.Value));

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
                && (column.Id == FixedColumns.Id.Id || column.Id == FixedColumns.Timestamp.Id
                    ? value.ToArray()
                    : ListConversion.Convert(value, column.Type)) is { } converted)
            {
                row.WritePropertyName(column.Name);
                row.WriteRawValue(converted, skipInputValidation: true);
            }
            else if (name == DeletedField)
            {
                row.WriteNumber(DeletedField, 1);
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
