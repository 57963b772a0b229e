using System.IO.Compression;
using System.Text;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Queries;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>A caller learns nothing about a table that it may not read, and changes only what it may change.</summary>
public sealed class PermissionTests(SqlTables tables) : IClassFixture<SqlTables>, IAsyncLifetime
{
    private static readonly TableAccess Guest = new("guest", (_, space, _) => space == "open");

    public async ValueTask InitializeAsync() => await tables.RunAsync(
        "create table if not exists secret.salaries as select i as secret_pay from range(3) t(i)",
        "create table if not exists open.notes as select i as n from range(3) t(i)",
        "create view if not exists open.direct as from secret.salaries",
        "create view if not exists open.nested as from open.direct");

    public ValueTask DisposeAsync() => default;

    [Theory]
    [InlineData("select nope from @")]
    [InlineData("select (select count(*) from @) from open.missing")]
    [InlineData("from @ at (version => 1)")]
    [InlineData("explain from @")]
    [InlineData("describe @")]
    [InlineData("summarize @")]
    [InlineData("show columns from @")]
    [InlineData("insert into @ values (1)")]
    [InlineData("insert into @ values (1) returning *")]
    [InlineData("create index on @ (n)")]
    [InlineData("insert into open.notes from @")]
    [InlineData("insert into open.notes values ((select count(*) from @))")]
    [InlineData("update open.notes set n = (select count(*) from @)")]
    [InlineData("delete from open.notes where exists (from @)")]
    [InlineData("merge into open.notes using @ s on true when matched then delete")]
    [InlineData("update open.notes set n = 1 from @ s returning s.*")]
    [InlineData("delete from open.notes using @")]
    [InlineData("with c as (from @) insert into open.notes from c")]
    [InlineData("comment on column @.secret_pay is 'a'")]
    [InlineData("create table open.copy as from @")]
    [InlineData("create view open.copy as from @")]
    [InlineData("create table if not exists @ (n int)")]
    [InlineData("alter table @ set schema open")]
    [InlineData("drop table if exists @")]
    [InlineData("drop table if exists open.notes, @ cascade")]
    [InlineData("alter table if exists @ add m int")]
    [InlineData("alter view if exists @ set schema open")]
    public async Task A_forbidden_table_looks_like_a_missing_one(string template)
    {
        Func<QueryRequest, Task>[] calls =
        [
            request => tables.Service.Queries.QueryAsync(request, default),
            request => tables.Service.Queries.ExecuteAsync(request, default),
            request => tables.Service.Queries.EstimateAsync(request, default),
            request => tables.Service.Queries.DescribeAsync(request, default),
        ];
        foreach (Func<QueryRequest, Task> call in calls)
        {
            Assert.Equal(await RefuseAsync("secret.missing"), await RefuseAsync("secret.salaries"));

            async Task<string> RefuseAsync(string name) =>
                (await ForbidAsync(call(new(template.Replace("@", name), Guest)))).Replace(name, "@");
        }
    }

    [Theory]
    [InlineData("insert into @ values (1)", "Write")]
    [InlineData("insert into @_keyed values (1)", "Read Write")]
    [InlineData("insert into @ values (1) returning 1", "Read Write")]
    [InlineData("create index on @ (n)", "Create")]
    [InlineData("update @ set n = 1", "Read Write")]
    [InlineData("with c as (select 1) delete from @ using c", "Read Write")]
    [InlineData("comment on table @ is 'a'", "Alter")]
    [InlineData("comment on schema open is 'a'", "Alter")]
    [InlineData("truncate @", "Read Write")]
    [InlineData("merge into @ using range(1) r on true when not matched then insert values (1)", "Read Write")]
    [InlineData("create table @_new (n int)", "Create")]
    [InlineData("create table @_new as select 1 n", "Create Write")]
    [InlineData("alter table @ add m int", "Alter")]
    [InlineData("alter table @ set (retention_days = 1)", "Alter")]
    [InlineData("alter table @ rename to @_new", "Read Drop Create")]
    [InlineData("alter table if exists @ add m int", "Alter")]
    [InlineData("alter table @_view rename to @_new", "Read Drop Create")]
    [InlineData("alter view @_view rename to @_new", "Read Drop Create")]
    [InlineData("drop table @", "Drop")]
    [InlineData("drop table @, @_keyed cascade", "Drop")]
    [InlineData("drop schema if exists @ cascade", "Drop")]
    [InlineData("create view @_new as select 1", "Create")]
    [InlineData("create or replace view @_new as select 1", "Create Alter")]
    [InlineData("drop view if exists @_new", "Drop")]
    [InlineData("create schema @", "Create")]
    [InlineData("drop schema if exists @", "Drop")]
    public async Task A_statement_needs_exactly_its_permissions(string template, string permissions)
    {
        string name = $"t{Guid.NewGuid():N}", sql = template.Replace("@", name);
        await tables.RunAsync($"create table {name} (n int)", $"create table {name}_keyed (id int primary key)");
        if (template.Contains("@_view"))
        {
            await tables.RunAsync($"create view {name}_view as select 1");
        }

        TableAction[] needed = [.. permissions.Split(' ').Select(Enum.Parse<TableAction>)];
        foreach (TableAction missing in needed)
        {
            await ForbidAsync(QueryAsync(new(sql, new("user", (action, _, _) => action != missing))));
        }

        await QueryAsync(new(sql, new("user", (action, _, _) => needed.Contains(action))));
    }

