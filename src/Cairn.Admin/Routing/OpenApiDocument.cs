using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using Cairn.Admin.Calls;
using Cairn.Admin.Routing.Sessions;
using Cairn.Client.Admin;
using Cairn.Http.Errors;

namespace Cairn.Admin.Routing;

/// <summary>Describes the admin API for programs that make clients: version 3.1 of the OpenAPI specification.</summary>
internal static class OpenApiDocument
{
    private const string Json = "application/json";

    private static readonly JsonSchemaExporterOptions Strict = new() { TreatNullObliviousAsNonNullable = true };

    /// <summary>Made when somebody asks for the first time.</summary>
    private static readonly Lazy<byte[]> Text = new(() => Encoding.UTF8.GetBytes(Create().ToJsonString()));

    public static Task<S3Error?> HandleAsync(AdminCall call) => call.AnswerAsync(Text.Value, Json);

    private static JsonObject Create()
    {
        JsonObject paths = [];
        foreach (IGrouping<string, AdminOperation> path in AdminTable.Rows.Concat(SessionTable.Rows).GroupBy(row => row.Template))
        {
            JsonObject methods = [];
            foreach (AdminOperation row in path)
            {
#pragma warning disable CA1308 // The specification has methods in lower case.
                methods[row.Method.ToLowerInvariant()] = Describe(row);
#pragma warning restore CA1308
            }

            paths["/" + path.Key] = methods;
        }

        return new JsonObject
        {
            ["openapi"] = "3.1.0",
            ["info"] = new JsonObject { ["title"] = "Cairn admin API", ["version"] = "1" },
            ["servers"] = new JsonArray(new JsonObject { ["url"] = AdminPaths.Root.TrimEnd('/') }),
            ["paths"] = paths,
        };
    }

    private static JsonObject Describe(AdminOperation row)
    {
        (JsonTypeInfo? takes, JsonTypeInfo? answers, string[] query) =
            OperationDocuments.All.GetValueOrDefault(row.Name, (null, null, []));
        JsonObject described = new()
        {
            ["operationId"] = row.Name,
            ["description"] = row.Action == AdminOperation.NoAction
                ? "Served on the web console's port. Requires no permission."
                : $"Requires the permission {row.Action}.",
            ["parameters"] = new JsonArray([.. query.Select(name => new JsonObject
            {
                ["name"] = name, ["in"] = "query", ["schema"] = new JsonObject { ["type"] = "string" },
            })]),
            ["responses"] = new JsonObject
            {
                ["2XX"] = Answer("Success.", answers, OperationDocuments.Streams.GetValueOrDefault(row.Name)),
                ["default"] = Answer("Failure. The message gives the reason.", AdminJson.Default.AdminError),
            },
        };
        if (row.Parameter is not null)
        {
            described["parameters"]!.AsArray().Add((JsonNode)new JsonObject
            {
                ["name"] = row.Parameter, ["in"] = "path", ["required"] = true, ["schema"] = new JsonObject { ["type"] = "string" },
            });
        }

        if (takes is not null)
        {
            described["requestBody"] = new JsonObject { ["required"] = true, ["content"] = ContentOf(takes) };
        }

        return described;
    }

    private static JsonObject Answer(string description, JsonTypeInfo? type, string[]? mediaTypes = null)
    {
        JsonObject answer = new() { ["description"] = description };
        if (type is not null)
        {
            answer["content"] = ContentOf(type, mediaTypes);
        }
        else if (mediaTypes is not null)
        {
            answer["content"] = new JsonObject(mediaTypes.Select(name => KeyValuePair.Create(name, (JsonNode?)new JsonObject())));
        }

        return answer;
    }

    private static JsonObject ContentOf(JsonTypeInfo type, string[]? mediaTypes = null) => new((mediaTypes ?? [Json])
        .Select(name => KeyValuePair.Create(name, (JsonNode?)new JsonObject { ["schema"] = type.GetJsonSchemaAsNode(Strict) })));
}
