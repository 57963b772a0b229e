using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cairn.Provisioning.Yaml;

namespace Cairn.Provisioning.Schema;

/// <summary>Reads a policy that is written as YAML, as JSON text, or as {file: PATH}. The store checks its statements.</summary>
internal static partial class PolicyJson
{
    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static JsonNode Read(SourceNode node, Func<string, string> readFile)
    {
        JsonNode? policy;
        try
        {
            string? json = node.Fields?.Count == 1 && node.Find("file")?.Text is { } path ? readFile(path) : node.Text;
            policy = json is null ? Convert(node) : JsonNode.Parse(json, null, new() { AllowDuplicateProperties = false });
        }
        catch (JsonException failure)
        {
            throw node.At.Error(
                $"The policy is not valid JSON near its line {failure.LineNumber + 1 ?? 1}. Use YAML, JSON or {{file: PATH}}.");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw node.At.Error($"The policy cannot be read. {failure.Message}");
        }

        return policy is JsonObject fields && fields.ContainsKey("Statement")
            ? policy
            : throw node.At.Error("Expected a policy with the field Statement, or {file: PATH}.");
    }

    /// <summary>Escapes as little as possible, because the size of a policy is limited and people read it.</summary>
    public static string Write(JsonNode policy) => policy.ToJsonString(Unescaped);

    private static JsonNode? Convert(SourceNode node) => node switch
    {
        { Fields: { } fields } => new JsonObject(fields.Select(field => KeyValuePair.Create(field.Key, Convert(field.Value)))),
        { Items: { } items } => new JsonArray([.. items.Select(Convert)]),
        { IsNull: true } => null,
        { IsPlain: true } when JsonLiteral().IsMatch(node.Text!) => JsonNode.Parse(node.Text!),
        _ => node.Text,
    };

    [GeneratedRegex(@"^(true|false|-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]{1,3})?)\z")]
    private static partial Regex JsonLiteral();
}
