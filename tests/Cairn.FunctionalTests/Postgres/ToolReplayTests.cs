using Cairn.FunctionalTests.Hosting;
using Npgsql;
using Xunit;

namespace Cairn.FunctionalTests.Postgres;

/// <summary>
/// Sends the kinds of statements that dbt, Metabase, Grafana and Power BI send. The tools themselves do not run.
/// </summary>
public sealed class ToolReplayTests(S3Server server)
{
    private const string Tables = """
        CREATE SCHEMA sales; CREATE TABLE events (id int PRIMARY KEY);
        CREATE TABLE sales.orders (price numeric(10, 2), id int PRIMARY KEY);
        CREATE VIEW sales.prices AS SELECT price FROM sales.orders
        """;

    [Fact]
    public async Task Dbt_finds_the_dependencies_of_views_and_replaces_its_models()
    {
        const string Dependencies = """
            select distinct vs.nspname, v.relname, ts.nspname, t.relname
            from pg_class as v join pg_namespace as vs on vs.oid = v.relnamespace
            join pg_depend as own on own.refobjid = v.oid and own.classid = 'pg_rewrite'::regclass and own.deptype = 'i'
            join pg_rewrite on pg_rewrite.oid = own.objid and pg_rewrite.ev_class = v.oid
            join pg_depend as used on used.objid = own.objid and used.refclassid = 'pg_class'::regclass
                and used.refobjid != v.oid
            join pg_class as t on t.oid = used.refobjid
            join pg_namespace as ts on ts.oid = t.relnamespace and ts.nspname not like 'pg\_%'
            """;
        const string Relations = """
            select 'cairn' as database, tablename as name, schemaname as schema, 'table' as type from pg_tables
                where schemaname ilike 'SALES'
            union all select 'cairn', viewname, schemaname, 'view' from pg_views where schemaname ilike 'sales'
            union all select 'cairn', matviewname, schemaname, 'materialized_view' from pg_matviews order by name
            """;
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await ConnectAsync(node);
        Assert.Equal("sales prices sales orders", await ReadAsync(db, Dependencies));
        foreach ((string kind, string name) in new[] { ("table", "total"), ("table", "total"), ("view", "top"),
            ("view", "top") })
        {
            await db.RunAsync($"""
                BEGIN;
                /* {"{"}"app": "dbt"{"}"} */ create {kind} "cairn"."sales"."{name}__dbt_tmp" as (
                    with source as (select * from "cairn"."sales"."orders") select count(*) as n from source);
                alter table if exists "cairn"."sales"."{name}" rename to "{name}__dbt_backup";
                alter table "cairn"."sales"."{name}__dbt_tmp" rename to "{name}";
                COMMIT;
                drop {kind} if exists "cairn"."sales"."{name}__dbt_backup" cascade
                """);
        }

        Assert.Equal(
            "cairn orders sales table cairn prices sales view cairn top sales view cairn total sales table",
            await ReadAsync(db, Relations));
        Assert.Equal("price numeric 10 2", await ReadAsync(db, """
            select column_name, data_type, numeric_precision, numeric_scale from "cairn".INFORMATION_SCHEMA.columns
            where table_name = 'prices' and table_schema = 'sales' order by ordinal_position
            """));
        Assert.Equal("VIEW price numeric(10,2) cairn", await ReadAsync(db, """
            select case t.relkind when 'v' then 'VIEW' else 'BASE TABLE' end, a.attname,
                pg_catalog.format_type(a.atttypid, a.atttypmod),
                pg_get_userbyid(t.relowner)
            from pg_catalog.pg_namespace s join pg_catalog.pg_class t on t.relnamespace = s.oid
            join pg_catalog.pg_attribute a on a.attrelid = t.oid
            left outer join pg_catalog.pg_description d on (d.objoid = t.oid and d.objsubid = a.attnum)
            where upper(t.relname) = upper('prices') and not pg_is_other_temp_schema(s.oid) and t.relpersistence
                in ('p', 'u')
            """));
    }

