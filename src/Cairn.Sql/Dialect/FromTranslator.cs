using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>Translates a FROM clause, and adds its tables and columns to a scope.</summary>
internal sealed class FromTranslator(Translation translation, Scope scope)
{
    private int _unnamedCount;

    public static string WriteSample(string keyword, JsonNode? sample)
    {
        if (sample is null)
        {
            return "";
        }

        string method =
            sample.Text("method") switch { "Bernoulli" => "bernoulli", "System" => "system", _ => "reservoir" };
        string seed = (long?)sample["seed"] is >= 0 and var given ? $" REPEATABLE ({given})" : "";
        return $" {keyword} {method}({(double)sample["sample_size"]!["value"]!} "
            + $"{(sample.Flag("is_percentage") ? "PERCENT" : "ROWS")}){seed}";
    }

    public string Translate(JsonNode table)
    {
        switch (table.Text("type"))
        {
            case "EMPTY":
                return "";
            case "JOIN":
                return TranslateJoin(table);
            case "BASE_TABLE":
                return TranslateTable(table);
            case "SUBQUERY":
                // The tree does not show which subquery has the keyword.
                scope.YieldsToAliases = !translation.HasLateral;
                Relation rows = translation.Queries.Translate(table["subquery"]!["node"]!, scope, needsNames: true);
                scope.YieldsToAliases = false;
                string unnamed =
                    $"unnamed_subquery{(table.Text("alias").Length > 0 || ++_unnamedCount == 1 ? "" : _unnamedCount)}";
                return Add(table, $"({rows.Sql})", unnamed, rows.Columns);
            case "EXPRESSION_LIST":
                return TranslateValues(table);
            case "TABLE_FUNCTION":
                return TranslateFunction(table);
            default:
                throw new ForeignSyntaxException("PIVOT, DESCRIBE or SUMMARIZE");
        }
    }

    private static ScopeColumn[] ToColumns(IReadOnlyList<ResultColumn> columns) =>
        [.. columns.Select(column => ScopeColumn.Of(column.Name, SqlType.Parse(column.Type)))];

    /// <summary>Adds a source under its alias, or else under the given name.</summary>
    private string Add(JsonNode table, string sql, string name, IReadOnlyList<ScopeColumn> columns)
    {
        bool keepsName = table.Text("type") == "BASE_TABLE" && table.Text("alias").Length == 0;
        name = table.Text("alias") is { Length: > 0 } alias ? alias : name;
        string schema = keepsName ? table.Text("schema_name") : "";

        // Two tables of different schemas can have the same name.
        string qualifier = schema.Length > 0 ? $"{SqlText.Name(schema)}.{SqlText.Name(name)}" : SqlText.Name(name);
        ScopeColumn[] renamed = translation.Queries.Rename(columns, table.Texts("column_name_alias"));
        ScopeColumn[] qualified = [.. renamed.Zip(columns, (column, original) => column with
        {
            Value = column.Value with { Sql = $"{qualifier}.{column.Value}" },
            IsKey = original.IsKey && table.Text("type") == "BASE_TABLE",
        })];
        scope.Tables.Add((schema.Length > 0 ? schema : TableName.DefaultNamespace, name, qualified));
        scope.Columns.AddRange(qualified);
        bool keepsColumns = table.Text("type") == "BASE_TABLE" && table.Texts("column_name_alias").Length == 0;
        string names = keepsColumns ? "" : $"({SqlText.List(renamed.Select(column => column.Value.Sql))})";
        return $"{sql}{(keepsName ? "" : $" AS {SqlText.Name(name)}{names}")}"
            + $"{WriteSample("TABLESAMPLE", table["sample"])}";
    }

    private string TranslateTable(JsonNode table)
    {
        string[] names = [.. new[] { table.Text("catalog_name"), table.Text("schema_name"), table.Text("table_name") }
            .Where(name => name.Length > 0)];
        string sql = string.Join('.', names.Select(SqlText.Name));
        IReadOnlyList<ScopeColumn> columns = (names is [var only] ? scope.FindQuery(only) : null)
            ?? Describe(sql, names);
        return Add(table, sql, names[^1], columns);
    }

