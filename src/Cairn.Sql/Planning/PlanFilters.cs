using System.Globalization;
using System.Text.Json.Nodes;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Planning;

/// <summary>Reads from DuckDB's optimized plan the comparisons with constants that apply to each scan.</summary>
/// <remarks>Invariant: what it does not know exactly, it leaves out. The time zone of a worker is always UTC.</remarks>
internal static class PlanFilters
{
    private const string Descending = "descending";

    public static IEnumerable<ScanUse> Read(JsonNode plan) => Visit(plan, []);

    /// <param name="node">An operator.</param>
    /// <param name="demands">What the operators above it want of its output columns.</param>
    private static IEnumerable<ScanUse> Visit(JsonNode node, Demand[] demands)
    {
        string? type = (string?)node["type"];
        if (type == "LOGICAL_GET")
        {
            return (string?)node["name"] == "seq_scan" ? [ReadScan(node, demands)] : VisitChildren(node, []);
        }

        JsonNode[] expressions = ListOf(node["expressions"]), map = ListOf(node["projection_map"]);
        return VisitChildren(node, type switch
        {
            "LOGICAL_PROJECTION" => [.. Move(demands, index => FindReference(expressions[index]))],
            "LOGICAL_FILTER" =>
                [.. Move(demands, index => map.Length == 0 ? index : (int)map[index]), .. expressions.SelectMany(ReadCondition)],
            "LOGICAL_TOP_N" when ListOf(node["orders"]) is [var first, ..] && (string?)first["type"] == "DESCENDING"
                && FindReference(first["expression"]) is { } index => [new Demand(index, Descending, "", "")],
            _ => [],
        });
    }

    private static IEnumerable<ScanUse> VisitChildren(JsonNode node, Demand[] demands) =>
        ListOf(node["children"]).SelectMany(child => Visit(child, demands));

    private static ScanUse ReadScan(JsonNode scan, Demand[] demands)
    {
        JsonNode[] names = ListOf(scan["names"]), read = ListOf(scan["column_indexes"]), shown = ListOf(scan["projection_ids"]);
        int? FindColumn(JsonNode? index) => (ulong?)index is { } number && number < (ulong)names.Length ? (int)number : null;
        Demand[] all =
        [
            .. Move(demands, index => FindColumn(read.ElementAtOrDefault(shown.Length == 0 ? index : (int)shown[index])?["index"])),
            .. ListOf(scan["table_filters"]?["filters"]).SelectMany(pair => Move(ReadFilter(pair["value"]!), _ => FindColumn(pair["key"]))),
        ];
        string NameOf(Demand demand) => (string)names[demand.Column]!;
        return new ScanUse(
            (string?)scan["function_data"]?["table"] ?? "",
            [.. all.Where(one => one.Operator != Descending)
                .Select(one => new ColumnCondition(NameOf(one), one.Operator, one.Kind, one.Value))],
            all.Where(one => one.Operator == Descending).Select(NameOf).FirstOrDefault());
    }

    private static IEnumerable<Demand> Move(IEnumerable<Demand> demands, Func<int, int?> findSource) =>
        demands.Select(demand => findSource(demand.Column) is { } source ? demand with { Column = source } : null).OfType<Demand>();

    private static IEnumerable<Demand> ReadFilter(JsonNode filter) => (string?)filter["filter_type"] switch
    {
        "CONJUNCTION_AND" => ListOf(filter["child_filters"]).SelectMany(ReadFilter),
        "CONSTANT_COMPARISON" => Compare(0, OperatorOf(filter["comparison_type"]), filter["constant"], isDayOfTime: false),
        "EXPRESSION_FILTER" => ReadCondition(filter["expr"]!),
        _ => [],
    };

    private static IEnumerable<Demand> ReadCondition(JsonNode condition) => (string?)condition["type"] switch
    {
        "CONJUNCTION_AND" => ListOf(condition["children"]).SelectMany(ReadCondition),
        "COMPARE_BETWEEN" =>
            [.. Compare(condition["input"], ">=", condition["lower"]), .. Compare(condition["input"], "<=", condition["upper"])],
        _ => Compare(condition["left"], OperatorOf(condition["type"]), condition["right"]),
    };

    private static Demand[] Compare(JsonNode? left, string? comparison, JsonNode? right)
    {
        bool isCast = (string?)left?["type"] == "OPERATOR_CAST";
        JsonNode? column = isCast ? left!["child"] : left;
        string? from = (string?)column?["return_type"]?["id"], to = (string?)left?["return_type"]?["id"];
        return (string?)right?["type"] == "VALUE_CONSTANT" && FindReference(column) is { } index
            && to == (string?)right["value"]!["type"]!["id"] && (!isCast || (IsTime(from) && (IsTime(to) || to == "DATE")))
                ? Compare(index, comparison, right["value"], isDayOfTime: isCast && to == "DATE")
                : [];
    }

    private static Demand[] Compare(int column, string? comparison, JsonNode? constant, bool isDayOfTime)
    {
        string? type = (string?)constant?["type"]!["id"];
        if (comparison is null || constant?["value"] is not JsonValue value)
        {
            return [];
        }

        if (!isDayOfTime)
        {
            return type == "VARCHAR" ? [new(column, comparison, "text", (string)value!)]
                : type is "INTEGER" or "BIGINT" or "DATE" || IsTime(type) ? [Stored(comparison, (long)value)]
                : [];
        }

        // Other days have no time in microseconds, and infinity is among them.
        const long MaxDay = 100_000_000;
        if (Math.Abs((long)value) > MaxDay)
        {
            return [];
        }

        long first = (long)value * TimeSpan.MicrosecondsPerDay, last = first + TimeSpan.MicrosecondsPerDay - 1;
        return comparison switch
        {
            "=" => [Stored(">=", first), Stored("<=", last)],
            ">" or ">=" => [Stored(">=", first)],
            _ => [Stored("<=", last)],
        };

        Demand Stored(string how, long number) =>
            new(column, how, ColumnCondition.StoredKind, number.ToString(CultureInfo.InvariantCulture));
    }

    private static bool IsTime(string? type) => type is "TIMESTAMP" or "TIMESTAMP WITH TIME ZONE";

    private static int? FindReference(JsonNode? expression) =>
        (string?)expression?["type"] == "BOUND_REF" ? (int?)expression["index"] : null;

    private static JsonNode[] ListOf(JsonNode? list) => [.. (list as JsonArray ?? []).OfType<JsonNode>()];

    private static string? OperatorOf(JsonNode? type) => (string?)type switch
    {
        "COMPARE_EQUAL" => "=",
        "COMPARE_LESSTHAN" => "<",
        "COMPARE_LESSTHANOREQUALTO" => "<=",
        "COMPARE_GREATERTHAN" => ">",
        "COMPARE_GREATERTHANOREQUALTO" => ">=",
        _ => null,
    };

    /// <summary>A comparison or an order, for the column at a position.</summary>
    private sealed record Demand(int Column, string Operator, string Kind, string Value);
}
