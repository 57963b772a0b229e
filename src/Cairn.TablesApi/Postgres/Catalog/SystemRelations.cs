using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;
using static Cairn.TablesApi.Postgres.Catalog.SystemRelation;

namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>The part of pg_catalog that psql, the drivers and the tools of analysts query.</summary>
/// <remarks>See: PostgreSQL's manual, "System Catalogs". The fixed OIDs are PostgreSQL's.</remarks>
internal static class SystemRelations
{
    public const int ClassOid = 1259;
    public const int NamespaceOid = 2615;
    public const int RewriteOid = 2618;

    private const int CatalogOid = CatalogSnapshot.CatalogOid;
    private const int ArrayReceiveOid = 2400;
    private const int KeyMethodOid = 403;
    private const int Owner = CatalogSnapshot.OwnerOid;
    private const string Database = CatalogSnapshot.Database;

    private static readonly SystemRelation[] OfTables =
    [
        new("pg_namespace", $"oid nspname:text nspowner={Owner} nspacl:text[]",
            catalog => catalog.Namespaces.Select(space => Row(space.Value, space.Key)).Append(Row(CatalogOid, "pg_catalog"))),
        new("pg_class", $"""
            oid relname:text relnamespace relkind:text relnatts:int2 relhasindex:bool relam relpersistence:text
            relowner={Owner} reltype=0 reloftype=0 relpages=0 reltuples=-1 reltoastrelid=0 reltablespace=0 relchecks=0
            relhasrules=false relhastriggers=false relhassubclass=false relrowsecurity=false relforcerowsecurity=false
            relreplident='d' relispartition=false relacl:text[] reloptions:text[] relpartbound:text relfilenode=0
            relallvisible=0 relisshared=false relispopulated=true
            """,
            ListClasses),
        new("pg_attribute", """
            attrelid attname:text attnum:int2 atttypid attlen:int2 atttypmod:int attnotnull:bool attidentity:text
            atthasdef:bool attisdropped=false attgenerated='' attcollation=0 attstorage='p' attcompression=''
            attstattarget=-1 attndims=0 attislocal=true attinhcount=0 attacl:text[] attoptions:text[]
            attfdwoptions:text[] atthasmissing=false
            """,
            ListAttributes),
        new("pg_attrdef", "adrelid adnum adbin:text oid=0", ListDefaults),
        new("pg_constraint", """
            oid conname:text connamespace conrelid conindid conkey:int2[] contype='p' condeferrable=false condeferred=false
            convalidated=true contypid=0 conparentid=0 confrelid=0 conislocal=true coninhcount=0 connoinherit=true confupdtype:text
            confdeltype:text confmatchtype:text confkey:int2[] conbin:text
            """,
            catalog => catalog.Keys.Select(key =>
                Row(key.Oid, key.Name, catalog.Namespaces[key.Table.Namespace], key.TableOid, key.Oid, key.Numbers))),
        new("pg_index", """
            indexrelid indrelid indkey:int2[] indnatts:int2 indnkeyatts:int2 indclass:bigint[] indcollation:bigint[]
            indoption:int2[] indisunique=true indisprimary=true indisexclusion=false indimmediate=true
            indisclustered=false indisvalid=true indisready=true indislive=true indisreplident=false indexprs:text
            indpred:text
            """,
            catalog =>
                from key in catalog.Keys
                let count = key.Relation.PrimaryKey.Count
                let zeros = $"[{string.Join(',', new int[count])}]"
                select Row(key.Oid, key.TableOid, key.Numbers, count, count, zeros, zeros, zeros)),
        new("pg_indexes", "schemaname:text tablename:text indexname:text tablespace:text indexdef:text",
            catalog => catalog.Keys.Select(key =>
                Row(key.Table.Namespace, key.Table.Table, key.Name, null, key.IndexDefinition))),
        new("pg_tables", """
            schemaname:text tablename:text tableowner:text tablespace:text hasindexes:bool hasrules=false
            hastriggers=false rowsecurity=false
            """,
            catalog =>
                from item in catalog.Tables
                let name = item.Relation.Name
                select Row(name.Namespace, name.Table, Database, null, item.Relation.PrimaryKey.Count > 0)),
        new("pg_views", "schemaname:text viewname:text viewowner:text definition:text oid",
            catalog => catalog.Rules.Select(rule =>
                Row(rule.View.Name.Namespace, rule.View.Name.Table, Database, rule.View.ViewSql, rule.ViewOid))),
        new("pg_rewrite", "oid ev_class rulename='_RETURN' ev_type='1' ev_enabled='O' is_instead=true",
            catalog => catalog.Rules.Select(rule => Row(rule.Oid, rule.ViewOid))),
        new("pg_depend", "classid objid objsubid:int refclassid refobjid refobjsubid:int deptype:text",
            ListDependencies),
        new("pg_description", "objoid classoid objsubid:int description:text", ListComments),

        // Cairn collects no statistics, so the counters are NULL.
        .. from name in (string[])["pg_stat_user_tables", "pg_stat_all_tables", "pg_statio_user_tables",
            "pg_statio_all_tables"]
           select new SystemRelation(name, """
               relid schemaname:text relname:text seq_scan seq_tup_read idx_scan idx_tup_fetch n_tup_ins n_tup_upd
               n_tup_del n_live_tup n_dead_tup last_vacuum:timestamptz last_autovacuum:timestamptz
               last_analyze:timestamptz last_autoanalyze:timestamptz heap_blks_read heap_blks_hit
               """,
               catalog => catalog.Tables.Select(item =>
                   Row(item.Oid, item.Relation.Name.Namespace, item.Relation.Name.Table))),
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
        new("pg_proc", $"""
            oid proname:text pronamespace={CatalogOid} proowner={Owner} prokind='f' prorettype proretset=false
            pronargs:int2 proargtypes:bigint[] proallargtypes:bigint[] proargmodes:text[] proargnames:text[] prolang
            prosrc:text
            """,
            _ => [Row(ArrayReceiveOid, "array_recv")]),
        new("pg_database", $"""
            datname:text oid=1 datdba={Owner} encoding=6 datcollate='C' datctype='C' datistemplate=false datallowconn=true datacl:text[]
            datconnlimit=-1 dattablespace=0
            """,
            _ => [Row(Database)]),
        new("pg_roles", """
            rolname:text oid rolcanlogin:bool rolsuper=false rolinherit=true rolcreaterole=false rolcreatedb=false
            rolconnlimit=-1 rolreplication=false rolbypassrls=false rolvaliduntil:timestamptz rolconfig:text[]
            """,
            catalog => [Row(catalog.User, CatalogSnapshot.UserOid, true), Row(Database, Owner, false)]),
        new("pg_user", """
            usename:text usesysid usecreatedb=false usesuper=false userepl=false usebypassrls=false valuntil:timestamptz
            useconfig:text[]
            """,
            catalog => [Row(catalog.User, CatalogSnapshot.UserOid)]),
        new("pg_am", "oid amname:text amtype='i'", _ => [Row(KeyMethodOid, "btree")]),
        new("pg_settings", "name:text setting:text",
            catalog => catalog.Settings.Values.Select(setting => Row(setting.Name, setting.Value))),
        new("pg_stat_activity", $"pid:int usename:text application_name:text datname='{Database}' state='active'",
            catalog => [Row(catalog.ProcessId, catalog.User, catalog.Settings.Get("application_name"))]),
    ];

