using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using Cairn.Http.OpenApi;
using Cairn.Tables.Streaming;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Contracts;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Rest;

/// <summary>Describes the REST routes of tables as an OpenAPI document.</summary>
internal static class TablesOpenApi
{
    private static readonly Lazy<byte[]> Text = new(() => JsonSerializer.SerializeToUtf8Bytes(Create(), RestJson.Options));

    private static readonly JsonSchemaExporterOptions Exporter = new()
    {
        TreatNullObliviousAsNonNullable = true,

        // These fields are read as JSON of any kind and checked later, so the exporter cannot know their types.
        TransformSchemaNode = static (context, schema) => context.PropertyInfo?.Name switch
        {
            // The exporter lists the values of an enum without a type, which would make the field optional.
            _ when context.TypeInfo.Type == typeof(SourceState) =>
                new JsonObject { ["type"] = "string", ["enum"] = schema["enum"]!.DeepClone() },
            _ when context.TypeInfo.Type != typeof(JsonElement) => schema,
            "id" => new JsonObject { ["type"] = "string" },
            "timestamp" => new JsonObject { ["type"] = "string", ["format"] = "date-time" },
            "payload" => new JsonObject { ["type"] = "object" },
            _ => schema,
        },
    };

    public static Task AnswerAsync(RestCall call) => call.AnswerAsync(Text.Value, RestJson.ContentType, StatusCodes.Status200OK);

    public static JsonObject Create()
    {
        JsonObject document = OpenApiDocument.Create("Cairn Tables API", NodeCalls.Version, "/api/v1", "/v1");
        HashSet<string> names = [];
        foreach (Route route in RouteTable.Rows)
        {
            // Several routes can share an operation, but operation ids must be unique, so later ones get a number.
            string name = Enumerable.Range(1, RouteTable.Rows.Length).Select(n => $"{route.Operation}{(n == 1 ? "" : n)}").First(names.Add);
            OpenApiDocument.AddOperation(document, route.Method, route.Label, Describe(route, name));
        }

        document["security"] = JsonNode.Parse("""[{"key": []}, {"token": []}]""");
        document["components"] = JsonNode.Parse("""
            {"securitySchemes": {
                "key": {"type": "apiKey", "in": "header", "name": "X-API-Key"}, "token": {"type": "http", "scheme": "bearer"}}}
            """);
        return document;
    }

    private static JsonObject Describe(Route route, string name)
    {
        JsonNode success = ResponseSchema(route.Gives);
        if (route.Gives == typeof(Answers.Page))
        {
            // A query with dry_run returns an estimate instead of a page.
            success = new JsonObject { ["oneOf"] = new JsonArray(success, ResponseSchema(typeof(Answers.Estimate))) };
        }

        JsonObject content = Content(success);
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
                .. route.Path.Split('/').Where(step => step[0] == '{').Select(step => OpenApiDocument.Parameter(step[1..^1], "path")),
                .. route.Parameters.Select(parameter => OpenApiDocument.Parameter(parameter, "query")),
                .. (route.Operation == Operation.WriteData ? [RowCalls.ProducerHeader, RowCalls.SequenceHeader] : Array.Empty<string>())
                    .Select(header => OpenApiDocument.Parameter(header, "header")),
            ]),
            ["responses"] = new JsonObject
            {
                ["200"] = new JsonObject { ["description"] = "Success.", ["content"] = content },
                ["default"] = new JsonObject { ["description"] = "Error.", ["content"] = Content(ResponseSchema(typeof(Answers.Failure))) },
            },
        };
        if (route.Takes is not null)
        {
            JsonNode request = RestJson.Options.GetJsonSchemaAsNode(route.Takes, Exporter);
            described["requestBody"] = new JsonObject { ["content"] = Content(request) };
        }

        if (route.Operation == Operation.PutSource)
        {
            described["description"] = $"{described["description"]} {Rights.BrokerRule} "
                + "In cairn tables, send the node's store credentials as ACCESS_KEY:SECRET_KEY.";
        }

        if (Rights.Of(route.Operation) is null)
        {
            described["security"] = new JsonArray();
        }

        return described;
    }

    private static JsonNode ResponseSchema(Type? type) => type is null
        ? new JsonObject { ["type"] = "object" }
        : OpenApiDocument.ResponseSchema(RestJson.Options.GetJsonSchemaAsNode(type, Exporter), RestJson.Options);

    private static JsonObject Content(JsonNode schema) => OpenApiDocument.Content(schema, RestJson.ContentType);
}
