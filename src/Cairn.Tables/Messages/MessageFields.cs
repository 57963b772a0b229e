using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Messages;

/// <summary>The fields of a JSON object, which a mapping reads and changes.</summary>
/// <remarks>Failure: a name or a text that is not Unicode causes an InvalidOperationException.</remarks>
internal sealed class MessageFields
{
    private readonly List<(string Name, JsonElement Value)> _fields = [];

    public MessageFields()
    {
    }

    public MessageFields(JsonElement json) => AddAll(json);

    public IReadOnlyList<(string Name, JsonElement Value)> All => _fields;

    /// <summary>Returns the text of a string, a number or a boolean, and null for anything else.</summary>
    public static string? TextOf(JsonElement? value) => value?.ValueKind switch
    {
        JsonValueKind.String => value.Value.GetString(),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.Value.GetRawText(),
        _ => null,
    };

    public static JsonElement ValueOf<T>(T value) => JsonSerializer.SerializeToElement(value);

    public void AddAll(JsonElement json) => _fields.AddRange(json.EnumerateObject().Select(member => (member.Name, member.Value)));

    public void Add(string name, JsonElement value) => _fields.Add((name, value));

    /// <summary>Of several fields with one name, the first keeps the column.</summary>
    public void Prepend(string name, JsonElement value) => _fields.Insert(0, (name, value));

    /// <summary>Returns the spelling that the object has for a column. A field that a mapping names must be spelled exactly.</summary>
    public string Spell(string column) => _fields.Exists(field => field.Name == column)
        ? column
        : _fields.FindLast(field => ColumnName.Clean(field.Name) == ColumnName.Clean(column)).Name ?? column;

    /// <summary>Finds a field by its name, or by a path such as source.ts_ms.</summary>
    public JsonElement? Find(string name)
    {
        if (_fields.FindLastIndex(field => field.Name == name) is >= 0 and var index)
        {
            return _fields[index].Value;
        }

        return _fields
            .Where(field => field.Value.ValueKind == JsonValueKind.Object && name.StartsWith($"{field.Name}.", StringComparison.Ordinal))
            .Select(field => new MessageFields(field.Value).Find(name[(field.Name.Length + 1)..]))
            .FirstOrDefault(found => found is not null);
    }

    /// <summary>Removes a field, unless it is nested.</summary>
    public void Remove(string name) => _fields.RemoveAll(field => field.Name == name);

    public ReadOnlyMemory<byte> Encode()
    {
        ArrayBufferWriter<byte> json = new();
        using (Utf8JsonWriter writer = new(json, JsonText.Writing))
        {
            writer.WriteStartObject();
            foreach ((string name, JsonElement value) in _fields)
            {
                writer.WritePropertyName(name);
                writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(value), skipInputValidation: true);
            }

            writer.WriteEndObject();
        }

        return json.WrittenSpan.ToArray();
    }
}