    /// <summary>These describe kinds of objects that Cairn does not have.</summary>
    private static readonly SystemRelation[] Empty =
    [
        new("pg_auth_members", "roleid member grantor admin_option:bool"),
        new("pg_available_extensions", "name:text default_version:text installed_version:text comment:text"),
        new("pg_collation", "oid collname:text collnamespace"),
        new("pg_enum", "oid enumtypid enumsortorder:real enumlabel:text"),
        new("pg_extension", "oid extname:text extnamespace extversion:text"),
        new("pg_foreign_server", "oid srvname:text srvowner srvfdw srvoptions:text[]"),
        new("pg_foreign_table", "ftrelid ftserver ftoptions:text[]"),
        new("pg_group", "groname:text grosysid grolist:bigint[]"),
        new("pg_inherits", "inhrelid inhparent inhseqno inhdetachpending:bool"),
        new("pg_language", "oid lanname:text"),
        new("pg_matviews", "schemaname:text matviewname:text matviewowner:text definition:text"),
        new("pg_opclass", "oid opcname:text opcdefault:bool"),
        new("pg_partitioned_table", "partrelid partstrat:text partnatts:int2 partattrs:int2[]"),
        new("pg_policy", "oid polname:text polrelid polcmd:text polpermissive:bool polroles:bigint[] polqual:text polwithcheck:text"),
        new("pg_publication", "oid pubname:text puballtables:bool"),
        new("pg_publication_rel", "oid prpubid prrelid"),
        new("pg_range", "rngtypid rngsubtype rngmultitypid"),
        new("pg_sequence", "seqrelid seqtypid seqstart seqincrement seqmax seqmin seqcache seqcycle:bool"),
        new("pg_sequences", "schemaname:text sequencename:text sequenceowner:text last_value"),
        new("pg_shdescription", "objoid classoid description:text"),
        new("pg_statistic_ext", "oid stxrelid stxname:text stxnamespace stxstattarget stxkeys:int2[] stxkind:text[]"),
        new("pg_stats", "schemaname:text tablename:text attname:text null_frac:real avg_width:int n_distinct:real"),
        new("pg_tablespace", "oid spcname:text"),
        new("pg_trigger", "oid tgrelid tgname:text tgfoid tgtype:int2 tgenabled:text tgisinternal:bool tgconstraint"),
    ];

