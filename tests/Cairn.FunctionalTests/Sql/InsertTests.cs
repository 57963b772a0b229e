using System.Text.Json;
using Cairn.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>INSERT and MERGE on real Parquet files.</summary>
public sealed class InsertTests(SqlTables tables) : IClassFixture<SqlTables>
{
    [Fact]
    public async Task Literals_and_parameters_of_all_types_are_stored_exactly()
    {
        const string Uuid = "01234567-89ab-cdef-0123-456789abcdef", Digits = "12345678901234567890.123456789012345678";
        await tables.RunAsync(
            "create table exact (a bool, b bigint, c double precision, d decimal(38, 18), e text, f date, g timestamptz, h uuid, i bytea)",
            $"""
            insert into exact values (true, 9007199254740993, 0.1, {Digits}, 'a;b), -- ?', '2024-02-29', '2024-01-01 01:00:00.000001+01',
                '{Uuid}', '\x00\xFF'), /* These doubles must not round the row above. */ (false, 1e0, 1, 1e0, 1, null, default, null, null)
            """);
        await tables.AskAsync(
            "insert into exact values (?, ?, ?, ?, ?, ?, ?, ?, ?)",
            true, 9007199254740993, 0.1, JsonElement.Parse(Digits), "a;b), -- ?", "2024-02-29",
            "2024-01-01T01:00:00.000001+01:00", Uuid, @"\x00\xFF");
        Assert.Equal(
            $"9007199254740993,0.1,{Digits},a;b), -- ?,2024-02-29,2024-01-01T00:00:00.000001Z,{Uuid},AP8=,2",
            await tables.ReadAsync("select b, c, d, e, f, g, h, i, count(distinct id) from exact where a group by all"));
    }

    [Fact]
    public async Task A_query_can_insert_into_the_table_that_it_reads()
    {
        await tables.WriteAsync("doubled", "a 2024-01-01 {'n':1}", "b 2024-01-02 {'n':2}");
        Assert.Equal("2", await tables.ReadAsync("insert into doubled select * from doubled"));
        Assert.Equal("1", await tables.ReadAsync("insert into doubled (with s as (from doubled) select sum(n) * $1 from s)", 10));
        Assert.Equal("1", await tables.ReadAsync("insert into doubled (n, id) select 7, 7"));
        Assert.Equal("1 1 2 2 7 60", await tables.ReadAsync("select n from doubled order by n"));
        Assert.Equal("6", await tables.ReadAsync("truncate doubled"));
    }

    [Fact]
    public async Task A_primary_key_refuses_skips_or_updates_duplicates()
    {
        await tables.RunAsync("create table keyed (id int primary key, n int)", "insert into keyed values (1, 10)");
        await tables.WriteAsync("keyed", "2 - {'n':20}");
        await tables.RefuseAsync("insert into keyed values (3, 0), (2, 0)", TableError.Exists);
        await tables.RefuseAsync("insert into keyed values (3, 0), (3, 0)", TableError.Exists);
        await tables.RefuseAsync(
            "merge into keyed using (select 1 k) s on false when not matched then insert values (k, 0)", TableError.Exists);
        Assert.Equal("1", await tables.ReadAsync("insert into keyed values (1, 0), (3, 30), (3, 30) on conflict do nothing"));
        Assert.Equal("2", await tables.ReadAsync(
            "insert into keyed as k values (1, 1), (2, 2), (4, $1) on conflict (id) do update set n = k.n + excluded.n where k.n > $2",
            40, 10));
        Assert.Equal("1,10 2,22 3,30 4,40", await tables.ReadAsync("select id, n from keyed order by id"));
    }

