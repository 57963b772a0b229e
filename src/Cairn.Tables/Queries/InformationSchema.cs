using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Queries;

/// <summary>Builds the tables of information_schema for one caller. DuckDB's own tables of that name are never accessible.</summary>
internal static class InformationSchema
{
    private const string CatalogName = TableName.CatalogName;
    private const string TableColumns = "table_catalog table_schema table_name";
    private const string ConstraintColumns = $"constraint_catalog constraint_schema constraint_name {TableColumns}";

    // Columns are text, except those that end in a number sign, which are integers.
    private static readonly Dictionary<string, (string Columns, Func<Relation, IEnumerable<object?[]>> Rows)> Tables = new()
    {
        ["tables"] = ($"{TableColumns} table_type", table => [[.. NameOf(table), TypeOf(table)]]),
        ["views"] = ($"{TableColumns} view_definition check_option is_updatable",
            table => table.ViewSql is null ? [] : [[.. NameOf(table), table.ViewSql, "NONE", "NO"]]),
        ["columns"] = ($"{TableColumns} column_name ordinal_position# column_default is_nullable data_type character_maximum_length# "
            + "numeric_precision# numeric_scale# column_key", ListColumns),
        ["table_constraints"] = ($"{ConstraintColumns} constraint_type is_deferrable initially_deferred",
            table => table.PrimaryKey.Count > 0 ? [[.. KeyOf(table), "PRIMARY KEY", "NO", "NO"]] : []),
        ["key_column_usage"] = ($"{ConstraintColumns} column_name ordinal_position# position_in_unique_constraint#",
            table => table.PrimaryKey.Select(object?[] (column, index) => [.. KeyOf(table), column, index + 1])),
    };

    /// <returns>A SELECT of constants, and the tables and views that it describes.</returns>
    public static async Task<(string Sql, IEnumerable<TableName> Shown)> ReadAsync(
        TableCore core, string name, IEnumerable<ColumnCondition> conditions, TableAccess access, CancellationToken cancellationToken)
    {
        if (name == "schemata")
        {
            List<string> spaces = await core.Namespaces.ListAsync(access, cancellationToken);
            return (Select("catalog_name schema_name", spaces.Select(space => new object?[] { CatalogName, space })), []);
        }

        if (!Tables.TryGetValue(name, out var table))
        {
            throw new TableException(
                TableError.NotFound, $"There is no table information_schema.{name}. Use schemata, {string.Join(", ", Tables.Keys)}.");
        }

        List<Relation> relations = await new CatalogReader(core, access).ListAsync(
            relation => conditions.All(condition => CanMatch(condition, relation)), withColumns: name == "columns", cancellationToken);
        return (Select(table.Columns, relations.SelectMany(table.Rows)), relations.Select(relation => relation.Name));
    }

    private static bool CanMatch(ColumnCondition condition, TableName name) => condition switch
    {
        ("table_schema", "=", "text", var space) => name.Namespace == space,
        ("table_name", "=", "text", var table) => name.Table == table,
        _ => true,
    };

    private static string TypeOf(Relation table) => table switch
    {
        { ViewSql: not null } => "VIEW",
        { Name.IsTemporary: true } => "LOCAL TEMPORARY",
        _ => "BASE TABLE",
    };

    private static object?[] NameOf(Relation table) => [CatalogName, table.Name.Namespace, table.Name.Table];

    private static object?[] KeyOf(Relation table) => [CatalogName, table.Name.Namespace, $"{table.Name.Table}_pkey", .. NameOf(table)];

    private static IEnumerable<object?[]> ListColumns(Relation table)
    {
        foreach ((int index, RelationColumn column) in table.Columns.Index())
        {
            (int Precision, int Scale)? digits = ColumnTypes.FindDecimal(column.Type.ToLowerInvariant());
            yield return
            [
                .. NameOf(table), column.Name, index + 1, column.Rules.Default?.Text,
                column.IsRequired ? "NO" : "YES", column.Type,
                column.Rules.MaxLength, digits?.Precision, digits?.Scale,
                table.PrimaryKey.Contains(column.Name) ? "PRI" : null,
            ];
        }
    }

    /// <summary>The rows form one string of JSON lines, because a long VALUES list would need an expression for every cell.</summary>
    private static string Select(string columns, IEnumerable<object?[]> rows)
    {
        IEnumerable<string> cells = columns.Split(' ').Select((column, index) =>
            $"cells[{index + 1}]{(column.EndsWith('#') ? "::INTEGER" : "")} AS {column.TrimEnd('#')}");
        string[] lines = [.. rows.Select(JsonText.EncodeText)];
        string text = lines.Length == 0 ? "NULL::VARCHAR" : SqlText.Text(string.Join('\n', lines));
        return $"SELECT {SqlText.List(cells)} FROM (SELECT from_json(line, '[\"VARCHAR\"]') AS cells "
            + $"FROM (SELECT unnest(string_split({text}, chr(10))) AS line))";
    }
}
