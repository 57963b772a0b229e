using System.Text.Json.Nodes;

namespace Cairn.Sql.Dialect;

/// <summary>Finds the name that PostgreSQL gives a result column without an alias.</summary>
internal static class ColumnLabels
{
    public const string None = "?column?";

    public static string Find(Translation translation, JsonNode node) =>
        FindOwn(translation, node) ?? node.Text("type") switch
    {
        "OPERATOR_CAST" when !IsParameter(node) || translation.Source[translation.Source.Find(node) ?? -1] == "::" =>
            new CastTranslator(translation, node).Label,
        "CASE_EXPR" => "case",
        "ARRAY_EXTRACT" or "ARRAY_SLICE" => Find(translation, node.Items("children")[0]),
        _ => None,
    };

    /// <summary>Returns another name under which a stored view can know the column, or null.</summary>
    public static string? FindStored(JsonNode node, string label) => node.Text("type") switch
    {
        "OPERATOR_CAST" => FindStored(node["child"]!, label),
        "STRUCT_EXTRACT" => None,
        "FUNCTION" when label == "interval" => node.Function(),
        _ => label == "array" ? "array_agg" : null,
    };

    /// <summary>The port gives a parameter its type with casts and with these functions.</summary>
    private static bool IsParameter(JsonNode node) => node.Function() is "unhex" or "from_json" or "list_transform"
        ? node.Items("children") is [var first, ..] && IsParameter(first)
        : node.Text("class") == "PARAMETER" || (node.Text("class") == "CAST" && IsParameter(node["child"]!));

    /// <summary>Returns a name that also applies to a cast of the expression, or null.</summary>
    private static string? FindOwn(Translation translation, JsonNode node) => node.Text("type") switch
    {
        "COLUMN_REF" => ColumnBinder.ReadNames(node, translation.Source)[^1],
        "OPERATOR_CAST" or "COLLATE" => FindOwn(translation, node["child"]!),
        "CASE_EXPR" => FindOwn(translation, node["else_expr"]!),
        "ARRAY_EXTRACT" or "ARRAY_SLICE" => FindOwn(translation, node.Items("children")[0]),
        "STRUCT_EXTRACT" => translation.Source.Fold(node.Items("children")[1]["value"]!.Text("value")),
        "OPERATOR_COALESCE" => "coalesce",
        "ARRAY_CONSTRUCTOR" => "array",
        "GROUPING_FUNCTION" => "grouping",
        "SUBQUERY" when node.Text("subquery_type") == "EXISTS" => "exists",
        "SUBQUERY" when translation.Source[translation.Source.Find(node) - 1 ?? -1] == "array" => "array",
        "SUBQUERY" when node.Text("subquery_type") == "SCALAR"
            && node["subquery"]!["node"].Items("select_list") is [var item] =>
            item.Text("alias") is { Length: > 0 } alias ? translation.Source.Fold(alias) : Find(translation, item),
        _ when node.Function().Length == 0 || node.Flag("is_operator") || IsParameter(node) => null,
        _ => CallTranslator.NameOf(node, translation.Source) switch
        {
            "count_star" => "count",
            "to_years" or "to_months" or "to_days" or "to_hours" or "to_minutes" or "to_seconds"
                when translation.Source[translation.Source.Find(node) ?? -1] != node.Function() => "interval",
            "trim" => "btrim",
            "quantile_cont" => "percentile_cont",
            "quantile_disc" => "percentile_disc",
            "~" or PatternCalls.Similar => null,
            "like_escape" or "not_like_escape" or "ilike_escape" or "not_ilike_escape" => null,
            var name => name,
        },
    };
}
