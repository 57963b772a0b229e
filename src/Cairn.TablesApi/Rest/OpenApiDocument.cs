using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Contracts;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Rest;

/// <summary>Describes the routes for programs that make clients: version 3.1 of the OpenAPI specification.</summary>
internal static class OpenApiDocument
{
    private static readonly Lazy<byte[]> Text = new(() => JsonSerializer.SerializeToUtf8Bytes(Create(), RestJson.Options));

    private static readonly JsonSchemaExporterOptions Exporter = new()
    {
        TreatNullObliviousAsNonNullable = true,

        // These fields are read as JSON of any kind and checked later, so the exporter cannot know their types.
        TransformSchemaNode = static (context, schema) => context.PropertyInfo?.Name switch
        {
            _ when context.TypeInfo.Type != typeof(JsonElement) => schema,
            "id" => new JsonObject { ["type"] = "string" },
            "timestamp" => new JsonObject { ["type"] = "string", ["format"] = "date-time" },
            "payload" => new JsonObject { ["type"] = "object" },
            _ => schema,
        },
    };

    public static Task AnswerAsync(RestCall call) => call.AnswerAsync(Text.Value, RestJson.ContentType, StatusCodes.Status200OK);

    private static JsonObject Create()
    {
        JsonObject paths = [];
        HashSet<string> names = [];
        foreach (Route route in RouteTable.Rows)
        {
            string name = Enumerable.Range(1, RouteTable.Rows.Length).Select(n => $"{route.Operation}{(n == 1 ? "" : n)}").First(names.Add);
            (paths[route.Label] ??= new JsonObject())[route.Method.ToLowerInvariant()] = Describe(route, name);
        }

        return new JsonObject
        {
            ["openapi"] = "3.1.0",
            ["info"] = new JsonObject { ["title"] = "Cairn Tables API", ["version"] = NodeCalls.Version },
            ["servers"] = new JsonArray(new JsonObject { ["url"] = "/api/v1" }, new JsonObject { ["url"] = "/v1" }),
            ["paths"] = paths,
            ["security"] = JsonNode.Parse("""[{"key": []}, {"token": []}]"""),
            ["components"] = JsonNode.Parse("""
                {"securitySchemes": {
                    "key": {"type": "apiKey", "in": "header", "name": "X-API-Key"}, "token": {"type": "http", "scheme": "bearer"}}}
                """),
        };
    }

    private static JsonObject Describe(Route route, string name)
    {
        JsonObject content = ContentOf(route.Gives);
        foreach ((_, _, string[] types) in route.Operation == Operation.QueryData ? QueryRoutes.Formats : [])
        {
            content[types[0]] = new JsonObject();
        }

        JsonObject described = new()
        {
            ["operationId"] = name,
            ["summary"] = route.Summary,
            ["description"] = Rights.Of(route.Operation) is { } right ? $"Required permission: {right}." : "Requires no API key.",
            ["parameters"] = new JsonArray(
            [
                .. route.Path.Split('/').Where(step => step[0] == '{').Select(step => Parameter(step[1..^1], "path")),
                .. route.Parameters.Select(parameter => Parameter(parameter, "query")),
                .. (route.Operation == Operation.WriteData ? [RowCalls.ProducerHeader, RowCalls.SequenceHeader] : Array.Empty<string>())
                    .Select(header => Parameter(header, "header")),
            ]),
            ["responses"] = new JsonObject
            {
                ["200"] = new JsonObject { ["description"] = "Success.", ["content"] = content },
                ["default"] = new JsonObject { ["description"] = "Error.", ["content"] = ContentOf(typeof(Answers.Failure)) },
            },
        };
        if (route.Takes is not null)
        {
            described["requestBody"] = new JsonObject { ["content"] = ContentOf(route.Takes) };
        }

        if (Rights.Of(route.Operation) is null)
        {
            described["security"] = new JsonArray();
        }

        return described;
    }

    private static JsonObject Parameter(string name, string place) =>
        new() { ["name"] = name, ["in"] = place, ["required"] = place == "path", ["schema"] = new JsonObject { ["type"] = "string" } };

    private static JsonObject ContentOf(Type? type) => new()
    {
        [RestJson.ContentType] = new JsonObject
        {
            ["schema"] = type is null ? new JsonObject { ["type"] = "object" } : RestJson.Options.GetJsonSchemaAsNode(type, Exporter),
        },
    };
}
