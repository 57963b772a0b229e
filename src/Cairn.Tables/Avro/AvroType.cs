using System.Text.Json;

namespace Cairn.Tables.Avro;

/// <summary>A parsed Avro schema. Floating-point numbers count as fixed bytes, since no field that we use has them.</summary>
/// <param name="Name">The Avro type, or union.</param>
/// <param name="Parts">Fields with their ids, branches, or the type of the items.</param>
/// <param name="Size">For fixed.</param>
internal sealed record AvroType(string Name, IReadOnlyList<(int Id, AvroType Type)> Parts, int Size = 0)
{
    public static AvroType Parse(ReadOnlyMemory<byte> json)
    {
        try
        {
            using JsonDocument schema = JsonDocument.Parse(json);
            return Parse(schema.RootElement, []);
        }
        catch (Exception failure) when (JsonText.IsMalformed(failure))
        {
            throw new InvalidDataException("The schema of the Avro file cannot be read.", failure);
        }
    }

    private static AvroType Parse(JsonElement schema, Dictionary<string, AvroType> named)
    {
        if (schema.ValueKind == JsonValueKind.Array)
        {
            return new("union", [.. schema.EnumerateArray().Select(branch => (0, Parse(branch, named)))]);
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
            "record" => new("record", [.. schema.GetProperty("fields").EnumerateArray().Select(field =>
                (field.TryGetProperty("field-id", out JsonElement id) ? id.GetInt32() : -1, Parse(field.GetProperty("type"), named)))]),
            "array" => new("array", [(0, Parse(schema.GetProperty("items"), named))]),
            "map" => new("map", [(0, Parse(schema.GetProperty("values"), named))]),
            "fixed" => new("fixed", [], schema.GetProperty("size").GetInt32()),
            "enum" => new("enum", []),
            _ => Parse(kind, named),
        };
        if (schema.TryGetProperty("name", out JsonElement own))
        {
            named[own.ToString()] = type;
        }

        return type;
    }
}
