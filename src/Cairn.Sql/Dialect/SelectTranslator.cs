using System.Text;
using System.Text.Json.Nodes;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>Translates the clauses of one SELECT.</summary>
internal sealed class SelectTranslator(Translation translation, JsonNode node, Scope scope)
{
    public Relation Translate(bool needsNames)
    {
        string from = new FromTranslator(translation, scope).Translate(node["from_table"]!);
        JsonNode[] list = node.Items("select_list");
        foreach (JsonNode item in list.Where(item => item.Text("alias").Length > 0))
        {
            scope.Aliases[item.Text("alias")] = item;
        }

        StringBuilder clauses = new(from.Length == 0 ? "" : $" FROM {from}");
        clauses.Append(OwnCalls.KeepOrder(WriteCondition("WHERE", "where_clause")));
        SelectList select = new(translation, scope, needsNames);
        ScopeColumn[] items = select.Translate(list);
        clauses.Append(WriteGroups(items));
        items = scope.NumericGroups.Count + scope.KeyedGroups.Count > 0 ? select.Translate(list) : items;
        items = Array.ConvertAll(items, item =>
            scope.KeyedGroups.Contains(item.Value.Sql) ? item with { Value = Groups.Refer(item.Value, null) } : item);
        clauses.Append(WriteCondition("HAVING", "having")).Append(WriteCondition("QUALIFY", "qualify"));
        clauses.Append(FromTranslator.WriteSample("USING SAMPLE", node["sample"]));

        string distinct = "";
        if (FindModifier("DISTINCT_MODIFIER") is { } modifier)
        {
            string[] keys = [.. modifier.Items("distinct_on_targets").Select(target => FindKey(target, items).Sql)];
            if (keys.Length == 0 && items.Any(item => item.Value.Type.HasJson))
            {
                keys = [.. items.Select((_, index) => KeyAt(index + 1, items).Sql)];
            }

            distinct = keys.Length == 0 ? "DISTINCT " : $"DISTINCT ON ({SqlText.List(keys)}) ";
            items = keys.Length == 0
                ? [.. items.Select(item => item with { Value = Comparisons.Normalize(item.Value) })]
                : items;
        }

        string[] names = Relation.MakeUnique(items.Select(item => translation.IsStrict ? item.Label : item.Name));
        IEnumerable<string> cells = items.Zip(names, (item, name) => $"{item.Value} AS {SqlText.Name(name)}");
        return new Relation(
            $"SELECT {distinct}{SqlText.List(cells)}{clauses}{WriteOrder(items)}{WriteLimit()}",
            [.. items.Zip(names, (item, name) => item with
            {
                Name = name,
                Value = item.Value with { Sql = SqlText.Name(name), Unpadded = null, Literal =
                    FindUntypedLiteral(item.Value) },
            })]);
    }

    /// <summary>Applies ORDER BY and LIMIT to the rows of a set operation.</summary>
    public Relation Modify(Relation rows)
    {
        if (node.Items("modifiers").Length == 0)
        {
            return rows;
        }

        ScopeColumn[] items = [.. rows.Columns];
        if (FindModifier("ORDER_MODIFIER").Items("orders")
            .Any(order =>
                order["expression"]!.Text("class") != "STAR" && FindPosition(order["expression"]!, items) is null))
        {
            throw new ForeignSyntaxException("an expression in the ORDER BY of a set operation");
        }

        return rows with { Sql = $"SELECT * FROM ({rows.Sql}){WriteOrder(items)}{WriteLimit()}" };
    }

    private static string? FindUntypedLiteral(Term value) => value.Kind == Kind.Untyped ? value.Literal : null;

    /// <summary>
    /// Returns the position of the result column that a number or a name in ORDER BY or GROUP BY refers to.
    /// </summary>
    private static int? FindPosition(JsonNode key, ScopeColumn[] items)
    {
        if (key.Text("class") == "CONSTANT" && key["value"]!["type"]!.Text("id") == "INTEGER")
        {
            return (int)key["value"]!["value"]!;
        }

        if (key.Texts("column_names") is not [var name])
        {
            return key.Text("class") == "POSITIONAL_REFERENCE" ? (int)key["index"]! : null;
        }

        int index = Array.FindIndex(items, item => ScopeColumn.AreSame(item.Name, name));
        index = index >= 0 ? index : Array.FindIndex(items, item => ScopeColumn.AreSame(item.Synonym, name));
        return index >= 0 ? index + 1 : null;
    }

