using System.Text.Json.Nodes;
using Cairn.Sql.Safety;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>The clauses of a function call: DISTINCT, ORDER BY, FILTER and OVER.</summary>
internal sealed class CallClauses
{
    private readonly string _inside;
    private readonly string _after;
    private readonly bool _isWindow;
    private readonly Term? _filter;

    public CallClauses(Translation translation, JsonNode call, Scope scope)
    {
        Term Translate(JsonNode node) => translation.Expressions.Translate(node, scope);
        _isWindow = call.Text("class") == "WINDOW";
        IsDistinct = call.Flag("distinct");
        JsonNode[] orders = _isWindow ? call.Items("arg_orders") : call["order_bys"].Items("orders");
        Term[] keys = [.. orders.Select(order => Translate(order["expression"]!))];

        // In WITHIN GROUP, the sort key is also the argument.
        bool ordersArgument = call.Function() is "quantile_cont" or "quantile_disc" or "mode";
        OrderedArgument =
            ordersArgument && keys is [var only] ? ToOrderedArgument(translation, call.Function(), only) : null;
        IsDescending = orders is [var first, ..] && first.Text("type") == "DESCENDING";
        if (OrderedArgument is not null && call.Items("children") is [var fraction])
        {
            RefusePercentile(translation, call.Function(), Translate(fraction));
        }

        // With DISTINCT, the key must repeat the argument.
        Term ToKey(Term key) =>
            IsDistinct && call.Function() == "array_agg" && CharValues.IsColumn(key) ? key : Comparisons.ToKey(key);
        _inside = WriteOrder(orders, OrderedArgument is null ? keys.Select(ToKey) : [OrderedArgument])
            + SetOrder.WriteOrder(call, scope) + (call.Flag("ignore_nulls") ? " IGNORE NULLS" : "");
        _filter = (call["filter"] ?? call["filter_expr"]) is { } filter
            ? translation.Expressions.TranslateCondition(filter, scope)
            : null;
        _after = _filter is null ? "" : $" FILTER (WHERE {_filter})";
        _after += _isWindow ? $" OVER ({WriteWindow(translation, call, Translate)})" : "";
    }

    public bool IsDistinct { get; }

    /// <summary>The first key of the call's own ORDER BY is descending.</summary>
    public bool IsDescending { get; }

    public bool IsOrdered => _inside.Length > 0;

    /// <summary>The value that an aggregate with WITHIN GROUP works on.</summary>
    public Term? OrderedArgument { get; }

    public bool IsEmpty => !IsDistinct && _inside.Length + _after.Length == 0;

    /// <summary>Writes ORDER BY. In PostgreSQL, NULL sorts as the largest value.</summary>
    public static string WriteOrder(JsonNode[] orders, IEnumerable<Term> keys)
    {
        IEnumerable<string> items =
            orders.Zip(keys, (order, key) => (order.Text("type"), order.Text("null_order")) switch
        {
            ("DESCENDING", "NULLS LAST") => $"{key} DESC NULLS LAST",
            ("DESCENDING", _) => $"{key} DESC NULLS FIRST",
            (_, "NULLS FIRST") => $"{key} NULLS FIRST",
            _ => key.Sql,
        });
        return orders.Length == 0 ? "" : $" ORDER BY {SqlText.List(items)}";
    }

    public string Write(string function, IEnumerable<string> arguments) =>
        $"{function}({(IsDistinct ? "DISTINCT " : "")}{SqlText.List(arguments.Select(Guard))}{_inside}){_after}";

    /// <summary>Writes a call without DISTINCT and ORDER BY.</summary>
    public string WriteUnordered(string function, string argument) => $"{function}({Guard(argument)}){_after}";

    /// <summary>Writes a call that collects values. PostgreSQL sorts them to find the distinct ones.</summary>
    public string WriteSorted(string function, params string[] arguments) =>
        IsDistinct && !_isWindow && _inside.Length == 0 && arguments[0].Contains('"')
            ? $"{function}(DISTINCT {SqlText.List(arguments.Select(Guard))} ORDER BY {Guard(arguments[0])}){_after}"
            : Write(function, arguments);

    /// <summary>Writes a call with the same type of result, which refers to no column.</summary>
    public string WriteSample(string function, IEnumerable<string> arguments)
    {
        string order =
            OrderedArgument is { Type.IsForeign: false } value ? $" ORDER BY CAST(NULL AS {value.Type.Sql})" : "";
        return $"{function}({SqlText.List(arguments)}{order}){(_isWindow ? " OVER ()" : "")}";
    }