    private static readonly Dictionary<string, SystemRelation> ByName = OfTables
        .Concat(OfServer.Select(relation => relation with { IsIndependent = true }))
        .Concat(Empty)
        .Concat(StandardViews.All)
        .Concat(LookupRelations.All)
        .ToDictionary(relation => relation.Name);

    public static SystemRelation? Find(string name) => ByName.GetValueOrDefault(name);

    private static IEnumerable<object?[]> ListClasses(CatalogSnapshot catalog) =>
    [
        .. from item in catalog.Relations
           let table = item.Relation
           let kind = table.ViewSql is null ? "r" : "v"
           let space = catalog.Namespaces[table.Name.Namespace]
           select Row(item.Oid, table.Name.Table, space, kind, table.Columns.Count, table.PrimaryKey.Count > 0, 0,
               PersistenceOf(table)),
        .. from key in catalog.Keys
           let space = catalog.Namespaces[key.Table.Namespace]
           select Row(key.Oid, key.Name, space, "i", key.Relation.PrimaryKey.Count, false, KeyMethodOid,
               PersistenceOf(key.Relation)),
    ];

    private static string PersistenceOf(Relation table) => table.Name.IsTemporary ? "t" : "p";

    /// <summary>An index has columns of its own, by which the ODBC driver finds the order of a key.</summary>
    private static IEnumerable<object?[]> ListAttributes(CatalogSnapshot catalog) =>
        from owner in catalog.Relations.Select(item => (item.Oid, Columns: item.Relation.Columns.AsEnumerable()))
            .Concat(catalog.Keys.Select(key => (key.Oid, Columns: key.Columns.Select(part => part.Column))))
        from column in owner.Columns.Index()
        let declared = AttributeType.Of(column.Item)
        select Row(
            owner.Oid, column.Item.Name, column.Index + 1, declared.Type.Oid, declared.Type.SizeBytes,
            declared.Modifier,
            column.Item.IsRequired, column.Item.Rules.LastSerial is null ? "" : "d",
            column.Item.Rules.Default is not null);

    private static IEnumerable<object?[]> ListDefaults(CatalogSnapshot catalog) =>
        from table in catalog.Relations
        from column in table.Relation.Columns.Index()
        where column.Item.Rules.Default is not null
        select Row(table.Oid, column.Index + 1, column.Item.Rules.Default!.Text);

    private static IEnumerable<object?[]> ListComments(CatalogSnapshot catalog) =>
    [
        .. catalog.NamespaceComments.Select(space => Row(catalog.Namespaces[space.Key], NamespaceOid, 0, space.Value)),
        .. from item in catalog.Relations
           from comment in item.Relation.Columns.Select(column => column.Comment).Prepend(item.Relation.Comment).Index()
           where comment.Item is not null
           select Row(item.Oid, ClassOid, comment.Index, comment.Item),
    ];

    private static IEnumerable<object?[]> ListDependencies(CatalogSnapshot catalog) =>
    [
        .. catalog.Rules.Select(rule => Row(RewriteOid, rule.Oid, 0, ClassOid, rule.ViewOid, 0, "i")),
        .. from rule in catalog.Rules
           from source in rule.View.Reads.Select(catalog.FindOid).OfType<int>()
           select Row(RewriteOid, rule.Oid, 0, ClassOid, source, 0, "n"),
    ];
}
