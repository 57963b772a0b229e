using System.Diagnostics;
using System.Globalization;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>SQL reads tables and nothing else, and a statement that does not end takes only itself down.</summary>
public sealed class SafetyTests(SqlTables tables) : IClassFixture<SqlTables>
{
    [Theory]
    [InlineData("select * from read_text('input.json')")]
    [InlineData("select * from 'input.json'")]
    [InlineData("select * from input.json", TableError.NotFound)]
    [InlineData("select (select count(*) from glob('../cache/*'))")]
    [InlineData("select 1 order by (from query('select 1'))")]
    [InlineData("from range((select count(*) from query_table('x')))")]
    [InlineData("with \"input.json\" as (select 1) from \"input.json\"")]
    [InlineData("with duckdb_views as (from duckdb_views) from duckdb_views")]
    [InlineData("from (with a as (select 1) from a), a", TableError.NotFound)]
    [InlineData("from duckdb_settings()")]
    [InlineData("from system.information_schema.tables")]
    [InlineData("from information_schema.character_sets", TableError.NotFound)]
    [InlineData("from memory._cairn.rows")]
    [InlineData("from _cairn.rows")]
    [InlineData("describe 'input.json'")]
    [InlineData("from (show all tables)")]
    [InlineData("select ('temp_directory').current_setting()")]
    [InlineData("select system.main.JSON_SERIALIZE_PLAN('from glob(''*'')')")]
    [InlineData("copy (select 1) to 'output'")]
    [InlineData("select 1; create table x as select 1")]
    [InlineData("explain analyze create table x as select 1")]
    [InlineData("attach 'x.db'")]
    [InlineData("install httpfs")]
    [InlineData("set lock_configuration = false")]
    [InlineData("pragma version")]
    public async Task What_is_not_a_query_of_tables_is_refused_before_it_runs(string sql, TableError error = TableError.Invalid) =>
        Assert.Equal(
        error, (await Assert.ThrowsAsync<TableException>(
            () => tables.Service.Queries.EstimateAsync(new(sql, TableAccess.Full), default))).Error);

    [Fact]
    public async Task Words_in_texts_and_comments_decide_nothing() => Assert.Equal(
        "{'t':'drop table x; --','n':6}",
        await tables.AskAsync("""
            /* delete */ with recursive r(i) as (select 1 union all select i + 1 from r where i < 3)
            select 'drop table x; --' t, sum(i) n from r -- read_csv('x')
            """));

    /// <summary>
    /// If this fails, look at each new function of DuckDB, put it into FunctionRules if need be, and then change the sum.
    /// </summary>
    [Fact]
    public async Task The_functions_of_the_engine_are_those_that_were_looked_at()
    {
        const string Sql = "select md5(string_agg(distinct function_name order by function_name)) as sum from duckdb_functions() "
            + "where not starts_with(function_name, 'cairn_own_')";
        Assert.Equal("{\"sum\":\"76bdc0a049cdf7153690456f19781e4e\"}\n", await RunUncheckedAsync(Sql));
    }

    [Fact]
    public async Task A_statement_that_got_past_the_check_still_reads_no_file_of_the_node()
    {
        string secret = Path.GetTempFileName();
        TableException refused = await Assert.ThrowsAsync<TableException>(() => RunUncheckedAsync($"from read_text('{secret}')"));
        File.Delete(secret);
        Assert.StartsWith("Permission error", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_statement_that_never_ends_is_stopped()
    {
        await using SqlTables hasty = new(tables.Bucket, options => options with { QueryTimeout = TimeSpan.FromSeconds(1) });
        TableException stopped =
            await Assert.ThrowsAsync<TableException>(() => hasty.AskAsync("select sum(hash(i)) from range(1e15::long) t(i)"));
        Assert.Equal(TableError.Stopped, stopped.Error);
        Assert.Contains("after 1 s", stopped.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("select len(list(i)) from range(1e10::long) t(i)")]
    [InlineData("select max(length(repeat(i::text, 50000000))) from range(2000) t(i)")]
    public async Task A_statement_that_takes_all_memory_is_stopped_and_the_next_one_runs(string sql)
    {
        await using SqlTables small = new(tables.Bucket, options => options with { MemoryBytes = 64 << 20 });
        Assert.Contains(
            "more than 64 MiB", (await Assert.ThrowsAsync<TableException>(() => small.AskAsync(sql))).Message, StringComparison.Ordinal);
        Assert.Equal("{'n':1}", await small.AskAsync("select 1 n"));
    }

    [Fact]
    public async Task A_worker_has_no_credentials_and_no_sockets_and_one_that_dies_is_replaced()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("cairn-worker-");
        await using (SqlTables own = new(tables.Bucket, options => options with { Folder = folder.FullName }))
        {
            await own.WriteAsync("survives", "a - {'n':1}");
            Assert.Equal("{'n':1}", await own.AskAsync("select n from survives"));
            string process =
                Directory.GetDirectories("/proc").Single(path => Read($"{path}/cmdline").Contains(folder.Name, StringComparison.Ordinal));
            Assert.DoesNotContain("\0PATH=", "\0" + Read($"{process}/environ"), StringComparison.Ordinal);
            Assert.Contains("NoNewPrivs:\t1\nSeccomp:\t2", Read($"{process}/status"), StringComparison.Ordinal);
            using Process worker = Process.GetProcessById(int.Parse(Path.GetFileName(process), CultureInfo.InvariantCulture));
            worker.Kill();
            Assert.Equal("{'m':2}", await own.AskAsync("select n + 1 m from survives"));
        }

        folder.Delete();
    }

    internal static string Read(string path)
    {
        try
        {
            return char.IsDigit(path["/proc/".Length]) ? File.ReadAllText(path) : "";
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private async Task<string> RunUncheckedAsync(string sql)
    {
        using QueryOutput output = await tables.Engine.QueryAsync(new(new(sql, [], null, false), [], []), default);
        return await new StreamReader(output.Content).ReadToEndAsync();
    }
}