    private static Term KeyAt(int position, ScopeColumn[] items) =>
        items.ElementAtOrDefault(position - 1)?.Value is { Literal: null } value
        && (value.Kind is Kind.Numeric or Kind.Interval || value.Type.HasJson)
            ? Comparisons.ToKey(value)
            : Term.Of(position);

    private JsonNode? FindModifier(string type) =>
        node.Items("modifiers").FirstOrDefault(modifier => modifier.Text("type") == type);

    private string WriteCondition(string keyword, string clause) =>
        node[clause] is { } condition
            ? $" {keyword} {translation.Expressions.TranslateCondition(condition, scope)}"
            : "";

    private Term FindKey(JsonNode key, ScopeColumn[] items) => FindPosition(key, items) is { } position
        ? KeyAt(position, items)
        : WriteAsExpression(Comparisons.ToKey(translation.Expressions.Translate(key, scope)));

    /// <summary>
    /// DuckDB refuses a plain literal as a key, but the translator may have computed one from an expression.
    /// </summary>
    private static Term WriteAsExpression(Term key) =>
        key.Sql is ['\'' or (>= '0' and <= '9'), ..] ? Term.Cast(key.Sql, key.Type) : key;

    private string WriteGroups(ScopeColumn[] items)
    {
        if (node.Text("aggregate_handling") == "FORCE_AGGREGATES")
        {
            return " GROUP BY ALL";
        }

        List<string> keys = [];
        List<Term> values = [];
        foreach (JsonNode key in node.Items("group_expressions"))
        {
            // Unlike in ORDER BY, a column of the FROM clause comes before a result column.
            int? position = key.Texts("column_names") is [_] name && scope.FindColumn(name) is not null
                ? null
                : FindPosition(key, items);
            Term? value = position is null
                ? translation.Expressions.Translate(key, scope)
                : items.ElementAtOrDefault(position.Value - 1)?.Value;
            keys.Add(value switch
            {
                { Type.HasJson: true } => Comparisons.ToKey(value).Sql,
                null or { Kind: not Kind.Numeric } when position is not null => $"{position}",
                _ => WriteAsExpression(Comparisons.Normalize(value!)).Sql,
            });
            values.Add(value ?? Term.Null);
        }

        scope.NumericGroups.UnionWith(
            values.Where(value => value is { Kind: Kind.Numeric, Literal: null }).Select(value => value.Sql));
        scope.KeyedGroups.UnionWith(values.Where(value => value.Type.HasJson).Select(value => value.Sql));
        int[][] members = [.. node.Items("group_sets").Select(set => set.AsArray().GetValues<int>().ToArray())];
        string[] grouped = [.. values.Select(value => Groups.Identify(value, scope))];
        HashSet<string> always = [.. grouped.Where((_, index) => members.All(set => set.Contains(index)))];
        string[] dependents = [.. Groups.ListDependents(node, scope, always).Select(value => value.Sql).Except(grouped)];
        string[] sets = [.. members.Select(set => SqlText.List([.. set.Select(index => keys[index]), .. dependents]))];
        return sets switch
        {
            [] => "",
            [{ Length: > 0 } only] => $" GROUP BY {only}",
            _ => $" GROUP BY GROUPING SETS ({SqlText.List(sets.Select(set => $"({set})"))})",
        };
    }

    private string WriteOrder(ScopeColumn[] items)
    {
        JsonNode[] orders = FindModifier("ORDER_MODIFIER").Items("orders");
        return orders is [var all] && all["expression"] is { } star && star.Text("class") == "STAR"
            && star["expr"] is null
            ? CallClauses.WriteOrder([.. items.Select(_ => all)], items.Select((_, index) => KeyAt(index + 1, items)))
            : CallClauses.WriteOrder(orders, orders.Select(order => FindKey(order["expression"]!, items)));
    }

    private string WriteLimit()
    {
        if (FindModifier("LIMIT_PERCENT_MODIFIER") is not null)
        {
            throw new ForeignSyntaxException("LIMIT with a percentage");
        }

        string Write(string keyword, JsonNode? count) => count is null
            ? ""
            : $" {keyword} {translation.Casts.Convert(translation.Expressions.Translate(count, scope), Kind.Int8)}";
        JsonNode? limit = FindModifier("LIMIT_MODIFIER");
        return Write("LIMIT", limit?["limit"]) + Write("OFFSET", limit?["offset"]);
    }
}