    private ScopeColumn[] Describe(string sql, string[] names)
    {
        ScopeColumn[] columns =
            ToColumns(translation.Describe($"SELECT * FROM {sql}") ?? throw new ForeignSyntaxException("a table"));
        string name = names.Length > 1 ? sql : $"{SqlText.Name(TableName.DefaultNamespace)}.{sql}";
        return translation.Job.Traits.GetValueOrDefault(name.ToLowerInvariant())?.ApplyTo(columns) ?? columns;
    }

    /// <summary>Adds a function whose columns have their own names. Each one is given as a list of its values.</summary>
    private string AddLists(JsonNode table, string name, ScopeColumn[] lists, bool isNumbered)
    {
        Term numbers = new($"generate_series(1, len({lists[0].Value}))", SqlType.ArrayOf(Kind.Int8));
        ScopeColumn[] all = isNumbered ? [.. lists, new("ordinality", numbers)] : lists;
        ScopeColumn[] columns = [.. all.Select(list => ScopeColumn.Of(list.Name, list.Value.Type.Element!))];

        // The name of a function with one column also means that column.
        if (lists.Length == 1 && !isNumbered)
        {
            columns[0] = columns[0] with { Synonym = table.Text("alias") is { Length: > 0 } alias ? alias : name };
        }

        return Add(table, $"(SELECT {SqlText.List(all.Select(list => $"unnest({list.Value})"))})", name, columns);
    }

    private string TranslateValues(JsonNode table)
    {
        Term[][] rows = [.. table.Items("values").Select(row =>
            row.AsArray().Select(cell => translation.Expressions.Translate(cell!, scope)).ToArray())];
        List<ScopeColumn> columns = [];
        for (int index = 0; index < rows[0].Length; index++)
        {
            Term[] cells = [.. rows.Select(row => row[index])];
            SqlType? common =
                cells.All(cell => cell.IsNull) ? Kind.Untyped : translation.Comparisons.FindCommonType(cells);
            foreach (Term[] row in rows)
            {
                row[index] = common is null
                    ? translation.Casts.ToEngineValue(row[index])
                    : translation.Casts.Convert(row[index], common);
            }

            common ??= translation.Delegate(
                [.. cells.DistinctBy(cell => cell.Type)], values => $"coalesce({SqlText.List(values)})").Type;
            string[] names = [$"col{index}", $"column{index + 1}"];
            columns.Add(ScopeColumn.Of(
                names[translation.IsStrict ? 1 : 0], common) with { Synonym = names[translation.IsStrict ? 0 : 1] });
        }

        string list = SqlText.List(rows.Select(row => $"({SqlText.List(row.Select(cell => cell.Sql))})"));
        return Add(table, $"(VALUES {list})", "valueslist", columns);
    }

