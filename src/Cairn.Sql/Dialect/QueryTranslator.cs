using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>Translates a query with its WITH clauses and set operations.</summary>
internal sealed class QueryTranslator(Translation translation)
{
    /// <param name="node">The query.</param>
    /// <param name="outer">The names of the enclosing queries.</param>
    /// <param name="needsNames">Whether anything outside the query can see the names of its columns.</param>
    public Relation Translate(JsonNode node, Scope outer, bool needsNames)
    {
        Scope scope = new(outer);
        JsonNode[] clauses = node["cte_map"].Items("map");
        string[] definitions = [.. clauses.Select(clause => Define(clause.Text("key"), clause["value"]!, scope))];
        Relation body = node.Text("type") switch
        {
            "SELECT_NODE" => new SelectTranslator(translation, node, new Scope(scope)).Translate(needsNames),
            "SET_OPERATION_NODE" => TranslateSetOperation(node, scope, needsNames),
            "RECURSIVE_CTE_NODE" => TranslateRecursion(node, scope),
            _ => throw new ForeignSyntaxException("a kind of query"),
        };
        bool isRecursive =
            clauses.Any(clause => clause["value"]!["query"]!["node"]!.Text("type") == "RECURSIVE_CTE_NODE");
        return clauses.Length == 0
            ? body
            : body with { Sql = $"WITH {(isRecursive ? "RECURSIVE " : "")}{SqlText.List(definitions)} {body.Sql}" };
    }

    /// <summary>Applies the column list of an alias, which may be shorter than the row.</summary>
    public ScopeColumn[] Rename(IReadOnlyList<ScopeColumn> columns, string[] aliases)
    {
        if (aliases.Length > columns.Count)
        {
            throw TableException.Invalid(
                SqlCondition.InvalidColumnReference,
                $"An alias names {aliases.Length} columns, but its table has {columns.Count}.");
        }

        string[] names = [.. aliases.Select(alias => translation.IsStrict ? translation.Source.Fold(alias) : alias)];
        string[] unique = Relation.MakeUnique([.. names, .. columns.Skip(names.Length).Select(column => column.Name)]);
        return [.. columns.Select((column, index) => ScopeColumn.Of(unique[index], column.Value.Type) with
        {
            Label = index < names.Length ? names[index] : column.Label,
            Synonym = index < names.Length ? null : column.Synonym,
        })];
    }

    private static string WriteNames(IEnumerable<ScopeColumn> columns) =>
        SqlText.List(columns.Select(column => SqlText.Name(column.Name)));

    private string Define(string name, JsonNode clause, Scope scope)
    {
        Relation rows = Translate(clause["query"]!["node"]!, scope, needsNames: true);
        ScopeColumn[] columns = Rename(rows.Columns, [.. clause.Texts("aliases").Take(rows.Columns.Count)]);
        scope.Queries[name] = () => columns;
        string storage = clause.Text("materialized") switch
        {
            "CTE_MATERIALIZE_ALWAYS" => "MATERIALIZED ",
            "CTE_MATERIALIZE_NEVER" => "NOT MATERIALIZED ",
            _ => "",
        };
        return $"{SqlText.Name(name)}({WriteNames(columns)}) AS {storage}({rows.Sql})";
    }

    private Relation TranslateSetOperation(JsonNode node, Scope scope, bool needsNames)
    {
        string operation = node.Text("setop_type");
        if (operation is not ("UNION" or "EXCEPT" or "INTERSECT"))
        {
            throw new ForeignSyntaxException("UNION BY NAME");
        }

        Relation left = Translate(node["left"]!, scope, needsNames);
        Relation right = Translate(node["right"]!, scope, needsNames: false);
        Relation rows = Combine(left, operation + (node.Flag("setop_all") ? " ALL" : ""), right);
        return new SelectTranslator(translation, node, new Scope(scope)).Modify(rows);
    }

