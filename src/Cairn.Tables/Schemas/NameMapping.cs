using System.Text.Json;

namespace Cairn.Tables.Schemas;

/// <summary>The names that each field has in data files without field ids. See "Name Mapping Serialization" in Iceberg's spec.</summary>
public sealed class NameMapping
{
    public const string Property = "schema.name-mapping.default";

    private readonly HashSet<(int Id, string Name)> _names = [];

    private NameMapping()
    {
    }

    /// <summary>Whether a field of a file without ids is a field of the table. Without a mapping, their names must be equal.</summary>
    public static bool Matches(NameMapping? mapping, int id, string name, string nameInFile) =>
        mapping?._names.Contains((id, nameInFile)) ?? name == nameInFile;

    /// <summary>Throws what JsonText.IsMalformed knows if the text has another shape.</summary>
    public static NameMapping Parse(string json)
    {
        NameMapping mapping = new();
        mapping.Add(JsonElement.Parse(json));
        return mapping;
    }

    private void Add(JsonElement fields)
    {
        foreach (JsonElement field in fields.EnumerateArray())
        {
            if (field.TryGetProperty("field-id", out JsonElement id) && id.ValueKind == JsonValueKind.Number)
            {
                _names.UnionWith(field.GetProperty("names").EnumerateArray().Select(name => (id.GetInt32(), name.ToString())));
            }

            if (field.TryGetProperty("fields", out JsonElement nested) && nested.ValueKind == JsonValueKind.Array)
            {
                Add(nested);
            }
        }
    }
}