    [Fact]
    public async Task Metabase_finds_tables_fields_and_privileges()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await ConnectAsync(node);
        Assert.Equal("sales orders TABLE  sales prices VIEW ", await ReadAsync(db, """
            SELECT "n"."nspname" AS "schema", "c"."relname" AS "name",
                CASE "c"."relkind" WHEN 'r' THEN 'TABLE' WHEN 'v' THEN 'VIEW' ELSE NULL END AS "type",
                    NULLIF("stat"."n_live_tup", 0)
            FROM "pg_catalog"."pg_class" AS "c" INNER JOIN "pg_catalog"."pg_namespace" AS "n"
                ON "c"."relnamespace" = "n"."oid"
            LEFT JOIN "pg_catalog"."pg_description" AS "d" ON ("c"."oid" = "d"."objoid")
                AND ("d"."classoid" = 'pg_class'::regclass)
            LEFT JOIN "pg_stat_user_tables" AS "stat" ON ("n"."nspname" = "stat"."schemaname")
                AND ("c"."relname" = "stat"."relname")
            WHERE ("n"."nspname" !~ '^def') AND c.relkind in ('r', 'p', 'v', 'f', 'm') ORDER BY "type" ASC, "name" ASC
            """));
        Assert.Equal("price numeric False  id int4 True ", await ReadAsync(db, """
            SELECT "c"."column_name", FORMAT('%s', "c"."udt_name"), "pk"."column_name" IS NOT NULL AS "pk?",
                COL_DESCRIPTION(CAST(CAST(FORMAT('%I.%I', CAST("c"."table_schema" AS TEXT),
                    CAST("c"."table_name" AS TEXT)) AS REGCLASS)
                    AS OID), "c"."ordinal_position")
            FROM "information_schema"."columns" AS "c" LEFT JOIN (
                SELECT "tc"."table_name", "kc"."column_name" FROM "information_schema"."table_constraints" AS "tc"
                INNER JOIN "information_schema"."key_column_usage" AS "kc"
                    ON "tc"."constraint_name" = "kc"."constraint_name"
                WHERE "tc"."constraint_type" = 'PRIMARY KEY') AS "pk"
                ON ("c"."table_name" = "pk"."table_name") AND ("c"."column_name" = "pk"."column_name")
            WHERE c.table_schema !~ '^information_schema|catalog_history|pg_' AND "c"."table_name" IN ('orders')
            ORDER BY "c"."ordinal_position"
            """));
        Assert.Equal("orders True True prices True False", await ReadAsync(db, """
            with table_privileges as (
                select t.name as table,
                    pg_catalog.has_any_column_privilege(current_user,
                        '"' || t.schemaname || '"."' || t.name || '"', 'select') as select,
                    pg_catalog.has_table_privilege(current_user, '"' || t.schemaname || '"."' || t.name || '"',
                        'delete') as delete
                from (select schemaname, tablename as name from pg_catalog.pg_tables
                    union select schemaname, viewname from pg_catalog.pg_views) t
                where t.schemaname ~ 'ale' and pg_catalog.has_schema_privilege(current_user, t.schemaname, 'usage'))
            select t.* from table_privileges t order by 1
            """));
    }

    [Fact]
    public async Task The_JDBC_driver_numbers_the_schemas_of_the_search_path()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await ConnectAsync(node);
        Assert.Equal("1 default", await ReadAsync(db, """
            SELECT s.r, (current_schemas(false))[s.r]
            FROM generate_series(1, array_upper(current_schemas(false), 1)) AS s(r)
            """));
    }

    [Fact]
    public async Task Grafana_finds_the_tables_and_columns_of_the_search_path()
    {
        const string InPath = """
            quote_ident(table_schema) IN (
                SELECT CASE WHEN trim(s[i]) = '"$user"' THEN user ELSE trim(s[i]) END
                FROM generate_series(
                    array_lower(string_to_array(current_setting('search_path'),','),1),
                    array_upper(string_to_array(current_setting('search_path'),','),1)) as i,
                string_to_array(current_setting('search_path'),',') s)
            """;
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await ConnectAsync(node);
        Assert.Equal("1400", await ReadAsync(db, "SELECT current_setting('server_version_num')::int/100 as version"));
        Assert.Equal("", await ReadAsync(db, "SELECT extversion FROM pg_extension WHERE extname = 'timescaledb'"));
        Assert.Equal("events sales.orders sales.prices", await ReadAsync(db, $"""
            SELECT CASE WHEN {InPath} THEN quote_ident(table_name)
                ELSE quote_ident(table_schema) || '.' || quote_ident(table_name) END
                AS "table"
            FROM information_schema.tables WHERE quote_ident(table_schema) NOT IN ('information_schema',
                'pg_catalog') ORDER BY 1
            """));
        foreach ((string table, string expected) in new[] { ("events", "id integer"),
            ("sales.prices", "price numeric") })
        {
            Assert.Equal(expected, await ReadAsync(db, $"""
                SELECT quote_ident(column_name) AS "column", data_type AS "type" FROM information_schema.columns
                WHERE CASE WHEN array_length(parse_ident('{table}'),1) = 2
                    THEN quote_ident(table_schema) = (parse_ident('{table}'))[1]
                        AND quote_ident(table_name) = (parse_ident('{table}'))[2]
                    ELSE quote_ident(table_name) = '{table}' AND {InPath} END
                """));
        }
    }

    [Fact]
    public async Task Power_BI_finds_tables_and_keys()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await ConnectAsync(node);
        Assert.Equal("UTF8", await ReadAsync(db, "select character_set_name from INFORMATION_SCHEMA.character_sets"));
        Assert.Equal("default events BASE TABLE sales orders BASE TABLE sales prices VIEW", await ReadAsync(db, """
            select TABLE_SCHEMA, TABLE_NAME, TABLE_TYPE from INFORMATION_SCHEMA.tables
            where TABLE_SCHEMA not in ('information_schema', 'pg_catalog') order by TABLE_SCHEMA, TABLE_NAME
            """));
        Assert.Equal("", await ReadAsync(db, """
            select k.COLUMN_NAME from (
                select distinct constraint_catalog, constraint_schema, unique_constraint_schema,
                    constraint_name, unique_constraint_name
                from INFORMATION_SCHEMA.REFERENTIAL_CONSTRAINTS) r
            inner join INFORMATION_SCHEMA.KEY_COLUMN_USAGE k on r.UNIQUE_CONSTRAINT_NAME = k.CONSTRAINT_NAME
            """));
        Assert.Equal("sales_orders_pkey id 1", await ReadAsync(db, """
            select c.CONSTRAINT_SCHEMA || '_' || c.CONSTRAINT_NAME, k.COLUMN_NAME, k.ORDINAL_POSITION
            from INFORMATION_SCHEMA.table_constraints c inner join INFORMATION_SCHEMA.key_column_usage k
                on c.CONSTRAINT_NAME = k.CONSTRAINT_NAME and c.TABLE_SCHEMA = k.TABLE_SCHEMA
            where c.TABLE_NAME = 'orders' and c.CONSTRAINT_TYPE in ('PRIMARY KEY', 'UNIQUE')
            """));
        Assert.Equal("", await ReadAsync(db, """
            select "_"."price" from (select "price" from "sales"."orders" "$Table") "_" where "_"."price" > 1 limit 4096
            """));
    }

    [Fact]
    public async Task A_primary_key_has_the_index_and_the_constraint_that_drivers_look_for()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await ConnectAsync(node);
        Assert.Equal(
            "id 2 PRIMARY KEY (id) CREATE UNIQUE INDEX orders_pkey ON sales.orders USING btree (id) id",
            await ReadAsync(db, """
                SELECT a.attname, i.indkey::text, pg_get_constraintdef(c.oid, true), pg_get_indexdef(i.indexrelid),
                    pg_get_indexdef(i.indexrelid, 1, true)
                FROM pg_index i JOIN pg_constraint c ON c.conindid = i.indexrelid
                JOIN pg_attribute own ON own.attrelid = i.indexrelid
                JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = i.indkey[own.attnum - 1]
                WHERE i.indrelid = 'sales.orders'::regclass
                """));
        Assert.Equal([new short[] { 2 }],
            await db.ReadAsync("SELECT indkey FROM pg_index WHERE indrelid = 'sales.orders'::regclass"));
        Assert.Equal([1082u], await db.ReadAsync("SELECT oid FROM pg_type WHERE typname = 'date'"));
        Assert.Equal($"{S3Server.AccessKey} default", await ReadAsync(db, "SELECT user, current_schema"));
        await db.RunAsync("CREATE TABLE logins AS SELECT 'ann' AS user");
        Assert.Equal("ann", await ReadAsync(db, "SELECT user FROM logins"));
    }

    private static async Task<NpgsqlConnection> ConnectAsync(PostgresNode node)
    {
        NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync($"SET cairn.postgres_semantics = on; {Tables}; RESET cairn.postgres_semantics");
        return db;
    }

    private static async Task<string> ReadAsync(NpgsqlConnection db, string sql) =>
        string.Join(' ', await db.ReadAsync(sql));
}
