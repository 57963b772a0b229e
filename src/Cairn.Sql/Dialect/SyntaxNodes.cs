using System.Text.Json.Nodes;

namespace Cairn.Sql.Dialect;

/// <summary>Reads the fields of a node of DuckDB's syntax tree. A missing field counts as empty.</summary>
internal static class SyntaxNodes
{
    public static string Text(this JsonNode node, string name) => (node[name] as JsonValue)?.ToString() ?? "";

    public static bool Flag(this JsonNode node, string name) => (bool?)node[name] == true;

    public static JsonNode[] Items(this JsonNode? node, string name) =>
        node?[name] is JsonArray items ? [.. items!] : [];

    public static string[] Texts(this JsonNode node, string name) =>
        [.. node.Items(name).Select(item => item.ToString())];

    /// <summary>
    /// Returns the name of a function or an operator in lower case, or an empty text for another node.
    /// </summary>
    public static string Function(this JsonNode node) => node.Text("function_name").ToLowerInvariant();
}
