using Cairn.Tables.Schemas;
using Cairn.TablesApi.Postgres.Types;

namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>The part of pg_catalog that psql and the drivers query.</summary>
/// <remarks>See: PostgreSQL's manual, "System Catalogs". The fixed OIDs are PostgreSQL's.</remarks>
internal static class SystemRelations
{
    private const int CatalogOid = 11;
    private const int ArrayReceiveOid = 2400;
    private const int KeyMethodOid = 403;
    private const int Owner = CatalogSnapshot.OwnerOid;

    private static readonly SystemRelation[] OfTables =
    [
        new("pg_namespace", $"oid nspname:text nspowner={Owner} nspacl:text[]",
            catalog => catalog.Namespaces.Select(space => Row(space.Value, space.Key)).Append(Row(CatalogOid, "pg_catalog"))),
        new("pg_class", $"""
            oid relname:text relnamespace relkind:text relnatts:int2 relhasindex:bool relam relowner={Owner} reltype=0 reloftype=0
            relpages=0 reltuples=-1 reltoastrelid=0 reltablespace=0 relpersistence='p' relchecks=0 relhasrules=false relhastriggers=false
            relhassubclass=false relrowsecurity=false relforcerowsecurity=false relreplident='d' relispartition=false relacl:text[]
            reloptions:text[] relpartbound:text
            """,
            ListClasses),
        new("pg_constraint", """
            oid conname:text connamespace conrelid conindid conkey:int2[] contype='p' condeferrable=false condeferred=false
            convalidated=true contypid=0 conparentid=0 confrelid=0 conislocal=true coninhcount=0 connoinherit=true confupdtype:text
            confdeltype:text confmatchtype:text confkey:int2[] conbin:text
            """,
            catalog => catalog.Keys.Select(key =>
                Row(key.Oid, key.Name, catalog.Namespaces[key.Table.Namespace], key.TableOid, key.Oid, $"[{key.Column}]"))),
        new("pg_index", """
            indexrelid indrelid indkey:int2[] indnatts=1 indnkeyatts=1 indisunique=true indisprimary=true indisexclusion=false
            indisclustered=false indisvalid=true indisreplident=false indclass=[0] indcollation=[0] indoption=[0] indexprs:text indpred:text
            """,
            catalog => catalog.Keys.Select(key => Row(key.Oid, key.TableOid, $"[{key.Column}]"))),

        // This replaces the engine's table of the same name, because drivers expect PostgreSQL's type names in it.
        new("information_schema.columns", """
            table_catalog:text table_schema:text table_name:text column_name:text ordinal_position:int is_nullable:text data_type:text
            udt_name:text numeric_precision:int numeric_scale:int udt_schema='pg_catalog' is_identity='NO' is_generated='NEVER'
            column_default:text character_maximum_length:int character_octet_length:int numeric_precision_radix:int datetime_precision:int
            character_set_catalog:text character_set_schema:text character_set_name:text collation_catalog:text collation_name:text
            """,
            catalog =>
                from item in catalog.Relations
                from column in item.Relation.Columns.Index()
                let type = PostgresType.Of(column.Item.Type)
                let digits = ColumnTypes.FindDecimal(column.Item.Type.ToLowerInvariant())
                select Row(
                    CatalogSnapshot.Database, item.Relation.Name.Namespace, item.Relation.Name.Table, column.Item.Name, column.Index + 1,
                    column.Item.IsRequired ? "NO" : "YES", type.SqlName, type.Name, digits?.Precision, digits?.Scale)),
        new("pg_attribute", """
            attrelid attname:text attnum:int2 atttypid attlen:int2 atttypmod:int attnotnull:bool atthasdef=false attisdropped=false
            attidentity='' attgenerated='' attcollation=0 attstorage='p' attcompression='' attstattarget=-1 attndims=0 attislocal=true
            attinhcount=0 attacl:text[] attoptions:text[] attfdwoptions:text[]
            """,
            catalog =>
                from item in catalog.Relations
                from column in item.Relation.Columns.Index()
                let type = PostgresType.Of(column.Item.Type)
                let modifier = PostgresType.ModifierOf(column.Item.Type)
                select Row(item.Oid, column.Item.Name, column.Index + 1, type.Oid, type.SizeBytes, modifier, column.Item.IsRequired)),
        new("pg_tables", $"""
            schemaname:text tablename:text tableowner='{CatalogSnapshot.Database}' tablespace:text hasindexes=false hasrules=false
            hastriggers=false rowsecurity=false
            """,
            catalog =>
                from item in catalog.Relations
                where item.Relation.ViewSql is null
                select Row(item.Relation.Name.Namespace, item.Relation.Name.Table)),
        new("pg_views", "schemaname:text viewname:text viewowner:text definition:text oid",
            catalog =>
                from item in catalog.Relations
                where item.Relation.ViewSql is not null
                let name = item.Relation.Name
                select Row(name.Namespace, name.Table, CatalogSnapshot.Database, item.Relation.ViewSql, item.Oid)),

        // PostgreSQL has no such relation. It holds the names that a cast to regclass resolves.
        new("pg_relation_names", "oid name:text", catalog =>
        [
            Row(1247, "pg_type"), Row(1255, "pg_proc"), Row(1259, "pg_class"), Row(2606, "pg_constraint"), Row(2615, "pg_namespace"),
            .. catalog.Relations.Select(item => Row(item.Oid, item.Relation.Name.ToString())),
            .. catalog.Keys.Select(key => Row(key.Oid, $"{key.Table}_pkey")),
        ]),
    ];

