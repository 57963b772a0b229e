using Cairn.Tables.Catalog;

namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>PostgreSQL's system functions and object identifier types, written as SQL for the engine.</summary>
/// <remarks>In a template, {0} is the first argument, {*} is the list of all arguments, and {pg_class} is that system catalog.</remarks>
internal static class SystemFunctions
{
    private const string User = "(SELECT rolname FROM {pg_roles})";
    private const string Unqualified =
        $"regexp_replace(lower(replace({{0}}, '\"', '')), '^(pg_catalog|{TableName.DefaultNamespace})[.]', '')";

    // A function that ignores its arguments must still mention them, because one may be a parameter or an aggregate.
    private const string NoText = "CASE WHEN row({*}) IS NULL THEN NULL::VARCHAR END";

    private static readonly string RelationOid = Lookup("pg_relation_names", "unnest([name, oid::VARCHAR])", "oid", Unqualified);
    private static readonly string TypeOid = Lookup("pg_type", "unnest([typname, sqlname])", "oid", Unqualified);

    public static string? Find(string name, bool hasArguments) => name switch
    {
        "current_user" or "session_user" or "current_role" => User,
        "current_schema" => $"'{TableName.DefaultNamespace}'",
        "current_catalog" => $"'{CatalogSnapshot.Database}'",
        _ when !hasArguments => null,
        "current_database" => $"'{CatalogSnapshot.Database}'",
        "current_schemas" => $"list_concat(if({{0}}, ['pg_catalog'], []), ['{TableName.DefaultNamespace}'])",
        "current_setting" => Lookup("pg_settings", "lower(name)", "setting", "lower({0})"),
        "version" => $"'PostgreSQL {CatalogSnapshot.ServerVersion} (Cairn)'",
        "pg_backend_pid" => "(SELECT pid FROM {pg_stat_activity})",
        "pg_is_in_recovery" => "false",
        "pg_advisory_unlock_all" => "''",
        "pg_get_userbyid" => $"if({{0}} = {CatalogSnapshot.OwnerOid}, '{CatalogSnapshot.Database}', NULL)",
        "pg_encoding_to_char" => "if({0} = 6, 'UTF8', '')",
        "pg_table_is_visible" => Lookup("pg_relation_names", "oid", "name NOT LIKE '%.%'"),
        "pg_type_is_visible" or "pg_function_is_visible" or "pg_collation_is_visible" => "({0} IS NOT NULL)",
        "pg_relation_is_publishable" => "({0} IS NULL)",
        "pg_partition_ancestors" => "unnest([{0}::BIGINT][:0])",
        "pg_get_viewdef" => Lookup("pg_views", "oid", "definition"),
        // The only constraints and indexes are primary keys, which are always on the column id.
        "pg_get_constraintdef" => "if(list_value({*})[1] IS NULL, NULL, 'PRIMARY KEY (id)')",
        "pg_get_indexdef" => "if(list_value({*})[2] > 0, 'id', '(id)')",
        "to_regclass" => RelationOid,
        "to_regtype" => TypeOid,
        "format_type" => $"({Lookup("pg_type", "oid", "sqlname")} "
            + "|| if({1} >= 4, '(' || (({1} - 4) >> 16) || ',' || (({1} - 4) & 65535) || ')', ''))",
        "quote_ident" => """if({0} ~ '[a-z_][a-z0-9_]*' AND {0} <> 'default', {0}, '"' || replace({0}, '"', '""') || '"')""",
        "array_upper" => "nullif(array_length({*}), 0)",
        "json_build_object" => "json_object({*})",
        "information_schema._pg_expandarray" => "unnest(list_transform({0}, lambda _x, _n: struct_pack(x := _x, n := _n)))",
        "pg_size_pretty" => "format_bytes({0}::BIGINT)",
        "pg_table_size" or "pg_relation_size" or "pg_total_relation_size" => $"({NoText})::BIGINT",
        "obj_description" or "col_description" or "shobj_description" or "pg_get_expr"
            or "pg_get_serial_sequence" or "pg_get_statisticsobjdef_columns" or "pg_get_triggerdef" or "pg_get_ruledef"
            or "pg_get_partkeydef" or "pg_get_function_result" or "pg_get_function_arguments" => $"({NoText})",
        _ => null,
    };

    /// <summary>A regclass is both a name and an OID. Clients cast a constant to get the OID, and a column to get the name.</summary>
    public static string? FindCast(string type, bool isConstant) => (type, isConstant) switch
    {
        ("regclass", true) => $"coalesce({RelationOid}, error('The relation ' || {{0}} || ' does not exist.'))",
        ("regclass", false) => Lookup("pg_relation_names", "oid", "name"),
        ("regtype", true) => TypeOid,
        ("regtype", false) => Lookup("pg_type", "unnest([typname, oid::VARCHAR])", "sqlname", "{0}::VARCHAR"),
        ("regnamespace", true) => Lookup("pg_namespace", "nspname", "oid"),
        ("regnamespace", false) => Lookup("pg_namespace", "oid", "nspname"),
        ("regproc", true) => Unqualified,
        _ => null,
    };

    // The columns are renamed so that they cannot hide a column that the argument refers to.
    private static string Lookup(string relation, string key, string value, string argument = "{0}") =>
        $"(SELECT min(_value) FROM (SELECT {key} AS _key, {value} AS _value FROM {{{relation}}}) WHERE _key = {argument})";
}
