using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Safety;

/// <summary>Replaces FROM 's3://...' and calls such as read_csv in a syntax tree with the name of a view.</summary>
/// <remarks>Invariant: no address or argument stays in the tree, so DuckDB never opens a path that a caller has chosen.</remarks>
internal static class ObjectSyntax
{
    private const string Schema = "@objects";

    /// <summary>Returns null, and changes nothing, if the node does not refer to objects.</summary>
    public static ObjectReference? TryReplace(JsonObject node)
    {
        if (Read(node) is not var (reference, name))
        {
            return null;
        }

        if (node["at_clause"] is not null || $"{node["with_ordinality"]}" == "WITH_ORDINALITY")
        {
            throw TableException.NotSupported(
                "AT and WITH ORDINALITY do not apply to objects.");
        }

        string alias = $"{node["alias"]}" is { Length: > 0 } given ? given : name;
        reference = reference with { Filters = ReadFilters(node, alias), MaxRows = ReadMaxRows(node) };
        string table = Convert.ToHexStringLower(SHA256.HashData(JsonText.Encode(reference)));
        node.Remove("function");
        node.Remove("with_ordinality");
        (node["type"], node["alias"]) = ("BASE_TABLE", alias);
        (node["catalog_name"], node["schema_name"], node["table_name"]) = ("", Schema, table);
        return reference with { View = $"{Schema}.{table}" };
    }

    private static string? TypeOf(JsonNode? node) => ((node as JsonObject)?["type"] as JsonValue)?.ToString();

    private static bool IsEmpty(JsonNode? node) => node is null or JsonArray { Count: 0 };

    /// <returns>The reference, and the name that DuckDB would give its rows.</returns>
    private static (ObjectReference Reference, string Name)? Read(JsonObject node)
    {
        if (TypeOf(node) == "TABLE_FUNCTION")
        {
            string function = $"{node["function"]!["function_name"]}".ToLowerInvariant();
            return ObjectArguments.FindFormat(function) is { } format
                ? (ObjectArguments.Read(format, node["function"]!["children"]!.AsArray()), function)
                : null;
        }

        if (TypeOf(node) == "BASE_TABLE" && $"{node["catalog_name"]}{node["schema_name"]}".Length == 0
            && $"{node["table_name"]}" is var address && address.Contains('/'))
        {
            string stem = address.Split('/')[^1].Split('.')[0];
            return (ObjectArguments.Read(address), stem.Length > 0 ? stem : "object");
        }

        return null;
    }

    /// <summary>A comparison rejects NULL, so it can also be applied below an outer join.</summary>
    private static IReadOnlyList<ColumnCondition>[] ReadFilters(JsonNode node, string alias)
    {
        HashSet<string> shared = new(StringComparer.OrdinalIgnoreCase);
        JsonNode? owner = node.Parent;
        while (TypeOf(owner) == "JOIN" && owner!["sample"] is null && $"{owner["alias"]}".Length == 0
            && $"{owner["join_type"]}" is "INNER" or "LEFT" or "RIGHT" && $"{owner["ref_type"]}" is "REGULAR" or "CROSS")
        {
            shared.UnionWith(owner["using_columns"]!.AsArray().Select(column => $"{column}"));
            owner = owner.Parent;
        }

        if (TypeOf(owner) != "SELECT_NODE" || (owner!["sample"] ?? node["sample"]) is not null || !IsEmpty(node["column_name_alias"]))
        {
            return [];
        }

        return [.. ConditionReader.ReadAlternatives(owner["where_clause"], alias).Where(filter => !shared.Contains(filter[0].Column))];
    }

    /// <summary>Recognizes DESCRIBE, and a SELECT of plain columns that has no clause except LIMIT.</summary>
    private static long ReadMaxRows(JsonNode node)
    {
        for (JsonNode? above = node.Parent; above is not null; above = above.Parent)
        {
            if (TypeOf(above) == "SHOW_REF" && $"{above["show_type"]}" == "DESCRIBE")
            {
                return 0;
            }
        }

        JsonNode select = node.Parent!;
        string[] clauses = ["where_clause", "group_expressions", "group_sets", "having", "qualify", "sample"];
        bool isPlain = TypeOf(select) == "SELECT_NODE" && node["sample"] is null && clauses.All(clause => IsEmpty(select[clause]))
            && $"{select["aggregate_handling"]}" == "STANDARD_HANDLING"
            && select["select_list"]!.AsArray().All(item => TypeOf(item) is "COLUMN_REF" or "STAR" && IsEmpty(item!["replace_list"]));
        return isPlain && select["modifiers"] is JsonArray and [{ } limit] && TypeOf(limit) == "LIMIT_MODIFIER" && limit["offset"] is null
            && ObjectArguments.ReadCount(limit["limit"]) is { } rows
                ? rows
                : long.MaxValue;
    }
}