    private static readonly SystemRelation[] OfServer =
    [
        // Npgsql recognizes an array type by its receive function, and the JDBC driver by its input function.
        new("pg_type", $"""
            oid typname:text sqlname:text typlen:int2 typcategory:text typarray typelem typreceive typinput:text typnamespace={CatalogOid}
            typowner={Owner} typtype='b' typdelim=',' typrelid=0 typnotnull=false typbasetype=0 typtypmod=-1 typndims=0 typcollation=0
            typisdefined=true typdefault:text
            """,
            _ => PostgresType.All.Select(type => Row(
                type.Oid, type.Name, type.SqlName, type.SizeBytes, type.Category, type.ArrayOid, type.Element?.Oid ?? 0,
                type.Element is null ? 0 : ArrayReceiveOid, type.Element is null ? $"{type.Name}in" : "array_in"))),
        new("pg_proc", $"oid proname:text pronamespace={CatalogOid} prokind='f' prorettype proretset=false",
            _ => [Row(ArrayReceiveOid, "array_recv")]),
        new("pg_database", $"""
            datname:text oid=1 datdba={Owner} encoding=6 datcollate='C' datctype='C' datistemplate=false datallowconn=true datacl:text[]
            """,
            _ => [Row(CatalogSnapshot.Database)]),
        new("pg_roles", """
            rolname:text oid=16383 rolsuper=false rolinherit=true rolcreaterole=false rolcreatedb=false rolcanlogin=true rolconnlimit=-1
            rolreplication=false rolbypassrls=false rolvaliduntil:timestamptz
            """,
            catalog => [Row(catalog.User)]),
        new("pg_am", "oid amname:text amtype='i'", _ => [Row(KeyMethodOid, CatalogSnapshot.Database)]),
        new("pg_settings", "name:text setting:text", catalog => catalog.Settings.Select(setting => Row(setting.Key, setting.Value))),
        new("pg_stat_activity", "pid:int usename:text", catalog => [Row(catalog.ProcessId, catalog.User)]),
    ];

    /// <summary>These describe kinds of objects that Cairn does not have.</summary>
    private static readonly SystemRelation[] Empty =
    [
        new("pg_attrdef", "oid adrelid adnum adbin:text"),
        new("pg_collation", "oid collname:text collnamespace"),
        new("pg_depend", "classid objid objsubid refclassid refobjid refobjsubid deptype:text"),
        new("pg_description", "objoid classoid objsubid description:text"),
        new("pg_enum", "oid enumtypid enumsortorder:real enumlabel:text"),
        new("pg_extension", "oid extname:text extnamespace extversion:text"),
        new("pg_inherits", "inhrelid inhparent inhseqno inhdetachpending:bool"),
        new("pg_matviews", "schemaname:text matviewname:text matviewowner:text definition:text"),
        new("pg_opclass", "oid opcname:text opcdefault:bool"),
        new("pg_policy", "oid polname:text polrelid polcmd:text polpermissive:bool polroles:bigint[] polqual:text polwithcheck:text"),
        new("pg_publication", "oid pubname:text puballtables:bool"),
        new("pg_publication_rel", "oid prpubid prrelid"),
        new("pg_range", "rngtypid rngsubtype rngmultitypid"),
        new("pg_sequence", "seqrelid seqtypid seqstart seqincrement seqmax seqmin seqcache seqcycle:bool"),
        new("pg_statistic_ext", "oid stxrelid stxname:text stxnamespace stxstattarget stxkeys:int2[] stxkind:text[]"),
        new("pg_tablespace", "oid spcname:text"),
    ];

    private static readonly Dictionary<string, SystemRelation> ByName = OfTables
        .Concat(OfServer.Select(relation => relation with { IsIndependent = true }))
        .Concat(Empty)
        .ToDictionary(relation => relation.Name);

    public static SystemRelation? Find(string name) => ByName.GetValueOrDefault(name);

    private static IEnumerable<object?[]> ListClasses(CatalogSnapshot catalog) =>
    [
        .. from item in catalog.Relations
           let table = item.Relation
           let kind = table.ViewSql is null ? "r" : "v"
           let space = catalog.Namespaces[table.Name.Namespace]
           select Row(item.Oid, table.Name.Table, space, kind, table.Columns.Count, table.HasPrimaryKey, 0),
        .. catalog.Keys.Select(key => Row(key.Oid, key.Name, catalog.Namespaces[key.Table.Namespace], "i", 1, false, KeyMethodOid)),
    ];

    private static object?[] Row(params object?[] values) => values;
}