    /// <summary>DuckDB also computes an argument for the rows that FILTER excludes, where it might fail.</summary>
    private string Guard(string argument)
    {
        string outline = SqlOutline.Of(argument);
        bool mayFail = outline.Contains('"') && (outline.Contains(FunctionRules.OwnPrefix, StringComparison.Ordinal)
            || outline.Contains("error(", StringComparison.Ordinal));

        // With DISTINCT, ORDER BY must repeat the argument. A random condition cannot be repeated.
        return _filter is null || !mayFail || (IsDistinct && _inside.Length > 0)
            || _filter.Outline.Contains("random", StringComparison.Ordinal)
                ? argument
                : $"CASE WHEN {_filter} THEN {argument} END";
    }

    private void RefusePercentile(Translation translation, string function, Term fraction)
    {
        // A list that is NULL would stop the worker.
        if (fraction.Sql.StartsWith("CAST(NULL", StringComparison.Ordinal))
        {
            translation.Refuse("a percentile that is NULL", "Use a number from 0 to 1.");
        }

        if (function == "quantile_cont" && OrderedArgument!.Kind == Kind.Interval)
        {
            translation.Refuse("the function percentile_cont for intervals", "Sort by extract(epoch FROM ...).");
        }

        // DuckDB marks a descending order by the sign of the fraction.
        if (function == "quantile_cont" && IsDescending && fraction.Literal?.Trim('0', '.') == "")
        {
            translation.Refuse("the percentile 0 in descending order", "Use max.");
        }
    }

    private static Term ToOrderedArgument(Translation translation, string function, Term value) =>
        function == "quantile_cont" && value.Type.IsNumber
            ? translation.Casts.Convert(value, Kind.Float8)
            : Casts.ToElement(value);

    private static string WriteWindow(Translation translation, JsonNode call, Func<JsonNode, Term> translate)
    {
        const string BadDistance = "a window frame whose distance is negative or NULL";
        JsonNode[] orders = call.Items("orders");
        Term[] keys = [.. orders.Select(order => translate(order["expression"]!))];
        string bounds = $"{call.Text("start")} {call.Text("end")}";
        string unit = bounds.Contains("_ROWS") ? "ROWS" : bounds.Contains("_GROUPS") ? "GROUPS" : "RANGE";
        string WriteBound(string side)
        {
            if (call[$"{side}_expr"] is not { } node)
            {
                return call.Text(side) switch
                {
                    "UNBOUNDED_PRECEDING" => "UNBOUNDED PRECEDING",
                    "UNBOUNDED_FOLLOWING" => "UNBOUNDED FOLLOWING",
                    _ => "CURRENT ROW",
                };
            }

            if (unit == "RANGE" && keys is [{ Kind: Kind.Numeric or Kind.Interval }])
            {
                throw TableException.NotSupported(
                    "Cairn cannot use RANGE with a distance on this value. Cast it, or use ROWS.");
            }

            Term distance = translate(node);
            if (distance.IsNull || distance.Literal is ['-', ..])
            {
                translation.Refuse(BadDistance, "Use 0 or more.");
            }

            // DuckDB refuses a negative distance in the other units.
            if (unit == "ROWS" && distance is { Literal: null, Type.IsInteger: true } && !translation.Job.Dialect.IsLenient)
            {
                distance = Translation.RefuseIf($"{distance} < 0", BadDistance, "Use 0 or more.", distance);
            }

            // DuckDB's row numbers would overflow.
            if (unit != "RANGE" && distance.Kind == Kind.Int8)
            {
                const long MaxRows = long.MaxValue / 2;
                distance = Term.Cast($"CASE WHEN {distance} > {MaxRows} THEN {MaxRows} ELSE {distance} END", Kind.Int8);
            }

            // The bound can lie outside the range of the key's type.
            distance = distance.Type.IsInteger && keys is [{ Type.IsInteger: true }]
                ? translation.Casts.Convert(distance, Kind.Int8)
                : distance;
            bool isInterval = unit == "RANGE" && distance.Kind == Kind.Untyped && keys is [{ Type.IsNumber: false }];
            distance = isInterval
                ? translation.Casts.Convert(distance, Kind.Interval)
                : translation.Casts.ToEngineValue(distance);
            return $"{distance} {(call.Text(side).Contains("PRECEDING") ? "PRECEDING" : "FOLLOWING")}";
        }

        string[] partitions = [.. call.Items("partitions").Select(node => Comparisons.ToKey(translate(node)).Sql)];
        string exclusion = call.Text("exclude_clause") switch
        {
            "CURRENT_ROW" => " EXCLUDE CURRENT ROW",
            "GROUP" => " EXCLUDE GROUP",
            "TIES" => " EXCLUDE TIES",
            _ => "",
        };
        return (partitions.Length == 0 ? "" : $"PARTITION BY {SqlText.List(partitions)}")
            + $"{WriteOrder(orders, keys.Select(Comparisons.ToKey))} {unit} "
            + $"BETWEEN {WriteBound("start")} AND {WriteBound("end")}{exclusion}";
    }
}
