using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Parsing;

namespace Cairn.Sql.Dialect;

/// <summary>Refuses the recursive terms that PostgreSQL refuses. In DuckDB, many of them never end.</summary>
/// <remarks>
/// A reference outside the recursive term looks like a table in DuckDB's tree, so it is refused when the names of the
/// statement are resolved.
/// See: checkWellFormedRecursion in PostgreSQL's parse_cte.c, and parseCheckAggregates in its parse_agg.c.
/// </remarks>
internal sealed class RecursionRules
{
    private readonly string _name;
    private bool _isRead;

    private RecursionRules(string name) => _name = name;

    /// <param name="recursion">The UNION of a recursive WITH query.</param>
    /// <param name="source">The statement, because DuckDB's parser drops FOR UPDATE after a UNION.</param>
    public static void Check(JsonNode recursion, ParsedSql source)
    {
        if (source.Tokens.Exists(token => IsLockedUnion(token.Children)))
        {
            throw TableException.NotSupported("A UNION cannot have FOR UPDATE or FOR SHARE. Omit that clause.");
        }

        RecursionRules rules = new(recursion.Text("cte_name"));
        if (!recursion["cte_map"].Items("map").Any(clause => rules.IsName(clause.Text("key"))))
        {
            rules.Visit(recursion["right"], place: null);
        }
    }

    /// <summary>Refuses a column whose type cannot hold the values of the next step.</summary>
    /// <remarks>Without PostgreSQL's semantics, a step can have a wider type only because DuckDB chose it.</remarks>
    public static void CheckType(ScopeColumn start, Term step, bool isStrict)
    {
        bool isNarrow = (start.Value.Kind, step.Kind) switch
        {
            ( >= Kind.Int2 and <= Kind.Int8, Kind.Decimal or Kind.Numeric) or (Kind.Date, Kind.Timestamp) => true,
            ( >= Kind.Int2 and <= Kind.Numeric, Kind.Float4 or Kind.Float8) or (Kind.Int4, Kind.Int8) => isStrict,
            _ => false,
        };
        if (isNarrow)
        {
            throw TableException.Invalid(
                SqlCondition.DatatypeMismatch,
                $"The column {start.Label} of a recursive query has a wider type in the recursive term than in the "
                + "first term. Cast it to the same type in both.");
        }
    }

    private static bool IsLockedUnion(List<SqlNode> nodes) => nodes.SkipWhile(node => node.Keyword != "union")
        .SkipWhile(node => node.Keyword != "for").ElementAtOrDefault(1)?.Word is "update" or "share" or "no" or "key";

    /// <summary>Returns the construct that forbids a reference in one field of a node, or null.</summary>
    private static string? FindPlace(JsonObject node, string field)
    {
        bool isSide = field is "left" or "right";
        return (node.Text("join_type"), node.Text("setop_type"), field) switch
        {
            (_, _, "subquery") when node.Text("class") == "SUBQUERY" => "a subquery outside FROM",
            ("LEFT", _, "right") or ("RIGHT", _, "left") => "the nullable side of an outer join",
            ("FULL" or "OUTER", _, _) when isSide => "a full join",
            (_, "EXCEPT", "right") => "the right side of EXCEPT",
            (_, "EXCEPT" or "INTERSECT", _) when isSide && node.Flag("setop_all") => $"{node.Text("setop_type")} ALL",
            _ => null,
        };
    }

    /// <summary>An aggregate in a subquery belongs to the outer query if it reads only that query's columns.</summary>
    private static bool HasAggregate(JsonNode select)
    {
        JsonObject[] nodes = [.. new[] { select["select_list"], select["having"], select["modifiers"] }
            .SelectMany(clause => clause.Descend())];
        return nodes.Any(IsAggregate) || nodes.Select(node => node["subquery"]?["node"]).Any(inner =>
            inner?["from_table"]?.Text("type") == "EMPTY" && inner["select_list"].Descend().Where(IsAggregate)
                .Any(call => call.Descend().Any(node => node.Text("class") == "COLUMN_REF")));
    }

    private static bool IsAggregate(JsonNode node) => Groups.IsAggregate(node)
        || (node.Text("class") == "FUNCTION" && node.Function().EndsWith("_agg", StringComparison.Ordinal));

    private bool IsName(string name) => ScopeColumn.AreSame(name, _name);

    private void Visit(JsonNode? node, string? place)
    {
        foreach (JsonNode? element in node as JsonArray ?? [])
        {
            Visit(element, place);
        }

        if (node is not JsonObject item)
        {
            return;
        }

        if (item.Text("type") == "BASE_TABLE" && item.Text("schema_name") == "" && IsName(item.Text("table_name")))
        {
            CheckReference(item, place);
        }

        // An inner WITH query of the same name hides the recursive one from all that follows it.
        foreach (JsonNode clause in item["cte_map"].Items("map"))
        {
            JsonNode query = clause["value"]!["query"]!["node"]!;
            if (!IsName(query.Text("cte_name")))
            {
                Visit(query, place);
            }

            if (IsName(clause.Text("key")))
            {
                return;
            }
        }

        foreach ((string field, JsonNode? child) in item.Where(pair => pair.Key != "cte_map"))
        {
            Visit(child, place ?? FindPlace(item, field));
        }
    }

    private void CheckReference(JsonObject table, string? place)
    {
        string? problem = place is not null ? $"refer to itself in {place}. Read it in FROM, alone or in an inner join"
            : _isRead ? "refer to itself more than once. Combine the steps in a LATERAL subquery"
            : HasAggregate(table.Ascend().Last()) ? "aggregate its own rows. Aggregate them in the outer query"
            : null;
        if (problem is not null)
        {
            throw TableException.Invalid(
                SqlCondition.InvalidRecursion, $"The recursive query {_name} must not {problem}.");
        }

        _isRead = true;
    }
}
