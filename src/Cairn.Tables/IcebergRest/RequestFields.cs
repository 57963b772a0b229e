using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;

namespace Cairn.Tables.IcebergRest;

/// <summary>Reads the fields that a request must have. What is missing throws a JsonException that names it.</summary>
internal static class RequestFields
{
    public static JsonNode Field(this JsonNode? parent, string name) => parent?[name] ?? throw new JsonException($"{name} is missing.");

    public static string Text(this JsonNode? parent, string name) => (string)parent.Field(name)!;

    /// <summary>A copy that can become part of another document.</summary>
    public static JsonObject Copy(this JsonNode? parent, string name) => parent.Field(name).DeepClone().AsObject();

    public static IEnumerable<JsonNode> Items(this JsonNode parent, string name) =>
        (parent[name]?.AsArray() ?? []).Select(item => item ?? throw new JsonException($"An item of {name} is null."));

    public static IEnumerable<(string Name, string Value)> Pairs(this JsonNode parent, string name) =>
        (parent[name]?.AsObject() ?? []).Select(pair => (pair.Key, pair.Value?.ToString() ?? ""));

    public static string Namespace(this JsonNode parent) =>
        TableName.CheckNamespace(string.Join('.', parent.Items("namespace").Select(level => (string)level!)));

    /// <summary>Reads a namespace in a URL, where a unit separator divides the levels. Some clients encode that character twice.</summary>
    public static string JoinLevels(string text) => text.Replace('\u001F', '.').Replace("%1F", ".", StringComparison.OrdinalIgnoreCase);
}
