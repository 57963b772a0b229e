using System.Text.Json.Nodes;

namespace Cairn.Sql.Planning;

/// <summary>Reads any node of DuckDB's syntax tree, whatever its shape.</summary>
internal static class TreeNodes
{
    /// <summary>Returns an empty string unless the node has this field with a simple value.</summary>
    public static string Field(this JsonNode? node, string name) =>
        ((node as JsonObject)?[name] as JsonValue)?.ToString() ?? "";

    public static bool IsRowSubquery(this JsonNode node) =>
        node.Field("subquery_type") == "ANY" && node["child"].Field("function_name") == "row";
}