    [Fact]
    public async Task Only_one_of_several_concurrent_inserts_of_a_key_succeeds()
    {
        await tables.RunAsync("create table raced (id int primary key)");
        await using SqlTables other = new(tables.Bucket, options => options);
        Exception?[] failures = await Task.WhenAll(
            Enumerable.Range(0, 4).Select(async turn =>
                await Record.ExceptionAsync(() => (turn % 2 == 0 ? tables : other).AskAsync("insert into raced values (1)"))));
        Assert.Equal(3, failures.Count(failure => failure is TableException { Error: TableError.Exists }));
        Assert.Equal("1", await tables.ReadAsync("select id from raced"));
    }

    [Fact]
    public async Task The_check_of_a_key_fetches_only_the_ids()
    {
        await tables.RunAsync("create table heavy with (unique_id = true) as "
            + "select i % 4000 as id, string_agg(sha256(i::text)) as noise from range(200000) t(i) group by all");
        await using SqlTables other = new(tables.Bucket, options => options);
        long before = tables.Bucket.CopiedBytes;
        await other.RefuseAsync("insert into heavy values (7, 'x')", TableError.Exists);
        Assert.Equal("1", await other.ReadAsync("insert into heavy values (7, 'x'), (-1, 'y') on conflict do nothing"));
        Assert.InRange(tables.Bucket.CopiedBytes - before, 1, 1 << 20);
    }

    [Fact]
    public async Task A_merge_fetches_only_the_keys_of_files_without_a_match()
    {
        await tables.RunAsync(
            "create table bulky with (unique_id = true) as "
                + "select id, -id k, 1 n, string_agg(sha256(id || '.' || i)) noise from range(4000) a(id), range(50) b(i) group by id",
            "insert into bulky values (5000, 5, 1, 'small')");
        await using SqlTables other = new(tables.Bucket, options => options);
        long before = tables.Bucket.CopiedBytes;
        Assert.Equal("2", await other.ReadAsync(
            "insert into bulky (id, n) values ($2, 2), (5001, 2) on conflict do update set n = bulky.n + $1", 10, 5000));
        const string Merge = "merge into bulky b using (values (5), (6)) s(k) on b.k = s.k when matched then update set n = n + 1";
        await other.RefuseAsync($"{Merge} when not matched then insert (id) values (7)", TableError.Exists);
        Assert.Equal("1", await other.ReadAsync(Merge));
        Assert.InRange(tables.Bucket.CopiedBytes - before, 1, 1 << 20);
        Assert.Equal("5000,12,small 5001,2,", await tables.ReadAsync("select id, n, noise from bulky where n > 1 order by id"));

        // Only the MERGE itself names a decimal, so the search for its files sees another type and finds no match.
        Assert.Equal("1", await other.ReadAsync(
            "merge into bulky b using (select -7 k where typeof($1) <> 'DOU' || 'BLE') s on b.k = s.k "
                + "when matched and n = 1 then update set n = 2::decimal",
            0.5));
        Assert.Equal("2,3249", await tables.ReadAsync("select n, length(noise) from bulky where id = 7"));
    }

    [Fact]
    public async Task The_length_of_a_text_column_is_accepted_and_truncates_nothing()
    {
        await tables.RunAsync(
            "create table sized (id varchar(2) primary key)",
            "alter table sized add column s character varying (1)",
            "insert into sized values ('abc', 'def')");
        Assert.Equal("abc,def", await tables.ReadAsync("select id, s from sized"));
    }

    [Fact]
    public async Task A_merge_applies_the_first_matching_clause_to_each_row()
    {
        await tables.RunAsync(
            "create table depot.stock (item text not null, n int)",
            "insert into depot.stock values ('sold', 2), ('more', 1), ('same', 3), ('gone', 0), ('idle', 9)");
        await tables.WriteAsync(
            "moves", "a - {'item':'sold','n':-2}", "b - {'item':'more','n':4}", "c - {'item':'same','n':0}", "d - {'item':'new','n':7}",
            "e - {'item':'bad','n':-1}");
        Assert.Equal("5", await tables.ReadAsync("""
            MERGE INTO depot.stock USING moves AS m ON depot.stock.item = m.item
            WHEN NOT MATCHED AND n > ? THEN INSERT (item, n) VALUES (item, n)
            WHEN MATCHED AND m.n = 0 THEN DO NOTHING
            WHEN MATCHED AND CASE WHEN stock.n + m.n = 0 THEN true END THEN DELETE
            WHEN MATCHED THEN UPDATE SET n = CASE WHEN true THEN stock.n + m.n END
            WHEN NOT MATCHED BY SOURCE AND n = 0 THEN DELETE
            WHEN NOT MATCHED BY SOURCE THEN UPDATE SET n=-?
            """, 0, 8));
        Assert.Equal("idle,-8 more,5 new,7 same,3", await tables.ReadAsync("select item, n from depot.stock order by item"));
        Assert.Equal(2, (await tables.Service.Definitions.DescribeAsync("depot.stock", default)).Snapshots.Count);
    }

