using System.Text.Json;
using Cairn.Tables.Catalog;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Messages;

/// <summary>Finds the key of a message's row, for a mapping that identifies rows.</summary>
/// <remarks>Invariant: a row, its deletion and its tombstone get the same key, and no key is ever generated.</remarks>
internal sealed class RowKeys(TableOutline table, SourceMapping mapping)
{
    private static readonly JsonSerializerOptions IdOptions = new() { Encoder = JsonText.Writing.Encoder };

    private readonly bool _isKafkas = mapping.Key is [SourceMapping.KafkaKey];

    /// <summary>Returns the texts of the key's fields, or null if one of them has none.</summary>
    /// <param name="row">The row, or null for a tombstone.</param>
    /// <param name="key">Kafka's key, which supplies the fields that the row lacks.</param>
    public string[]? Find(MessageFields? row, MessageKey key)
    {
        IReadOnlyList<string> fields = ListFields(key);
        row = _isKafkas ? null : row;

        // A single value is the key if the mapping says so, or if it names no field that could be missing by mistake.
        bool takesText = fields.Count == 1 && (_isKafkas || (mapping.HasTombstones && (row is null || mapping.Key.Count == 0)));
        string?[] parts = [.. fields.SelectMany(field => field == SourceMapping.KafkaKey && !table.IsExact
            ? key.Fields is { All.Count: > 0 } whole ? key.Names.Select(name => MessageFields.TextOf(whole.Find(name))) : [key.Text]
            : [FindValue(row, key, field) is { } value ? MessageFields.TextOf(value) : takesText ? key.Text : null])];
        return parts.Contains(null) || (parts is [""] && !table.IsExact) ? null : [.. parts.OfType<string>()];
    }

    /// <exception cref="TableException">Invalid: a field has no value.</exception>
    public string[] Read(MessageFields? row, MessageKey key) => Find(row, key) ?? throw TableException.Invalid(
        $"The message has no text or number for its key ({string.Join(", ", ListFields(key))})"
        + (row is null || _isKafkas ? ". Kafka's key must be a text, or a JSON object with the fields of the key." : ", and a source "
            + "never invents one. Name the fields that identify a row with the option key."));

    /// <summary>Returns a row with this key. The fields are changed to agree with it.</summary>
    public RowInput Identify(MessageFields row, MessageKey key, string[] parts)
    {
        if (!table.IsExact)
        {
            if (ListFields(key) is [var only] && ColumnName.Fold(only) == FixedColumns.Id.Name)
            {
                row.Remove(key.Fields?.Find(only) is null ? Spell(row, only) : only);
            }

            return new(parts is [var single] ? single : JsonSerializer.Serialize(parts, IdOptions), null, default);
        }

        foreach ((string column, string part) in table.PrimaryKey.Zip(parts).Where(pair => _isKafkas || Find(row, pair.First) is null))
        {
            row.Remove(Spell(row, column));
            row.Add(column, MessageFields.ValueOf(part));
        }

        return default;
    }

    public RowInput Delete(string[] parts)
    {
        MessageFields fields = new();
        return Identify(fields, default, parts) with { Payload = table.IsExact ? fields.Encode() : default, IsDeletion = true };
    }

    /// <summary>Whether a deletion has only what PostgreSQL sends for the columns outside the replica identity, also for its key.</summary>
    public bool HasFillers(MessageFields before, MessageKey key) => !_isKafkas && key.Fields is { } primary
        && ListFields(key).Any(field => Find(primary, field) is null)
        && before.All.Where(field => primary.Find(field.Name) is null).All(field => IsFiller(field.Value));

    private static bool IsFiller(JsonElement value) => value.ToString() is var text
        && (text is "False" or "{}" or "[]" || text.All(digit => digit is '0' or '.' or ':' or '-')
            || text.StartsWith("1970-01-01", StringComparison.Ordinal));

    private JsonElement? FindValue(MessageFields? row, MessageKey key, string field) =>
        row?.Find(field) ?? key.Fields?.Find(field) ?? Find(row, field) ?? Find(key.Fields, field);

    private JsonElement? Find(MessageFields? fields, string name) => fields?.Find(Spell(fields, name));

    private string Spell(MessageFields fields, string name) => table.IsExact || mapping.Key.Count == 0 ? fields.Spell(name) : name;

    private IReadOnlyList<string> ListFields(MessageKey key) => table.IsExact ? table.PrimaryKey
        : mapping.Key.Count > 0 ? mapping.Key
        : mapping.HasTombstones && key.Names is [_, ..] names ? names
        : [FixedColumns.Id.Name];
}