    [Theory]
    [InlineData("from open.direct")]
    [InlineData("describe open.nested")]
    public async Task A_view_does_not_reveal_its_tables(string sql) =>
        Assert.DoesNotMatch("secret|salaries", await ForbidAsync(QueryAsync(new(sql, Guest))));

    [Theory]
    [InlineData("show tables")]
    [InlineData("show schemas")]
    [InlineData("from information_schema.columns where table_schema <> 'default'")]
    [InlineData("from information_schema.views full join information_schema.tables using (table_name)")]
    public async Task A_listing_contains_only_what_the_caller_may_read(string sql)
    {
        QueryRequest request = new(sql, TableAccess.Full) { MaxAge = TimeSpan.FromHours(1) };
        Assert.Matches("secret", TextOf(await QueryAsync(request)));
        string shown = TextOf(await QueryAsync(request with { Access = Guest }));
        Assert.Matches("open", shown);
        Assert.DoesNotMatch("secret|direct|nested", shown);
        Assert.Matches("secret", TextOf(await QueryAsync(request)));
        CatalogListing listing = await tables.Service.Queries.ListAsync(Guest, default);
        Assert.Equal(("open", "notes"), (Assert.Single(listing.Namespaces), Assert.Single(listing.Relations).Name.Table));
    }

    [Theory]
    [InlineData("from secret.salaries")]
    [InlineData("from open.nested")]
    public async Task A_cached_result_is_checked_again(string sql)
    {
        QueryRequest request = new(sql, TableAccess.Full) { MaxAge = TimeSpan.FromHours(1) };
        await QueryAsync(request);
        Assert.True((await QueryAsync(request with { Access = TableAccess.ReadOnly })).IsCached);
        await ForbidAsync(QueryAsync(request with { Access = Guest }));
        await ForbidAsync(QueryAsync(new(sql, Guest)));
    }

    [Fact]
    public async Task A_cursor_works_only_for_its_caller_and_while_that_caller_may_read()
    {
        QueryRequest first = new("from open.nested", new(Guest.Principal, (_, _, _) => true)) { Limit = 1 };
        QueryRequest next = first with { Cursor = (await QueryAsync(first)).NextCursor };
        Assert.Single((await QueryAsync(next)).Rows);
        await ForbidAsync(QueryAsync(next with { Access = Guest }));
        await ForbidAsync(QueryAsync(next with { Access = TableAccess.Full }));

        QueryRequest other = first with { Access = TableAccess.Full };
        Assert.Single((await QueryAsync(other with { Cursor = (await QueryAsync(other)).NextCursor })).Rows);
    }

    [Fact]
    public async Task A_cursor_of_an_older_node_needs_the_permission_for_all_tables()
    {
        using MemoryStream piece = new();
        using (GZipStream packed = new(piece, CompressionLevel.Fastest))
        {
            packed.Write("{\"columns\":[],\"next\":null,\"made\":\"2026-01-01T00:00:00Z\"}\n{\"n\":1}\n"u8);
        }

        await tables.Bucket.PutAsync($"_cairn/results/{Guid.Empty}/1", piece.ToArray(), default, default);
        QueryRequest next = new("", TableAccess.ReadOnly) { Cursor = $"{Guid.Empty}.1.0" };
        Assert.Single((await QueryAsync(next)).Rows);
        await ForbidAsync(QueryAsync(next with { Access = Guest }));
    }

    /// <summary>The second query bypasses the inspection, to see everything that a message of DuckDB could suggest.</summary>
    [Fact]
    public async Task A_worker_keeps_no_names_of_an_earlier_statement()
    {
        const string Names = "select view_name from duckdb_views() where not internal union all select schema_name from duckdb_schemas()";
        await tables.RunAsync("delete from secret.salaries where secret_pay < (select min(secret_pay) from open.nested)");
        using QueryOutput output = await tables.Engine.QueryAsync(new(new(Names, [], null, false), [], []), default);
        Assert.DoesNotMatch("secret|salaries|open|nested", await new StreamReader(output.Content).ReadToEndAsync());
    }

    private static string TextOf(QueryPage page) => string.Concat(page.Rows.Select(row => Encoding.UTF8.GetString(row.Span)));

    private static async Task<string> ForbidAsync(Task call)
    {
        TableException refused = await Assert.ThrowsAsync<TableException>(() => call);
        Assert.Equal(TableError.Forbidden, refused.Error);
        return refused.Message;
    }

    private Task<QueryPage> QueryAsync(QueryRequest request) => tables.Service.Queries.QueryAsync(request, default);
}
