using Cairn.TablesApi.Postgres.Catalog;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>Replaces the query with which asyncpg looks up an array type before it first uses one.</summary>
/// <remarks>
/// Purpose: the driver needs that query's parameter and columns to have the types oid[] and "char", which the engine lacks.
/// Given bigint[] instead, it looks that type up with the same query, without end. The replacement is equivalent, because
/// Cairn has no domains, ranges or composite types, and the driver decodes bytea as it does "char".
/// </remarks>
internal static class AsyncpgTypeQuery
{
    public const int OidArray = 1028;

    public const string Sql = """
        SELECT t.oid, 'pg_catalog' AS ns, t.typname AS name, 'b'::bytea AS kind, NULL::bigint AS basetype,
            t.typelem AS elemtype, ','::bytea AS elemdelim, NULL::bigint AS range_subtype, NULL::text[] AS attrtypoids,
            NULL::text[] AS attrnames, 0 AS depth, NULL::text AS basetype_name, e.sqlname AS elemtype_name,
            NULL::text AS range_subtype_name
        FROM pg_catalog.pg_type t LEFT JOIN pg_catalog.pg_type e ON e.oid = t.typelem
        WHERE t.oid = ANY($1)
        """;

    private const string Columns =
        "oid,ns,name,kind,basetype,elemtype,elemdelim,range_subtype,attrtypoids,attrnames,depth";

    public static bool Matches(List<SqlNode> nodes) =>
        nodes is [{ Word: "with" }, { Word: "recursive" }, { Word: "typeinfo_tree" }, var list, ..]
        && string.Concat(list.Children.Select(node => node.Word)) == Columns;
}
