using System.Text.Json.Nodes;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>Makes values available after GROUP BY that DuckDB does not know to be the same in each group.</summary>
internal static class Groups
{
    // DuckDB refuses the statement if a grouped value is the argument of an aggregate that is missing here.
    private static readonly HashSet<string> Aggregates = [.. """
        any_value arg_max arg_min array_agg avg bool_and bool_or count every first json_agg json_group_array jsonb_agg
        last list max min string_agg sum
        """.Split(' ', '\n')];

    /// <summary>Returns the SQL for a use of a value whose rows are grouped by its sort key.</summary>
    public static Term Refer(Term value, JsonNode? use)
    {
        for (JsonNode? outer = use?.Parent; outer is not null; outer = outer.Parent)
        {
            switch ((outer as JsonObject)?.Text("type"))
            {
                case "GROUPING_FUNCTION":
                    return Comparisons.ToKey(value);
                case "FUNCTION" when Aggregates.Contains(outer.Function()):
                    return value;
                case "SELECT_NODE":
                    return Refer(value, null);
            }
        }

        // The key is NULL in the grouping sets that lack it.
        return new Term($"CASE WHEN {Comparisons.ToKey(value)} IS NOT NULL THEN first({value}) END", value.Type);
    }

    /// <summary>Returns the other columns that a SELECT uses of the tables by whose primary key it groups.</summary>
    /// <param name="select">The SELECT.</param>
    /// <param name="scope">Its tables.</param>
    /// <param name="keys">The SQL of the values that all of its grouping sets have.</param>
    public static IEnumerable<Term> ListDependents(JsonNode select, Scope scope, HashSet<string> keys)
    {
        bool IsGrouped(ScopeColumn column) => keys.Contains(column.Value.Sql);
        HashSet<string>? used = null;
        foreach ((_, string table, IReadOnlyList<ScopeColumn> columns) in scope.Tables)
        {
            if (!columns.Any(column => column.IsKey) || !columns.Where(column => column.IsKey).All(IsGrouped))
            {
                continue;
            }

            used ??= ListNames(select);
            bool usesAll = used.Contains("*") || used.Contains(table);
            foreach (ScopeColumn column in columns.Where(column => usesAll || used.Contains(column.Name)))
            {
                yield return column.Value;
            }
        }
    }

    /// <summary>Returns the SQL by which the scope knows a column, regardless of how the statement names it.</summary>
    public static string Identify(Term value, Scope scope) =>
        scope.Columns.Find(column => SqlText.Name(column.Name) == value.Sql)?.Value.Sql ?? value.Sql;

    private static HashSet<string> ListNames(JsonNode select)
    {
        HashSet<string> names = new(StringComparer.OrdinalIgnoreCase);
        Stack<JsonNode?> open = new([select["select_list"], select["having"], select["modifiers"]]);
        while (open.TryPop(out JsonNode? node))
        {
            IEnumerable<JsonNode?> children = node as JsonArray ?? [];
            if (node is JsonObject item)
            {
                names.UnionWith(item.Text("class") == "STAR" ? ["*"] : item.Texts("column_names").TakeLast(1));
                children = item.Select(field => field.Value);
            }

            foreach (JsonNode? child in children)
            {
                open.Push(child);
            }
        }

        return names;
    }
}
