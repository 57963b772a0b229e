using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Safety;

/// <summary>Recognizes the table functions bucket_inventory and bucket_journal in a syntax tree.</summary>
internal static class InventoryCall
{
    /// <summary>No key is longer.</summary>
    private const int MaxPrefixLength = 1024;

    /// <summary>Turns a call of one of them into a reference to its view. Returns null for any other table function.</summary>
    public static InventoryReference? TryReplace(JsonObject item)
    {
        JsonNode function = item["function"]!;
        string name = $"{function["function_name"]}".ToLowerInvariant();
        if (name is not (InventoryReference.InventoryFunction or InventoryReference.JournalFunction))
        {
            return null;
        }

        string?[] arguments = [.. (function["children"] as JsonArray ?? []).Select(FindText)];
        if (arguments is not ([{ Length: > 0 }] or [{ Length: > 0 }, { Length: <= MaxPrefixLength }])
            || $"{item["with_ordinality"]}" == "WITH_ORDINALITY")
        {
            throw TableException.Invalid(
                SqlCondition.InvalidParameterValue,
                $"{name} takes the name of a bucket and an optional prefix, both as string literals: {name}('photos', '2024/').");
        }

        InventoryReference reference =
            new(arguments[0]!, arguments.ElementAtOrDefault(1) ?? "", name == InventoryReference.JournalFunction);
        item.Remove("function");
        item.Remove("with_ordinality");
        item["type"] = "BASE_TABLE";
        item["schema_name"] = InventoryReference.Schema;
        item["table_name"] = reference.ComputeName();
        item["alias"] = $"{item["alias"]}" is { Length: > 0 } alias ? alias : name;
        return reference;
    }

    private static string? FindText(JsonNode? argument) =>
        $"{argument?["type"]}" == "VALUE_CONSTANT" && $"{argument!["alias"]}".Length == 0
        && $"{argument["value"]?["type"]?["id"]}" == "VARCHAR"
            ? (string?)argument["value"]!["value"]
            : null;
}
