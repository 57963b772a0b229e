using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Safety;

/// <summary>Reads comparisons with constants from a statement's tree. What it does not know exactly, it leaves out.</summary>
internal static class ConditionReader
{
    private const int DateLength = 10;

    /// <summary>The comparisons that a WHERE clause joins with AND.</summary>
    /// <param name="node">The clause.</param>
    /// <param name="table">The name that may stand before a column.</param>
    public static IReadOnlyList<ColumnCondition> Read(JsonNode? node, string table)
    {
        ColumnCondition[] Compare(string left, string comparison, string right) =>
            ReadComparison(node[left], comparison, node[right], table);
        ColumnCondition[] EitherWay(string comparison, string mirrored) =>
            [.. Compare("left", comparison, "right"), .. Compare("right", mirrored, "left")];

        return (string?)node?["type"] switch
        {
            "CONJUNCTION_AND" => [.. node["children"]!.AsArray().SelectMany(child => Read(child, table))],
            "COMPARE_EQUAL" => EitherWay("=", "="),
            "COMPARE_LESSTHAN" => EitherWay("<", ">"),
            "COMPARE_LESSTHANOREQUALTO" => EitherWay("<=", ">="),
            "COMPARE_GREATERTHAN" => EitherWay(">", "<"),
            "COMPARE_GREATERTHANOREQUALTO" => EitherWay(">=", "<="),
            "COMPARE_BETWEEN" => [.. Compare("input", ">=", "lower"), .. Compare("input", "<=", "upper")],
            _ => [],
        };
    }

    /// <summary>The snapshot or the time of an AT clause.</summary>
    public static (long? Snapshot, DateTimeOffset? Time, string? Ref) ReadMoment(JsonNode clause) =>
        ($"{clause["unit"]}".ToUpperInvariant(), ReadConstant(clause["expr"])) switch
        {
            ("VERSION", ("number" or "text", var text)) when long.TryParse(text, CultureInfo.InvariantCulture, out long id) =>
                (id, null, null),
            ("VERSION", ("text", { Length: > 0 } name)) => (null, null, name),
            ("TIMESTAMP", ("time" or "text", var text)) when TimeText.TryParse(text, out DateTimeOffset time) => (null, time, null),
            _ => throw TableException.Invalid(
                SqlCondition.InvalidParameterValue,
                "Use AT (VERSION => 123) with a snapshot ID, AT (VERSION => 'name') with a branch or tag, "
                + "or AT (TIMESTAMP => '2024-01-18 10:30:00')."),
        };

    /// <summary>Like <see cref="Read"/>, but includes IN. A row must meet one condition of each list.</summary>
    public static IEnumerable<IReadOnlyList<ColumnCondition>> ReadAlternatives(JsonNode? node, string table)
    {
        switch ((string?)node?["type"])
        {
            case "CONJUNCTION_AND":
                return node["children"]!.AsArray().SelectMany(child => ReadAlternatives(child, table));
            case "COMPARE_IN":
                JsonArray operands = node["children"]!.AsArray();
                ColumnCondition[] values = [.. operands.Skip(1).SelectMany(value => ReadComparison(operands[0], "=", value, table))];
                return values.Length == operands.Count - 1 ? [values] : [];
            default:
                return Read(node, table).Select(condition => new[] { condition });
        }
    }

    private static ColumnCondition[] ReadComparison(JsonNode? left, string comparison, JsonNode? right, string table) =>
        ReadColumn(left, table) is { } column && ReadConstant(right) is var (kind, value)
            ? [new(column, comparison, kind, value) { CastKind = ReadParameterCast(right!) }]
            : [];

    private static string? ReadColumn(JsonNode? node, string table) =>
        (node?["column_names"] as JsonArray)?.Select(name => $"{name}").ToArray() is [.. var before, var column]
        && (before is [] || (before is [var owner] && Ascii.EqualsIgnoreCase(owner, table))) && Ascii.IsValid(column)
            ? column.ToLowerInvariant()
            : null;

    /// <summary>Returns the kind of constant that a cast of a parameter produces, or null for any other expression.</summary>
    private static string? ReadParameterCast(JsonNode node) => ((string?)node["child"]?["class"], (string?)node["cast_type"]?["id"]) switch
    {
        ("PARAMETER", "VARCHAR") => "text",
        ("PARAMETER", "SMALLINT" or "INTEGER" or "BIGINT") => "number",
        ("PARAMETER", "TIMESTAMP" or "TIMESTAMP WITH TIME ZONE") => "time",
        _ => null,
    };

    private static (string Kind, string Value)? ReadConstant(JsonNode? node) => (string?)node?["class"] switch
    {
        "PARAMETER" => ("parameter", $"{node["identifier"]}"),
        "CAST" when ReadParameterCast(node) is not null => ReadConstant(node["child"]),
        "CONSTANT" when node["value"]!["value"] is JsonValue value => (string?)node["value"]!["type"]!["id"] switch
        {
            "VARCHAR" => ("text", value.ToString()),
            "INTEGER" or "BIGINT" => ("number", value.ToString()),
            _ => null,
        },
        "CAST" when ReadConstant(node["child"]) is ("text", var text) => (string?)node["cast_type"]!["id"] switch
        {
            "TIMESTAMP" or "TIMESTAMP WITH TIME ZONE" => ("time", text),
            "DATE" when text.Length == DateLength => ("time", text),
            _ => null,
        },
        _ => null,
    };
}
