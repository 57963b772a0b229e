using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;
using static Cairn.TablesApi.Postgres.Catalog.SystemRelation;

namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>
/// The views of information_schema that only this port has, or that have PostgreSQL's own columns on it.
/// </summary>
internal static class StandardViews
{
    public const string Prefix = "information_schema.";

    private const string Database = CatalogSnapshot.Database;
    private const string Table = "table_catalog:text table_schema:text table_name:text";
    private const string Constraint = "constraint_catalog:text constraint_schema:text constraint_name:text";
    private const string Routine = "specific_catalog:text specific_schema:text specific_name:text";
    private const string Grant = "privilege_type:text is_grantable='NO'";

    public static IEnumerable<SystemRelation> All =>
    [
        new($"{Prefix}columns", $"""
            {Table} column_name:text ordinal_position:int is_nullable:text data_type:text udt_name:text
            character_maximum_length:int is_identity:text column_default:text numeric_precision:int numeric_scale:int
            numeric_precision_radix:int datetime_precision:int udt_catalog='{Database}' udt_schema='pg_catalog'
            is_generated='NEVER' character_octet_length:int character_set_catalog:text
            character_set_schema:text character_set_name:text collation_catalog:text collation_schema:text
            collation_name:text domain_catalog:text domain_schema:text domain_name:text interval_type:text
            identity_generation:text identity_start:text identity_increment:text generation_expression:text
            """,
            catalog => catalog.Relations.SelectMany(item => ListColumns(item.Relation))),
        .. from name in (string[])["table_privileges", "role_table_grants"]
           select new SystemRelation(
               Prefix + name, $"grantor:text grantee:text {Table} {Grant} with_hierarchy='NO'", catalog =>
               from item in catalog.Relations
               from privilege in Privileges.OnRelation(catalog.Access, item.Relation)
               select Row([Database, catalog.User, .. NameOf(item.Relation), privilege])),
        .. from name in (string[])["column_privileges", "role_column_grants"]
           select new SystemRelation(
               Prefix + name, $"grantor:text grantee:text {Table} column_name:text {Grant}", catalog =>
               from item in catalog.Relations
               from privilege in Privileges.OnRelation(catalog.Access, item.Relation).Except(["DELETE", "TRUNCATE"])
               from column in item.Relation.Columns
               select Row([Database, catalog.User, .. NameOf(item.Relation), column.Name, privilege])),
        new($"{Prefix}constraint_table_usage", $"{Table} {Constraint}",
            catalog =>
                catalog.Keys.Select(key => Row([.. NameOf(key.Relation), Database, key.Table.Namespace, key.Name]))),
        new($"{Prefix}constraint_column_usage", $"{Table} column_name:text {Constraint}", catalog =>
            from key in catalog.Keys
            from column in key.Relation.PrimaryKey
            select Row([.. NameOf(key.Relation), column, Database, key.Table.Namespace, key.Name])),
        new($"{Prefix}view_table_usage", $"view_catalog:text view_schema:text view_name:text {Table}", catalog =>
            from rule in catalog.Rules
            from source in rule.View.Reads
            select Row([.. NameOf(rule.View), Database, source.Namespace, source.Table])),
        new($"{Prefix}character_sets", """
            character_set_catalog:text character_set_schema:text character_set_name='UTF8' character_repertoire='UCS'
            form_of_use='UTF8' default_collate_catalog:text default_collate_schema:text default_collate_name:text
            """,
            _ => [[]]) { IsIndependent = true },
        new($"{Prefix}check_constraints", $"{Constraint} check_clause:text"),
        new($"{Prefix}domains", "domain_catalog:text domain_schema:text domain_name:text data_type:text"),
        new($"{Prefix}parameters",
            $"{Routine} ordinal_position:int parameter_mode:text parameter_name:text data_type:text"),
        new($"{Prefix}referential_constraints", $"""
            {Constraint} unique_constraint_catalog:text unique_constraint_schema:text unique_constraint_name:text
            match_option:text update_rule:text delete_rule:text
            """),
        new($"{Prefix}routines", $"""
            {Routine} routine_catalog:text routine_schema:text routine_name:text routine_type:text data_type:text
            routine_definition:text
            """),
        new($"{Prefix}sequences", "sequence_catalog:text sequence_schema:text sequence_name:text data_type:text"),
        new($"{Prefix}triggers", """
            trigger_catalog:text trigger_schema:text trigger_name:text event_manipulation:text event_object_catalog:text
            event_object_schema:text event_object_table:text action_statement:text action_timing:text
            """),
    ];

    private static object?[] NameOf(Relation table) => [Database, table.Name.Namespace, table.Name.Table];

    private static IEnumerable<object?[]> ListColumns(Relation table)
    {
        foreach ((int index, RelationColumn column) in table.Columns.Index())
        {
            PostgresType type = AttributeType.Of(column).Type;
            (int Precision, int Scale)? digits = ColumnTypes.FindDecimal(column.Type.ToLowerInvariant());

            // These are the precision, the scale and the radix of a number, and the decimal places of a time.
            object?[] sizes = type.Name switch
            {
                "int2" or "int4" or "int8" => [8 * type.SizeBytes, 0, 2],
                "float4" => [24, null, 2],
                "float8" => [53, null, 2],
                "numeric" => [digits?.Precision, digits?.Scale, 10],
                "date" => [null, null, null, 0],
                _ => type.Category is 'D' or 'T' ? [null, null, null, column.Rules.SecondDigits ?? 6] : [],
            };
            yield return
            [
                .. NameOf(table), column.Name, index + 1, column.IsRequired ? "NO" : "YES",
                type.Element is null ? type.SqlName : "ARRAY", type.Name, column.Rules.MaxLength,
                column.Rules.LastSerial is null ? "NO" : "YES", column.Rules.Default?.Text, .. sizes,
            ];
        }
    }
}
