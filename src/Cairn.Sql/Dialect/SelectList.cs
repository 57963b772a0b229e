using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>Translates a select list. It expands each *, and gives each column an explicit name.</summary>
/// <param name="translation">The statement's state.</param>
/// <param name="scope">The columns of the FROM clause.</param>
/// <param name="needsNames">Whether anything outside the query can see the names of its columns.</param>
internal sealed class SelectList(Translation translation, Scope scope, bool needsNames)
{
    /// <summary>The value of each returned column is its expression. Its name is not unique yet.</summary>
    public ScopeColumn[] Translate(JsonNode[] items)
    {
        List<ScopeColumn> columns = [];
        foreach (JsonNode item in items)
        {
            // For ARRAY(SELECT ...), DuckDB's parser copies the sort keys into the list. They prefer a result column.
            bool sortsByResult = item.Text("alias").StartsWith("__array_internal_idx", StringComparison.Ordinal)
                && ColumnBinder.ReadNames(item, translation.Source) is [var name]
                && ScopeColumn.Match(columns.Take(1), name).Length > 0;
            columns.AddRange(
                sortsByResult ? [new(item.Text("alias"), columns[0].Value)] : Translate(NameElement(item)));
        }

        return [.. columns];
    }

    /// <summary>For ARRAY(... UNION ...), DuckDB's parser collects COLUMNS(*), which is the only column.</summary>
    private JsonNode NameElement(JsonNode item)
    {
        if (item["else_expr"].Items("children") is not [var star] || !star.Flag("columns")
            || scope.Columns.Count != 1 || translation.Source.Find(item) is not null
            || item["else_expr"]!.Function() != "array_agg")
        {
            return item;
        }

        JsonNode copy = item.DeepClone();
        foreach (JsonNode? call in new[] { copy["else_expr"], copy["case_checks"]![0]!["when_expr"]!["children"]![0] })
        {
            call!["children"]![0] = new JsonObject { ["class"] = "POSITIONAL_REFERENCE", ["index"] = 1 };
        }

        return copy;
    }

    private IEnumerable<ScopeColumn> Translate(JsonNode item)
    {
        if (item.Text("class") == "STAR")
        {
            return Expand(item);
        }

        if (item.Function() == "unnest" && ExpandStruct(item) is { } fields)
        {
            return fields;
        }

        Term value = translation.Expressions.Translate(item, scope);
        if (item.Text("alias") is { Length: > 0 } alias)
        {
            return [new ScopeColumn(translation.IsStrict ? translation.Source.Fold(alias) : alias, value)];
        }

        if (ColumnBinder.ReadNames(item, translation.Source) is [.., var last] names)
        {
            string written = translation.IsStrict ? last : item.Texts("column_names")[^1];
            ScopeColumn? column = scope.FindAnyColumn(names);
            bool isRenamed = column is not null && column.Label != last && ScopeColumn.AreSame(column.Name, last);
            return [new ScopeColumn(isRenamed ? column!.Name : column is null ? written : last, value)];
        }

        string label = ColumnLabels.Find(translation, item);
        return translation.IsStrict || !needsNames
            ? [new ScopeColumn(label, value) { Synonym = ColumnLabels.FindStored(item, label) }]
            : [new ScopeColumn(translation.PrintName(item), value) { Synonym = label }];
    }

    /// <summary>
    /// DuckDB's unnest turns a struct into one column for each field. Returns null for any other argument.
    /// </summary>
    private IEnumerable<ScopeColumn>? ExpandStruct(JsonNode call)
    {
        if (call.Items("children") is not [var argument])
        {
            throw new ForeignSyntaxException("unnest with options");
        }

        if (argument.Text("class") != "COLUMN_REF" && argument.Function() is not ("struct_pack" or "row"))
        {
            return null;
        }

        Term record = translation.Expressions.Translate(argument, scope);
        if (!record.Type.IsForeign)
        {
            return null;
        }

        IReadOnlyList<ResultColumn> fields =
            translation.Probe([record], (values, table) => $"SELECT unnest({values[0]}) FROM {table}")
            ?? throw new ForeignSyntaxException("unnest of this value");
        return record.Type.Sql is ['S', 'T', 'R', .., ')']
            ? fields.Select(field => new ScopeColumn(
                field.Name,
                new Term($"struct_extract({record}, {SqlText.Text(field.Name)})", SqlType.Parse(field.Type))))
            : null;
    }

    private IEnumerable<ScopeColumn> Expand(JsonNode star)
    {
        string table = star.Text("relation_name");
        IReadOnlyList<ScopeColumn>? columns = table.Length == 0
            ? scope.Columns
            : scope.FindTable(table);
        if (columns is null or [] || star["expr"] is not null || star.Flag("columns")
            || star.Items("qualified_exclude_list").Length + star.Items("rename_list").Length > 0)
        {
            throw new ForeignSyntaxException("a form of * or COLUMNS");
        }

        string[] excluded = star.Texts("exclude_list");
        Dictionary<string, JsonNode> replaced = star.Items("replace_list")
            .ToDictionary(entry => entry.Text("key"), entry => entry["value"]!, StringComparer.OrdinalIgnoreCase);
        if (excluded.Concat(replaced.Keys)
            .Except(columns.Select(column => column.Name), StringComparer.OrdinalIgnoreCase).Any())
        {
            throw TableException.Invalid(
                SqlCondition.UndefinedColumn, "EXCLUDE or REPLACE names a column that does not exist.");
        }

        return columns
            .Where(column => !excluded.Contains(column.Name, StringComparer.OrdinalIgnoreCase))
            .Select(column => replaced.TryGetValue(column.Name, out JsonNode? value)
                ? column with { Value = translation.Expressions.Translate(value, scope) }
                : column);
    }
}
