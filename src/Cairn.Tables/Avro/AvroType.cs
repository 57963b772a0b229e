using System.Text.Json;

namespace Cairn.Tables.Avro;

/// <summary>A parsed Avro schema. Floating-point numbers count as fixed bytes, since no field that we use has them.</summary>
/// <param name="Name">The Avro type, or union.</param>
/// <param name="Parts">Fields with their ids, branches, or the type of the items.</param>
/// <param name="Size">For fixed.</param>
internal sealed record AvroType(string Name, IReadOnlyList<(int Id, AvroType Type)> Parts, int Size = 0)
{
    /// <summary>The ids of a schema's fields, by the names on the way to each.</summary>
    public static Dictionary<string, int> IdsOf(string schema)
    {
        static IEnumerable<(string, int)> Find(JsonElement part, string path) => part.ValueKind switch
        {
            JsonValueKind.Array => part.EnumerateArray().SelectMany(item => Find(item, path)),
            JsonValueKind.Object when part.TryGetProperty("field-id", out JsonElement id) =>
                Find(part.GetProperty("type"), PathOf(part, path)).Append((PathOf(part, path), id.GetInt32())),
            JsonValueKind.Object => part.EnumerateObject().SelectMany(member => Find(member.Value, path)),
            _ => [],
        };
        return Find(JsonElement.Parse(schema), "").ToDictionary();
    }

    /// <param name="json">The writer's schema.</param>
    /// <param name="ids">For fields without an id, as ClickHouse writes them: what IdsOf makes of the usual schema.</param>
    public static AvroType Parse(ReadOnlyMemory<byte> json, Dictionary<string, int> ids)
    {
        try
        {
            using JsonDocument schema = JsonDocument.Parse(json);
            return Parse(schema.RootElement, "", ids, []);
        }
        catch (Exception failure) when (JsonText.IsMalformed(failure))
        {
            throw new InvalidDataException("The schema of the Avro file cannot be read.", failure);
        }
    }

    private static string PathOf(JsonElement field, string parent) => $"{parent}.{field.GetProperty("name")}";

    private static AvroType Parse(JsonElement schema, string path, Dictionary<string, int> ids, Dictionary<string, AvroType> named)
    {
        (int, AvroType) Field(JsonElement field, string own) => (
            field.TryGetProperty("field-id", out JsonElement id) ? id.GetInt32() : ids.GetValueOrDefault(own, -1),
            Parse(field.GetProperty("type"), own, ids, named));

        if (schema.ValueKind == JsonValueKind.Array)
        {
            return new("union", [.. schema.EnumerateArray().Select(branch => (0, Parse(branch, path, ids, named)))]);
        }

        if (schema.ValueKind == JsonValueKind.String)
        {
            string name = schema.GetString()!;
            return name switch
            {
                "null" or "boolean" or "int" or "long" or "bytes" or "string" => new(name, []),
                "float" => new("fixed", [], sizeof(float)),
                "double" => new("fixed", [], sizeof(double)),
                _ => named[name],
            };
        }

        JsonElement kind = schema.GetProperty("type");
        AvroType type = kind.ToString() switch
        {
            "record" =>
                new("record", [.. schema.GetProperty("fields").EnumerateArray().Select(field => Field(field, PathOf(field, path)))]),
            "array" => new("array", [(0, Parse(schema.GetProperty("items"), path, ids, named))]),
            "map" => new("map", [(0, Parse(schema.GetProperty("values"), path, ids, named))]),
            "fixed" => new("fixed", [], schema.GetProperty("size").GetInt32()),
            "enum" => new("enum", []),
            _ => Parse(kind, path, ids, named),
        };
        if (schema.TryGetProperty("name", out JsonElement own))
        {
            named[own.ToString()] = type;
        }

        return type;
    }
}
