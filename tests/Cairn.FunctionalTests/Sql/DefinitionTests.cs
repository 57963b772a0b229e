using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Queries;
using Cairn.Tables.Writing;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>CREATE, ALTER and DROP, and the statements that show what they have defined.</summary>
public sealed class DefinitionTests(SqlTables tables) : IClassFixture<SqlTables>
{
    [Fact]
    public async Task A_table_is_created_altered_renamed_and_dropped()
    {
        Assert.Equal("{'result':'CREATE SCHEMA'}", await tables.AskAsync("create schema shop"));
        await tables.RunAsync(
            "CREATE TABLE shop.Items (id INTEGER PRIMARY KEY, name TEXT NOT NULL, n INT, old DATE) WITH (sort_by = 'name');",
            "create table if not exists shop.items (other int)",
            "insert into shop.items values (1, 'nail', 5, null)",
            "alter table shop.items add column price numeric(9, 2), drop old, alter column n type bigint, rename n to stock",
            "insert into shop.items values (2, 'bolt', 5000000000, 1.25)",
            "alter table shop.items set (retention_days = 30)",
            "alter table shop.items rename to goods");
        Assert.Equal("1,nail,5, 2,bolt,5000000000,1.25", await tables.ReadAsync("select * exclude timestamp from shop.goods order by id"));
        Assert.Equal(
            "id,INTEGER,NO,PRI,, name,VARCHAR,NO,,, stock,BIGINT,YES,,, timestamp,TIMESTAMP WITH TIME ZONE,NO,,, price,DECIMAL(9,2),YES,,,",
            await tables.ReadAsync("describe shop.goods"));
        TableSettings settings = (await tables.Service.Definitions.DescribeAsync("shop.goods", default)).Settings;
        Assert.Equal((30, "name"), (settings.RetentionDays, Assert.Single(settings.SortBy)));
        Assert.Equal("shop,goods,table", await tables.ReadAsync("show tables from shop"));
        Assert.Equal("PRIMARY KEY,id", await tables.ReadAsync("""
            select information_schema.table_constraints.constraint_type, column_name from information_schema.table_constraints
            natural join INFORMATION_SCHEMA.KEY_COLUMN_USAGE
            where table_schema = $1 and table_catalog = current_database() and constraint_catalog = current_catalog
            """, "shop"));

        await tables.RefuseAsync("create table shop.goods (n int)", TableError.Exists);
        await tables.RefuseAsync("describe shop.items", TableError.NotFound);
        await tables.RefuseAsync("drop schema shop", TableError.Conflict);
        await tables.RunAsync("drop table shop.goods", "drop table if exists shop.goods");
        Assert.Equal("", await tables.ReadAsync("show tables from shop"));
        Assert.Contains("shop", await tables.ReadAsync("show schemas"), StringComparison.Ordinal);
        await tables.RunAsync("drop schema shop", "drop schema if exists shop");
        Assert.DoesNotContain("shop", await tables.ReadAsync("show schemas"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("create table refused (n int default 1)", "default")]
    [InlineData("create table refused (n int unique)", "UNIQUE")]
    [InlineData("create table refused (n int, check (n > 0))", "CHECK")]
    [InlineData("create table refused (n int references other)", "REFERENCES")]
    [InlineData("create table refused (n int primary key)", "Only the column id")]
    [InlineData("create table refused (id int, n int, primary key (id, n))", "Only the column id")]
    [InlineData("create table refused (s interval)", "not supported")]
    [InlineData("create table refused (s text collate nocase)", "COLLATE")]
    [InlineData("create table refused (id double)", "column id must be")]
    [InlineData("create table refused (n int, N int)", "more than once")]
    [InlineData("create table refused (\"cairn.file\" int)", "reserved")]
    [InlineData("create table refused (file_index int)", "reserved")]
    [InlineData("create table refused (n int) partition by (n)", "PARTITION")]
    [InlineData("create table refused (n int) with (format = 'orc')", "format")]
    [InlineData("create table refused (n int) with (sort_by = 'm')", "sort_by")]
    [InlineData("create temp table refused (n int)", "TEMP")]
    [InlineData("create or replace table refused (n int)", "table")]
    [InlineData("create table refused as select 1 n with no data", "WITH NO DATA")]
    [InlineData("create table refused as select [[1]] n", "INTEGER[][]")]
    [InlineData("create table refused as from read_text('input.json')", "read_text")]
    [InlineData("create table refused as select if(i < 200000, '1', 'late')::int n from range(200001) t(i)", "late")]
    [InlineData("create view refused as from read_text('input.json')", "read_text")]
    [InlineData("create view refused as select $1", "without parameters")]
    [InlineData("create view refused (a, b) as select 1", "column list")]
    [InlineData("alter table refused add column n int not null", "NOT NULL")]
    public async Task A_definition_that_would_not_be_honored_is_refused(string sql, string reason)
    {
        Assert.Contains(reason, await tables.RefuseAsync(sql), StringComparison.Ordinal);
        await tables.RefuseAsync("from refused", TableError.NotFound);
    }

    [Fact]
    public async Task A_table_that_is_created_from_a_query_has_its_rows_and_types()
    {
        await tables.WriteAsync("origin", "a 2024-01-01 {'n':1}", "b 2024-01-02 {'n':2}");
        Assert.Equal("2", await tables.ReadAsync("create table copied as from origin"));
        Assert.Equal(await tables.AskAsync("from origin order by id"), await tables.AskAsync("from copied order by id"));
        Assert.Equal("0", await tables.ReadAsync("create table unfilled as from origin where n > $1", 5));
        await tables.RunAsync("create table totals as select i % 2 as id, sum(i) from range(10) t(i) group by all");
        Assert.Equal("0,20,BIGINT 1,25,BIGINT", await tables.ReadAsync("select id, sum_i_, typeof(id) from totals order by id"));
        await tables.RunAsync("create table many as select i from range(200000) t(i)");
        Assert.Equal("200000,19999900000", await tables.ReadAsync("select count(distinct id), sum(i) from many"));
    }

    [Theory]
    [InlineData("int", "7", "3000000000")]
    [InlineData("bigint", "-9007199254740993", "07")]
    [InlineData("uuid", "01234567-89ab-cdef-0123-456789abcdef", "7")]
    public async Task Rows_from_the_API_obey_the_definition(string type, string id, string invalidId)
    {
        string table = $"keyed_{type}";
        await tables.RunAsync($"create table {table} (id {type} primary key, n int not null)");
        WriteReceipt receipt = await tables.WriteAsync(
            table, $"{id} - {{'n':1}}", $"{invalidId} - {{'n':2}}", $"{id} - {{'n':null}}", $"{id} - {{'n':'text'}}", $"{id} - {{'m':1}}");
        Assert.Equal([1, 2, 3, 4], receipt.Refused.Select(row => row.Index));
        await tables.AssertBeforeAndAfterFlushAsync(table, $"select id::text k, n from {table}", $"{{'k':'{id}','n':1}}");
        await tables.Service.Changes.UpdateAsync(table, new(id, null, """{"m":2}"""u8.ToArray()), true, default);
        Assert.Equal("1,2", await tables.ReadAsync($"select n, m from {table}"));
        Assert.Null(await tables.Service.Changes.FindAsync(table, invalidId, default));
        Assert.Equal(0, await tables.Service.Changes.DeleteAsync(table, [invalidId], default));

        await tables.RefuseAsync($"update {table} set n = null");
        await tables.RunAsync($"alter table {table} alter n drop not null");
        await tables.WriteAsync(table, $"{id} - {{}}");
        await tables.AssertBeforeAndAfterFlushAsync(table, $"select n from {table}", "{'n':null}");
        Assert.Equal(1, await tables.Service.Changes.DeleteAsync(table, [id], default));
    }

    [Theory]
    [InlineData("select n + $1 a, s || $2::text b from typed where b = $3", "select", "BIGINT VARCHAR", "? ? BLOB")]
    [InlineData("select n from typed where timestamp > $1", "select", "INTEGER", "TIMESTAMP WITH TIME ZONE")]
    [InlineData("select $1", "select", "VARCHAR", "?")]
    [InlineData("explain from typed", "select", "VARCHAR", "")]
    [InlineData("insert into typed (b, n) values ($1, $2)", "insert", "", "BLOB INTEGER")]
    [InlineData("update typed set b = $2 where n = $1", "update", "", "INTEGER BLOB")]
    [InlineData("drop table typed", "drop table", "", "")]
    public async Task A_statement_is_described_and_estimated_without_running(string sql, string kind, string columns, string parameters)
    {
        await tables.RunAsync("create table if not exists typed (n int, s text, b blob)");
        StatementDescription found = await tables.Service.Queries.DescribeAsync(new(sql, TableAccess.Full), default);
        Assert.Equal((kind, columns), (found.Kind, string.Join(' ', found.Columns.Select(column => column.Type))));
        Assert.Equal(parameters, string.Join(' ', found.ParameterTypes.Select(type => type ?? "?")));
        await tables.Service.Queries.EstimateAsync(new(sql, TableAccess.Full), default);
        Assert.Equal("", await tables.ReadAsync("from typed"));
    }
}
