using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Cairn.Http.OpenApi;

/// <summary>Builds the parts of an OpenAPI 3.1 document. Each API describes its own routes with them.</summary>
/// <remarks>
/// Purpose: clients, including the console, generate their types from these documents, so the schemas must match what is sent.
/// </remarks>
public static class OpenApiDocument
{
    /// <summary>Creates a document without operations.</summary>
    public static JsonObject Create(string title, string version, params string[] servers) => new()
    {
        ["openapi"] = "3.1.0",
        ["info"] = new JsonObject { ["title"] = title, ["version"] = version },
        ["servers"] = new JsonArray([.. servers.Select(url => new JsonObject { ["url"] = url })]),
        ["paths"] = new JsonObject(),
    };

    public static void AddOperation(JsonObject document, string method, string path, JsonObject operation)
    {
        JsonNode paths = document["paths"]!;
        JsonNode methods = paths[path] ??= new JsonObject();
        methods[method.ToLowerInvariant()] = operation;
    }

    /// <summary>Describes a string parameter in the "path", the "query" or a "header".</summary>
    public static JsonObject Parameter(string name, string place) =>
        new() { ["name"] = name, ["in"] = place, ["required"] = place == "path", ["schema"] = new JsonObject { ["type"] = "string" } };

    /// <summary>Describes a body in each of its media types. A body without a schema may contain anything.</summary>
    public static JsonObject Content(JsonNode? schema, params string[] mediaTypes)
    {
        JsonObject content = [];
        foreach (string mediaType in mediaTypes)
        {
            content[mediaType] = schema is null ? new JsonObject() : new JsonObject { ["schema"] = Inline(schema, schema) };
        }

        return content;
    }

    /// <summary>Converts an exported schema, which describes what the serializer reads, into one that describes what it writes.</summary>
    /// <remarks>
    /// The serializer accepts missing fields and quoted numbers, but it writes every field and never quotes a number. If the options
    /// omit null values, a nullable field is optional and never null.
    /// </remarks>
    public static JsonNode ResponseSchema(JsonNode exported, JsonSerializerOptions options)
    {
        JsonNode schema = Inline(exported, exported);
        Narrow(schema, options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingNull);
        return schema;
    }

    private static void Narrow(JsonNode? node, bool omitsNull)
    {
        if (node is not JsonObject schema)
        {
            return;
        }

        schema.Remove("default");
        if ((HasType(schema, "integer") || HasType(schema, "number")) && RemoveType(schema, "string"))
        {
            schema.Remove("pattern");
        }

        Narrow(schema["items"], omitsNull);
        Narrow(schema["additionalProperties"], omitsNull);
        if (schema["properties"] is not JsonObject properties)
        {
            return;
        }

        JsonArray required = [];
        foreach ((string name, JsonNode? property) in properties)
        {
            Narrow(property, omitsNull);

            // The schema of arbitrary JSON names no type, and so includes null.
            bool isOptional = omitsNull && (property is not JsonObject typed || !typed.ContainsKey("type") || RemoveType(typed, "null"));
            if (!isOptional)
            {
                required.Add((JsonNode?)name);
            }
        }

        schema["required"] = required;
    }

    private static bool HasType(JsonObject schema, string type) =>
        schema["type"] is JsonArray types && types.Any(entry => (string?)entry == type);

    /// <summary>Removes one of several types that a schema allows. Returns false if it is not among them.</summary>
    private static bool RemoveType(JsonObject schema, string type)
    {
        if (!HasType(schema, type))
        {
            return false;
        }

        JsonNode?[] others = [.. schema["type"]!.AsArray().Where(entry => (string?)entry != type).Select(entry => entry!.DeepClone())];
        schema["type"] = others.Length == 1 ? others[0] : new JsonArray(others);
        return true;
    }

    /// <summary>Copies a schema and replaces each reference with its target. The schema must not be recursive.</summary>
    /// <remarks>The exporter's references are relative to the schema, but in a document they would be resolved from its root.</remarks>
    private static JsonNode Inline(JsonNode node, JsonNode root)
    {
        if (node is not JsonObject schema)
        {
            return node.DeepClone();
        }

        if (schema["$ref"] is JsonNode reference)
        {
            JsonNode target = root;
            foreach (string step in reference.GetValue<string>().Split('/').Skip(1))
            {
                target = target[step]!;
            }

            return Inline(target, root);
        }

        JsonObject copy = [];
        foreach ((string name, JsonNode? value) in schema)
        {
            copy[name] = value is null ? null : Inline(value, root);
        }

        return copy;
    }
}
