using System.Globalization;
using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Planning;

/// <summary>Finds the windows of a statement that DuckDB gets wrong even without its optimizer.</summary>
/// <remarks>
/// Purpose: DuckDB takes PARTITION BY a, a and PARTITION BY a, b for the same partitions, because they have equally
/// many keys and each key of the first is in the second. It also drops a function's own ORDER BY if that of
/// its window begins in the same way, which is wrong with DISTINCT, and for the rank of a row outside its frame.
/// If a frame ends before it starts, its size is negative.
/// </remarks>
internal static class WindowCheck
{
    // No partition has so many rows that their numbers overflow with this distance.
    private const double MaxRowsAhead = 9e18;

    public static QueryTraits Run(List<JsonObject> windows)
    {
        if (windows.Exists(window => NeedsCurrentRow(window) && LiesAside(window)))
        {
            throw TableException.NotSupported(WindowRepair.RowOutsideFrame);
        }

        if (windows.Exists(RanksInReversedFrame))
        {
            throw TableException.NotSupported(
                "With its own ORDER BY, a ranking function needs a frame that starts before it ends. Swap the bounds.");
        }

        JsonArray[] similar =
        [
            .. windows.Select(window => window["partitions"]!.AsArray())
                .GroupBy(keys => keys.Count)
                .Where(lists => lists.Key > 1 && lists.DistinctBy(Identify).Count() > 1)
                .SelectMany(lists => lists),
        ];
        return (windows.Exists(LosesOrder) || similar.Any(HasRepeatedKey) ? QueryTraits.ConfusedWindows : default)
            | (similar.Length > 0 ? QueryTraits.SimilarPartitions : default)
            | (windows.Exists(MayCountReversedFrame) ? QueryTraits.ReversedCount : default)
            | (windows.Exists(HasUncheckedDistance) ? QueryTraits.ComputedFrame : default)
            | (windows.Exists(window => NeedsCurrentRow(window) && MayOmitCurrentRow(window)) ? QueryTraits.SignedFrame : default);
    }

    private static bool HasOwnOrder(JsonObject window) => window["arg_orders"] is JsonArray { Count: > 0 };

    private static bool Ranks(JsonObject window) =>
        window.Field("type") is "WINDOW_ROW_NUMBER" or "WINDOW_RANK" or "WINDOW_CUME_DIST" && HasOwnOrder(window);

    private static bool NeedsCurrentRow(JsonObject window) =>
        window.Field("type") is "WINDOW_LEAD" or "WINDOW_LAG" or "WINDOW_NTILE" or "WINDOW_PERCENT_RANK" && HasOwnOrder(window);

    private static bool LosesOrder(JsonObject window) => HasOwnOrder(window) && window["orders"] is JsonArray { Count: > 0 }
        && (window.Field("distinct") == "true" || (Ranks(window) && MayOmitCurrentRow(window)));

    private static bool MayCountReversedFrame(JsonObject window) =>
        window.Field("function_name") is "count" or "count_star" && window["children"] is JsonArray { Count: 0 }
        && IsReversed(window) != false;

    private static bool RanksInReversedFrame(JsonObject window) => Ranks(window) && IsReversed(window) == true;

    /// <summary>DuckDB adds the distance to the number of the row, and takes an overflow for the start of the partition.</summary>
    private static bool StartsBeyondRowNumbers(JsonObject window) =>
        window.Field("start").EndsWith("_ROWS", StringComparison.Ordinal)
        && LocateBound(window.Field("start"), window["start_expr"]).Earliest > MaxRowsAhead;

    private static bool HasUncheckedDistance(JsonObject window) => StartsBeyondRowNumbers(window)
        || IsUnchecked(window.Field("start"), window["start_expr"]) || IsUnchecked(window.Field("end"), window["end_expr"]);

    /// <summary>DuckDB takes whatever bytes a NULL has for the distance, and does not check a number of rows for an overflow.</summary>
    private static bool IsUnchecked(string bound, JsonNode? distance) => distance is not null
        && (MayBeNull(distance) || (bound.EndsWith("_ROWS", StringComparison.Ordinal) && distance.Field("class") != "CONSTANT"));

    /// <summary>The functions are those with which DuckDB's parser writes INTERVAL 7 DAY.</summary>
    private static bool MayBeNull(JsonNode? node) => node.Field("class") switch
    {
        "CONSTANT" => node!["value"].Field("is_null") == "true",
        "CAST" when node.Field("try_cast") != "true" => MayBeNull(node!["child"]),
        "FUNCTION" when node.Field("function_name") is "trunc" or ['t', 'o', '_', ..] => node!["children"]!.AsArray().Any(MayBeNull),
        _ => true,
    };

    private static bool MayOmitCurrentRow(JsonObject window) =>
        LocateBound(window.Field("start"), window["start_expr"]).Latest > 0
        || LocateBound(window.Field("end"), window["end_expr"]).Earliest < 0;

    /// <summary>Returns whether the frame ends before it starts, or null if that depends on a computed distance.</summary>
    private static bool? IsReversed(JsonObject window)
    {
        (double earliestStart, double latestStart) = LocateBound(window.Field("start"), window["start_expr"]);
        (double earliestEnd, double latestEnd) = LocateBound(window.Field("end"), window["end_expr"]);
        if (latestStart <= earliestEnd)
        {
            return false;
        }

        return earliestStart > latestEnd ? true : null;
    }

    /// <summary>Returns where a bound of a frame can lie, relative to the current row.</summary>
    private static (double Earliest, double Latest) LocateBound(string bound, JsonNode? distance)
    {
        double sign = bound.Contains("PRECEDING", StringComparison.Ordinal) ? -1 : 1;
        if (distance is null)
        {
            double place = bound.StartsWith("UNBOUNDED", StringComparison.Ordinal) ? sign * double.PositiveInfinity : 0;
            return (place, place);
        }

        if (distance.Field("class") == "CONSTANT" && distance["value"]!["type"].Field("id") is "INTEGER" or "BIGINT"
            && long.TryParse(distance["value"].Field("value"), CultureInfo.InvariantCulture, out long count))
        {
            return (sign * count, sign * count);
        }

        // Only ROWS accepts a negative distance.
        bool isSigned = bound.EndsWith("_ROWS", StringComparison.Ordinal);
        return (isSigned || sign < 0 ? double.NegativeInfinity : 0, isSigned || sign > 0 ? double.PositiveInfinity : 0);
    }

    private static bool LiesAside(JsonObject window) =>
        window.Field("start").StartsWith("EXPR_FOLLOWING", StringComparison.Ordinal)
        || window.Field("end").StartsWith("EXPR_PRECEDING", StringComparison.Ordinal);

    /// <summary>A column may be written once with its table, and once without.</summary>
    private static bool HasRepeatedKey(JsonArray keys)
    {
        HashSet<string> names = [.. keys.Select(key => Identify(key!["column_names"] ?? key))];
        return names.Count < keys.Count || keys.Any(key =>
            key!["column_names"] is JsonArray and [_, .., var column] && names.Contains($"[{Identify(column)}]"));
    }

    /// <summary>Returns the same text for expressions that differ only in their position and in upper case.</summary>
    private static string Identify(JsonNode? node) => node switch
    {
        JsonObject item =>
            string.Join(' ', item.Where(pair => pair.Key != "query_location").Select(pair => Identify(pair.Value))),
        JsonArray items => $"[{string.Join(',', items.Select(Identify))}]",
        _ => $"{node}".ToLowerInvariant(),
    };
}
