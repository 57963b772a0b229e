using Cairn.Sql.Parquet;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Xunit;
using static Cairn.FunctionalTests.Sql.PrunedTables;

namespace Cairn.FunctionalTests.Sql;

/// <summary>A node that fetches only some row groups answers as one that has the whole files.</summary>
[Trait("suite", "sim")]
public sealed class PruningTests(PrunedTables nodes) : IClassFixture<PrunedTables>
{
    private const string Sums = "SELECT count(*) c, min(a.n) least, max(a.n) most, sum(hash(a.id, a.noise, a.k, a.old, a.name)) h FROM ";

    // A row group of these columns has about 2.3 MB, and a file 5.4 MB. Each footer costs 0.3 MB.
    private const long OneGroupBytes = 4_000_000;

    [Theory]
    [InlineData("t a WHERE n BETWEEN 40000 AND 41000", 1000)]
    [InlineData("t a WHERE n BETWEEN 18432 AND 36863", 18432)]
    [InlineData("t a WHERE n >= 18431 AND n <= 18432", 2)]
    [InlineData("t a WHERE n > 36863 AND n < 36866", 1)]
    [InlineData("t a WHERE n BETWEEN 86000 AND 87000", 1001)]
    [InlineData("t a WHERE n >= 172799", 1)]
    [InlineData("t a WHERE timestamp BETWEEN '1970-01-01 11:00:00' AND '1970-01-01 12:00:00' AND k = 1", 516)]
    [InlineData("t a WHERE small <= -49990", 10)]
    [InlineData("t a WHERE old >= 'é160000' AND old < 'é160010'", 10)]
    [InlineData("t a WHERE name = 'new'", 1)]
    [InlineData("t a WHERE name IS NULL AND n < 10", 9)]
    [InlineData("t a WHERE rare = 'x'", 9)]
    [InlineData("t a WHERE rare IS NULL AND n BETWEEN 39990 AND 40019", 20)]
    [InlineData("t a WHERE n = 7 OR n = 170000", 2)]
    [InlineData("t a WHERE n < 100000 AND (n < 3 OR n > 99997)", 5)]
    [InlineData("t a WHERE NOT (n > 10)", 10)]
    [InlineData("t a JOIN t b ON a.n = b.n + 100000 WHERE b.n < 10", 9)]
    [InlineData("(FROM t WHERE n < 10 UNION ALL FROM t WHERE n > 172790) a", 18)]
    [InlineData("t a WHERE n > 172790 AND k IN (SELECT k FROM t WHERE n < 7)", 8)]
    [InlineData("(FROM t AT (TIMESTAMP => '2200-01-01') WHERE n < 10 UNION ALL BY NAME FROM t WHERE n = 80000) a", 10)]
    [InlineData("(FROM t ORDER BY n DESC LIMIT 3) a WHERE n < 172799", 2)]
    [InlineData("t a WHERE key = 7", 58)]
    [InlineData("t a WHERE key = 8", 2)]
    [InlineData("t a WHERE key = 8 AND n > 19000", 1)]
    [InlineData("t a WHERE id = '9'", 0)]
    [InlineData("t a WHERE id = 'late'", 1)]
    public async Task The_answer_is_the_same_with_and_without_pruning(string from, int count) =>
        Assert.StartsWith($"{{'c':{count},", await CompareAsync(Sums + from), StringComparison.Ordinal);

    [Theory]
    [InlineData(0, 1)]
    [InlineData(GroupRows - 1, 1)]
    [InlineData(GroupRows, 1)]
    [InlineData(2 * GroupRows, 0)]
    [InlineData(172_799, 1)]
    public async Task A_search_finds_an_id_at_the_edge_of_a_row_group_unless_it_is_deleted(int n, int count) =>
        Assert.StartsWith($"{{'c':{count},", await CompareAsync(Sums + "t a WHERE id = $1", IdOf(n)), StringComparison.Ordinal);

    // DuckDB tests the cheapest condition first. A version that does not leave out the row group before a span would read a hole.
    [Theory]
    [InlineData(Sums + "t a WHERE id = $1 AND k = 1")]
    [InlineData("SELECT n, noise FROM t WHERE id = $1 ORDER BY timestamp DESC LIMIT 1")]
    [InlineData("SELECT n, noise FROM t WHERE id = $1 AND rare IS NULL")]
    [InlineData("SELECT n, noise FROM t WHERE id = $1 AND k IN (SELECT 1)")]
    public async Task A_search_with_further_conditions_meets_no_hole(string sql)
    {
        Assert.NotEmpty(await CompareAsync(sql, IdOf(20_000)));
        await CompareAsync(sql, IdOf(GroupRows));
    }

    [Fact]
    public Task Rows_come_in_the_same_order() => CompareAsync("SELECT n FROM t WHERE n BETWEEN 86390 AND 86410 AND noise > ''");

