using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cairn.Tables.Schemas;

/// <summary>Stores the rules of a table's columns in one property, by field ID.</summary>
/// <remarks>
/// Purpose: other engines cannot change Cairn's properties, but they drop unknown attributes from a schema.
/// Invariant: the rules of a dropped column stay, because a restore can bring the column back.
/// </remarks>
internal static class ColumnRulesCodec
{
    public const string Property = "cairn.column-rules";

    private static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    public static Dictionary<int, ColumnRules> Decode(string? json) =>
        JsonSerializer.Deserialize<Dictionary<int, ColumnRules>>(json ?? "{}", Options) ?? [];

    /// <summary>Returns null if no column has rules.</summary>
    public static string? Encode(IEnumerable<KeyValuePair<int, ColumnRules>> rules)
    {
        Dictionary<int, ColumnRules> stored = rules.Where(pair => pair.Value != ColumnRules.None).ToDictionary();
        return stored.Count == 0 ? null : JsonSerializer.Serialize(stored, Options);
    }

    public static IReadOnlyDictionary<int, IReadOnlyList<Column>> Attach(
        IReadOnlyDictionary<int, IReadOnlyList<Column>> schemas, IReadOnlyDictionary<string, string> properties)
    {
        if (!properties.TryGetValue(Property, out string? json))
        {
            return schemas;
        }

        Dictionary<int, ColumnRules> rules = Decode(json);
        return schemas.ToDictionary(schema => schema.Key, IReadOnlyList<Column> (schema) =>
            [.. schema.Value.Select(
                column => column with { Rules = rules.GetValueOrDefault(column.Id, ColumnRules.None) })]);
    }
}