    [Fact]
    public async Task The_rules_for_ids_apply_to_SQL()
    {
        await tables.Service.Definitions.CreateAsync(
            "ruled", new() { IdPrefix = "p'", IdStrategy = "custom", IdPattern = "^a", IdAllowedCharacters = "ab", IdMaxLength = 3 },
            [new("n", "int")], false, default);
        await tables.RunAsync("insert into ruled values (1)", "insert into ruled (id) values ('ab')");
        foreach (string id in (string[])["ba", "ac", "abab"])
        {
            await tables.RefuseAsync($"insert into ruled (id) values ('{id}')");
        }

        Assert.Equal("ab,2 p',31", await tables.ReadAsync("select id[:2], length(id) from ruled order by id"));
    }

    [Theory]
    [InlineData("insert into intact values (2), (null)", "cannot be null")]
    [InlineData("insert into intact values (2), ('text')", "Conversion")]
    [InlineData("insert into intact values (2, 3)", "number of values")]
    [InlineData("insert into intact select 2, 3", "number of values")]
    [InlineData("insert into intact values (2), (3, 4)", "same number")]
    [InlineData("insert into intact (n, n) values (2, 3)", "more than once")]
    [InlineData("insert into intact (m) values (2)", "no column")]
    [InlineData("insert into intact (n, id) values (2, chr(10))", "control characters")]
    [InlineData("insert into intact (n, timestamp) values (2, 'infinity')", "years")]
    [InlineData("insert into intact values (2) returning m", "not found")]
    [InlineData("insert into intact select 2 returning (select max(n) from intact)", "RETURNING")]
    [InlineData("insert into intact values (2) on conflict do nothing", "primary key")]
    [InlineData("insert into intact values (2); drop table intact", "one statement")]
    [InlineData("insert into intact values ((select count(*) from glob('*')))", "glob")]
    [InlineData("explain insert into intact values (2)", "EXPLAIN INSERT")]
    [InlineData("insert into intact (n, id) values (2, repeat('x', 3000000))", "2 MiB")]
    [InlineData("update intact set n = unnest([2, 3])", "same row")]
    [InlineData("update intact set n = $1 where n = ?", "not both")]
    [InlineData("alter table intact set (sort_by = 'm')", "sort_by")]
    [InlineData("delete from intact limit", "Parser error")]
    [InlineData("from \"@target\".\"default\".intact", "two parts")]
    [InlineData("merge into intact using glob('*') g on true when matched then delete", "glob")]
    [InlineData("merge into intact using range(2) r(i) on true when matched then update set n = i", "Several source rows")]
    [InlineData("merge into intact using range(1) r on true when matched then update set n = null", "cannot be null")]
    [InlineData("merge into intact using range(1) r on true when not matched then delete", "delete")]
    public async Task An_invalid_statement_changes_nothing(string sql, string reason)
    {
        await tables.RunAsync(
            "create table if not exists intact (n int not null)", "insert into intact select 1 where not exists (from intact)");
        Assert.Contains(reason, await tables.RefuseAsync(sql), StringComparison.Ordinal);
        Assert.Equal("1", await tables.ReadAsync("select n from intact"));
    }
}