    [Theory]
    [InlineData("timestamp BETWEEN '1970-01-01 06:00:00' AND '1970-01-01 06:00:05'", OneGroupBytes)]
    [InlineData("small = 7", OneGroupBytes)]
    [InlineData("old = 'é100000'", OneGroupBytes)]
    [InlineData("id = '9e3779b97f4a7c15'", OneGroupBytes)]
    public async Task Only_row_groups_that_can_match_are_fetched(string condition, long mostBytes)
    {
        long before = nodes.Writer.Bucket.CopiedBytes;
        string answer = await nodes.Cold.AskAsync($"FROM t WHERE {condition}");
        Assert.InRange(nodes.Writer.Bucket.CopiedBytes - before, 1, mostBytes);
        Assert.Equal(await nodes.Writer.AskAsync($"FROM t WHERE {condition}"), answer);
    }

    [Fact]
    public async Task A_change_on_a_part_of_a_file_hits_the_rows_that_it_names()
    {
        await nodes.LoadAsync("changed", 4);
        Assert.Equal("{'count':2}", await nodes.Cold.AskAsync("DELETE FROM changed WHERE n BETWEEN 60000 AND 60001"));
        Assert.Equal("{'count':1}", await nodes.Cold.AskAsync("UPDATE changed SET k = 9 WHERE id = $1", IdOf(150_000)));
        Assert.Equal(
            "{'n':59999,'k':2} {'n':60002,'k':5} {'n':150000,'k':9}",
            await nodes.Writer.AskAsync("SELECT n, k FROM changed WHERE n BETWEEN 59999 AND 60002 OR n = 150000 OR k = 9 ORDER BY n"));
    }

    [Fact]
    public async Task With_unique_ids_a_row_of_the_log_hides_its_old_row_in_a_part_of_a_file()
    {
        await nodes.Writer.Service.Definitions.CreateAsync("single", new() { HasUniqueIds = true }, [], false, default);
        await nodes.LoadAsync("single", 1);
        await nodes.Writer.WriteAsync("single", $"{IdOf(20_001)} - {{'n':1}}", $"{IdOf(2)} - {{'n':20002,'k':9}}");
        Assert.Equal(
            "{'n':20000,'k':1} {'n':20002,'k':3} {'n':20002,'k':9}",
            await CompareAsync("SELECT n, k FROM single WHERE n BETWEEN 20000 AND 20002 ORDER BY n, k"));
    }

    [Fact]
    public async Task Row_groups_are_fetched_again_after_a_cleaner_has_removed_their_file()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("cairn-cleaned-");
        await using (SqlTables node = new(nodes.Writer.Bucket, options => options with { Folder = folder.FullName }))
        {
            Assert.Equal("{'old':'é000001'}", await node.AskAsync("SELECT old FROM t WHERE n = 1 AND noise > ''"));
            Array.ForEach(folder.GetFiles("*.parquet", SearchOption.AllDirectories), file => file.Delete());
            Assert.Equal("{'old':'é000002'}", await node.AskAsync("SELECT old FROM t WHERE n = 2 AND noise > ''"));
        }

        folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("1::INT", "int long")]
    [InlineData("1::BIGINT", "long")]
    [InlineData("'a'", "string")]
    [InlineData("now()", "timestamp timestamptz")]
    [InlineData("'2024-01-01'::TIMESTAMP_MS", "")]
    [InlineData("'2024-01-01'::TIMESTAMP_NS", "")]
    [InlineData("1::UINTEGER", "")]
    [InlineData("1::DECIMAL(12, 2)", "")]
    [InlineData("1::DOUBLE", "")]
    [InlineData("[1]", "")]
    public async Task Bounds_count_only_in_the_unit_and_order_of_our_own_types(string value, string types) =>
        Assert.Equal(types, string.Join(' ', (await ReadColumnAsync($"SELECT {value} v")).BoundTypes));

    [Fact]
    public async Task A_reader_of_one_row_group_gets_the_bloom_filters_of_all()
    {
        ParquetColumn column = await ReadColumnAsync("SELECT 'k' || i % 50 v FROM range(300000) t(i)");
        Assert.Equal(3, column.Chunks.Count);
        Assert.Equal([column.Chunks[0].Pages, .. column.Chunks.Select(chunk => chunk.BloomFilter)], column.GetRanges(new(0, 10)));
    }

    private async Task<ParquetColumn> ReadColumnAsync(string sql)
    {
        using QueryOutput output =
            await nodes.Writer.Service.Queries.ExportAsync(new(sql, TableAccess.Full), ResultFormat.Parquet, default);
        return ParquetFooter.Read(((FileStream)output.Content).SafeFileHandle, output.Content.Length).Columns.Single();
    }

    private async Task<string> CompareAsync(string sql, params object?[] parameters)
    {
        string whole = await nodes.Writer.AskAsync(sql, parameters);
        Assert.Equal(whole, await nodes.Cold.AskAsync(sql, parameters));
        Assert.Equal(whole, await nodes.Filling.AskAsync(sql, parameters));
        return whole;
    }
}