    private Relation Combine(Relation left, string operation, Relation right, bool isRecursive = false)
    {
        if (left.Columns.Count != right.Columns.Count)
        {
            throw TableException.Invalid(
                SqlCondition.SyntaxError, $"Both sides of {operation} must have the same number of columns.");
        }

        Term[][] pairs = [.. left.Columns.Zip(right.Columns, (first, second) => new[] { first.Value, second.Value })];
        SqlType?[] types = [.. pairs.Select(pair => translation.Comparisons.FindCommonType(pair))];
        Term Convert(Term value, SqlType? type)
        {
            Term converted =
                type is null ? translation.Casts.ToEngineValue(value) : translation.Casts.Convert(value, type);
            return isRecursive && operation == "UNION" ? Comparisons.Normalize(converted) : converted;
        }

        string Write(Relation side) =>
            side.Select([.. side.Columns.Zip(types, (column, type) => Convert(column.Value, type))]).Sql;
        SqlType FindType(Term[] pair, SqlType? type) => pair.All(value => value.IsNull) ? Kind.Untyped : type
            ?? translation.Delegate(pair, values => $"coalesce({SqlText.List(values)})").Type;
        ScopeColumn[] columns = [.. left.Columns.Select((column, index) =>
            column with { Value = new Term(column.Value.Sql, FindType(pairs[index], types[index])) })];
        string sql = isRecursive || operation == "UNION ALL" || !columns.Any(column => Groups.NeedsKey(column.Value))
            ? $"({Write(left)}) {operation} ({Write(right)})"
            : CombineByKeys(Write(left), operation, Write(right), columns);
        return new Relation(sql, columns);
    }

    /// <summary>Writes a set operation that compares the sort keys of the rows, but returns their values.</summary>
    private static string CombineByKeys(string left, string operation, string right, ScopeColumn[] columns)
    {
        const string Side = "\"cairn side\"";
        string equal = $"PARTITION BY {SqlText.List(columns.Select(column => Comparisons.ToKey(column.Value).Sql))}";
        string number = $"row_number() OVER ({equal} ORDER BY {Side})";
        string matches = $"sum({Side}) OVER ({equal})";
        string condition = operation switch
        {
            "UNION" => $"{number} = 1",
            "INTERSECT" => $"{Side} = 0 AND {number} = 1 AND {matches} > 0",
            "INTERSECT ALL" => $"{Side} = 0 AND {number} <= {matches}",
            "EXCEPT" => $"{number} = 1 AND {matches} = 0",
            _ => $"{Side} = 0 AND {number} > {matches}",
        };
        return $"SELECT {WriteNames(columns)} FROM "
            + $"(SELECT *, 0 AS {Side} FROM ({left}) UNION ALL SELECT *, 1 FROM ({right})) QUALIFY {condition}";
    }

    private Relation TranslateRecursion(JsonNode node, Scope scope)
    {
        if (node.Items("key_targets").Length > 0)
        {
            throw new ForeignSyntaxException("USING KEY");
        }

        if (!translation.Job.Dialect.IsLenient)
        {
            RecursionRules.Check(node, translation.Source.Syntax);
        }

        // The first rows determine the types, but a numeric can gain digits in each step.
        string operation = node.Flag("union_all") ? "UNION ALL" : "UNION";
        Relation left = Translate(node["left"]!, scope, needsNames: true);
        Relation start = left.Select(
            [.. left.Columns.Select(column => translation.Casts.Convert(column.Value, column.Value.Kind switch
        {
            Kind.Decimal => Kind.Numeric,
            Kind.Untyped when !column.Value.IsNull => Kind.Text,
            _ => column.Value.Type,
        }))]);
        bool isRead = false;
        Scope inner = new(scope);
        inner.Queries[node.Text("cte_name")] = () =>
        {
            isRead = true;
            return Rename(start.Columns, [.. node.Texts("aliases").Take(start.Columns.Count)]);
        };
        Relation step = Translate(node["right"]!, inner, needsNames: false);
        if (isRead && step.Columns.Count == start.Columns.Count)
        {
            for (int index = 0; index < start.Columns.Count && !translation.Job.Dialect.IsLenient; index++)
            {
                RecursionRules.CheckType(start.Columns[index], step.Columns[index].Value, translation.IsStrict);
            }

            step = step.Select([.. step.Columns.Zip(
                start.Columns, (value, first) => translation.Casts.Convert(value.Value, first.Value.Type))]);
        }

        if (operation == "UNION" && start.Columns.Any(column => column.Value.Kind == Kind.Numeric))
        {
            translation.Warnings.Add("A recursive UNION drops the trailing zeros of numeric values. Use UNION ALL.");
        }

        return Combine(isRead ? start : left, operation, step, isRecursive: true);
    }
}