    private string TranslateFunction(JsonNode table)
    {
        JsonNode call = table["function"]!;
        string name = call.Function();
        if (call.Items("children").Any(child => child.Text("alias").Length > 0))
        {
            throw new ForeignSyntaxException("a named argument of a table function");
        }

        Term[] arguments = [.. call.Items("children").Select(child => translation.Expressions.Translate(child, scope))];
        bool isNumbered = table.Text("with_ordinality") == "WITH_ORDINALITY";
        string numbering = isNumbered ? " WITH ORDINALITY" : "";
        if (new JsonCalls(translation).ListColumns(name, arguments) is { } lists)
        {
            return AddLists(table, name, lists, isNumbered);
        }

        ArrayCalls arrays = new(translation);

        // A series of integers can be too long for a list.
        (string Call, SqlType Type)? series = name == "generate_series" ? arrays.FindSeries(arguments) : null;
        if (series is null && arrays.ListRows(name, arguments) is { } list)
        {
            series = ($"unnest({list})", list.Type.Element!);
        }

        if (series is not var (rows, type))
        {
            string Write(IEnumerable<string> values) => $"{SqlText.Name(name)}({SqlText.List(values)}){numbering}";
            Term[] plain = [.. arguments.Select(translation.Casts.ToEngineValue)];
            IReadOnlyList<ResultColumn> found =
                translation.Probe(plain, (values, samples) => $"SELECT f.* FROM {samples}, {Write(values)} AS f")
                ?? throw new ForeignSyntaxException($"a form of {name}");
            return Add(table, Write(plain.Select(value => value.Sql)), name, ToColumns(found));
        }

        // In PostgreSQL, the alias of the function also names its only column.
        ScopeColumn value =
            ScopeColumn.Of(table.Text("alias") is { Length: > 0 } alias ? alias : name, type) with { Synonym = name };
        string select = $"SELECT {Term.Cast("\"cairn value\"", type)}{(isNumbered ? ", \"cairn number\"" : "")} "
            + $"FROM {rows}{numbering} AS \"cairn rows\"(\"cairn value\"{(isNumbered ? ", \"cairn number\"" : "")})";
        return Add(table, $"({select})", name, isNumbered ? [value, ScopeColumn.Of("ordinality", Kind.Int8)] : [value]);
    }

    private string TranslateJoin(JsonNode join)
    {
        int start = scope.Columns.Count;
        int firstTable = scope.Tables.Count;
        string left = Translate(join["left"]!);
        int middle = scope.Columns.Count;
        int tableCount = scope.Tables.Count;
        string right = Translate(join["right"]!);
        string kind = join.Text("join_type");
        Range optional =
            (kind is "RIGHT" or "FULL" ? firstTable : tableCount)..(kind is "LEFT" or "FULL" ? ^0 : tableCount);
        scope.OptionalTables.UnionWith(scope.Tables[optional].Select(table => table.Columns));
        string style = join.Text("ref_type");
        string[] shared = style == "NATURAL"
            ? [.. scope.Columns[start..middle].Select(column => column.Name)
                .Intersect(scope.Columns[middle..].Select(column => column.Name), StringComparer.OrdinalIgnoreCase)]
            : join.Texts("using_columns");
        string condition = join["condition"] is { } test
            ? $" ON {OwnCalls.KeepOrder(translation.Expressions.TranslateCondition(test, scope).Sql)}"
            : shared.Length > 0 ? $" USING ({SqlText.List(shared.Select(SqlText.Name))})" : " ON true";
        if (kind is "SEMI" or "ANTI")
        {
            scope.Columns.RemoveRange(middle, scope.Columns.Count - middle);
            scope.Tables.RemoveRange(tableCount, scope.Tables.Count - tableCount);
        }
        else
        {
            MergeColumns(shared, kind, start, middle);
        }

        return style switch
        {
            _ when join["sample"] is not null => throw new ForeignSyntaxException("a sample of a join"),
            "CROSS" or "POSITIONAL" => $"({left} {style} JOIN {right})",
            _ when kind is "INNER" or "LEFT" or "RIGHT" or "FULL" or "SEMI" or "ANTI" =>
                $"({left} {(style == "ASOF" ? "ASOF " : "")}{kind} JOIN {right}{condition})",
            _ => throw new ForeignSyntaxException("a kind of join"),
        };
    }

    /// <summary>In PostgreSQL, the columns of USING come first in the row of a join.</summary>
    private void MergeColumns(string[] shared, string kind, int start, int middle)
    {
        List<ScopeColumn> left = scope.Columns[start..middle];
        List<ScopeColumn> right = scope.Columns[middle..];
        static ScopeColumn Take(List<ScopeColumn> side, string name)
        {
            ScopeColumn column =
                side.Find(each => ScopeColumn.AreSame(each.Name, name)) ?? throw TableException.Invalid(
                SqlCondition.UndefinedColumn, $"The column \"{name}\" of USING must exist on both sides of the join.");
            side.Remove(column);
            return column;
        }

        List<ScopeColumn> merged = [];
        foreach (string name in shared.Distinct(StringComparer.OrdinalIgnoreCase))
        {
            ScopeColumn first = Take(left, name);
            Term[] sides = [first.Value, Take(right, name).Value];
            bool needsZone = translation.Clock != Clock.Utc && sides.Count(side => side.Kind == Kind.TimestampTz) == 1;
            if (needsZone || sides.Any(side => side.Kind == Kind.Numeric || side.Type.HasJson)
                || Comparisons.MixesText([.. sides.Select(side => side.Type.Element ?? side.Type)]))
            {
                throw TableException.NotSupported(
                    $"Cairn cannot join with USING on the types of \"{name}\". Use ON instead.");
            }

            Term value = kind == "FULL"
                ? translation.Delegate(sides, values => $"coalesce({SqlText.List(values)})")
                : sides[kind == "RIGHT" ? 1 : 0];
            merged.Add(first with { Value = value });
        }

        scope.Columns.RemoveRange(start, scope.Columns.Count - start);
        scope.Columns.AddRange([.. merged, .. left, .. right]);
    }
}
