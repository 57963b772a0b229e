using System.Text;
using Cairn.Tables;
using DuckDB.NET.Data;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>SQL reads Parquet, CSV and JSON objects exactly, and fetches only what it needs.</summary>
public sealed class ObjectTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private static readonly Lazy<byte[]> Large = new(() => Export(
        "SELECT i AS n, md5(i::VARCHAR) AS text, hash(i) AS h FROM range(102400) t(i)", "parquet", "(ROW_GROUP_SIZE 4096)"));

    private readonly MemoryObjects _lake = tables.Objects;

    [Theory]
    [InlineData("parquet")]
    [InlineData("csv")]
    [InlineData("csv.gz")]
    [InlineData("csv.zst")]
    [InlineData("json")]
    [InlineData("json.gz")]
    [InlineData("json.zst")]
    public async Task A_glob_matches_columns_by_name_and_adds_partitions(string extension)
    {
        _lake.Put($"all/day=2024-01-18/a.{extension}", Export("SELECT 1 AS n, 'x' AS file_index", extension));
        _lake.Put($"all/day=2024-01-19/b.{extension}", Export("SELECT true AS extra, 2.5::DOUBLE AS n", extension));
        _lake.Put($"all/day=2024-01-19/empty.{extension}", "");
        Assert.Equal("10,x,,18 25,,True,19", await tables.ReadAsync(
            $"SELECT (10 * n)::INT, file_index, extra, day(day) FROM 's3://lake/all/*/*.{extension}' ORDER BY n"));
    }

    [Theory]
    [InlineData("parquet")]
    [InlineData("csv.gz")]
    [InlineData("csv.zst")]
    [InlineData("json.gz")]
    [InlineData("json.zst")]
    public async Task A_truncated_object_is_an_error_and_not_a_shorter_result(string extension)
    {
        byte[] whole = Export("SELECT md5(i::VARCHAR) AS text FROM range(12000) t(i)", extension);
        string sql = $"SELECT count(*) FROM 's3://lake/cut.{extension}'";
        _lake.Put($"cut.{extension}", whole);
        Assert.Equal("12000", await tables.ReadAsync(sql));
        _lake.Put($"cut.{extension}", whole[..^3000]);
        Assert.Matches("is truncated|does not end with a Parquet footer", await tables.RefuseAsync(sql));
    }

    [Theory]
    [InlineData("SELECT count(*) FROM @", "102400", 2)]
    [InlineData("SELECT column_name FROM (DESCRIBE @)", "n text h", 2)]
    [InlineData("SELECT max(n) FROM @", "102399", 12)]
    [InlineData("SELECT n FROM (FROM @ LIMIT 2)", "0 1", 13)]
    [InlineData("SELECT text = md5('50000') FROM @ WHERE n IN (50000, -1)", "True", 13)]
    [InlineData("SELECT count(text) FROM range(3) r LEFT JOIN @ o ON o.n = r.range WHERE o.n < 2", "2", 13)]
    [InlineData("SELECT count(text) FROM @ WHERE n > 999999", "0", 2)]
    [InlineData("SELECT n FROM @ ORDER BY n DESC LIMIT 1", "102399", 12)]
    [InlineData("SELECT max(n) FROM @ LIMIT 1", "102399", 12)]
    [InlineData("SELECT max(o).n FROM @ o", "102399", 102)]
    [InlineData("SELECT count(*) FROM @ o(h, t, n) WHERE n > 999999", "102399", 102)]
    public async Task Only_the_needed_ranges_of_Parquet_are_fetched_and_only_once(string sql, string expected, int maxPercent)
    {
        _lake.Put("large.parquet", Large.Value);
        _lake.TakeFetchedBytes();
        foreach (long maxBytes in new[] { Large.Value.LongLength * maxPercent / 100, 0 })
        {
            Assert.Equal(expected, await tables.ReadAsync(sql.Replace("@", "'s3://lake/large.parquet'", StringComparison.Ordinal)));
            Assert.InRange(_lake.TakeFetchedBytes(), 0, maxBytes);
        }
    }

    [Fact]
    public async Task Excluded_partitions_are_not_read()
    {
        _lake.Put("hive/y=10/city=New%20York/a.csv", "n\n1\n");
        _lake.Put("hive/y=10/city=__HIVE_DEFAULT_PARTITION__/a.csv", "n\n2\n");
        _lake.Put("hive/y=9/city=Oslo/a.csv", "\0unreadable");
        const string From = "FROM read_csv('s3://lake/hive/**', filename = true)";
        Assert.Equal("1,New York 2,", await tables.ReadAsync($"SELECT n, city {From} WHERE y > $1 ORDER BY n", 9));
        Assert.Equal("s3://lake/hive/y=10/city=New%20York/a.csv", await tables.ReadAsync($"SELECT filename {From} WHERE city < 'O'"));
        Assert.Equal("0", await tables.ReadAsync($"SELECT count(n) {From} WHERE y IN (3, 4)"));
        await tables.RefuseAsync(From);
    }

    [Fact]
    public async Task Objects_work_in_all_kinds_of_statement()
    {
        _lake.Put("old.parquet", Export("SELECT 1 AS k, 'a' AS v", "parquet"));
        _lake.Put("it's [*].csv", "k,v\n2,b\n");
        _lake.Put("new.json", """[{"k": 2, "v": "c"}, {"k": 3, "v": "d"}]""");
        await tables.RunAsync(
            "CREATE TABLE copied AS FROM 's3://lake/old.parquet'",
            "INSERT INTO copied (k, v) FROM read_csv('s3://lake/it''s [[][*]].csv')",
            "MERGE INTO copied t USING 's3://lake/new.json' s ON t.k = s.k "
                + "WHEN MATCHED THEN UPDATE SET v = s.v WHEN NOT MATCHED THEN INSERT (k, v) VALUES (s.k, s.v)",
            "CREATE VIEW outside AS FROM 's3://lake/it''s [[][*]].csv'");
        Assert.Equal("a, c,b d,", await tables.ReadAsync("SELECT c.v, o.v AS w FROM copied c LEFT JOIN outside o USING (k) ORDER BY k"));
        Assert.Equal("k,BIGINT,YES,,, v,VARCHAR,YES,,,", await tables.ReadAsync("DESCRIBE 's3://lake/new.json'"));
        Assert.DoesNotContain("cache", await tables.ReadAsync("EXPLAIN FROM outside, 's3://lake/old.parquet'"), StringComparison.Ordinal);
        Assert.Equal("DOUBLE", await tables.ReadAsync("SELECT typeof(old.k * 1e3) FROM 's3://lake/old.parquet'"));
    }

    [Fact]
    public async Task An_object_that_is_replaced_during_the_fetch_is_read_again()
    {
        _lake.Put("replaced.parquet", Large.Value);
        _lake.AfterCopy = () =>
        {
            _lake.AfterCopy = null;
            _lake.Put("replaced.parquet", Export("SELECT 7 AS n", "parquet"));
        };
        Assert.Equal("7", await tables.ReadAsync("SELECT max(n) FROM 's3://lake/replaced.parquet'"));
    }

    [Fact]
    public async Task The_copy_of_an_encrypted_object_is_not_kept()
    {
        _lake.Put("secret.csv", [.. "n\n1\n"u8], isEncrypted: true);
        _lake.TakeFetchedBytes();
        await tables.RunAsync("FROM 's3://lake/secret.csv'", "FROM 's3://lake/secret.csv'");
        Assert.Equal(8, _lake.TakeFetchedBytes());
    }

    [Fact]
    public async Task An_object_larger_than_the_cache_is_refused_before_it_is_fetched()
    {
        _lake.Put("huge.csv", [], claimedSize: 1L << 40);
        await tables.RefuseAsync("FROM 's3://lake/huge.csv'", TableError.Stopped);
    }

    [Theory]
    [InlineData("csv", "\uFEFFReport\r\n\r\na;b;c\r\n007;1,5; x \r\n;;\r\na;b;c\r\n8;N/A;y\r\n", "", "007,1.5,x 8,,y")]
    [InlineData("csv", "\"a\nb\",c\r\n1,2\r\n", "", "1,2")]
    [InlineData("csv", "\"two\nlines\"\na,b,c\n1,2,3\n4,5,6\n", "", "1,2,3 4,5,6")]
    [InlineData("csv", "sep=|\n1|2|\n", ", header = false", "1,2,")]
    [InlineData("csv", "x,y\na,2024\n?,1\n", ", skip = 1, header = true, nullstr = '?'", ",1")]
    [InlineData("csv", "a,b\n01/02/2024,007\n", ", dateformat = '%d/%m/%Y', types = {'b': 'INT'}", "2024-02-01,7")]
    [InlineData("json", """{"Records": [{"a": 1, "b": "x"}, {"a": 2}], "next": 3}""", "", "1,x 2,")]
    [InlineData("json", """[{"a": 1, "items": [{"b": 2}]}]""", "", """1,[{"b":2}]""")]
    [InlineData("json", """{"d": "01-02-2024", "t": "2024-01-18T10:30:00+02:00"}""", "", "01-02-2024,2024-01-18T10:30:00+02:00")]
    [InlineData("json", """{"a": 1, "A": 2}""", ", columns = {'A': 'INT'}", "2")]
    [InlineData("json", """[{"zip": "007"}, {"zip": 8}]""", ", types = {'zip': 'VARCHAR'}", "007 8")]
    [InlineData("json", """{"r": [{"zip": "007", "a b": 1}, {"zip": 8}]}""", ", types = {'zip': 'VARCHAR'}", "007,1 8,")]
    [InlineData("json", """{"n": 123456789012345678901234}""", ", types = {'n': 'VARCHAR'}", "123456789012345678901234")]
    public async Task Unusual_text_reads_as_in_an_import(string format, string content, string options, string expected)
    {
        _lake.Put("odd", content);
        Assert.Equal(expected, await tables.ReadAsync($"FROM read_{format}('s3://lake/odd'{options})"));
    }

    [Theory]
    [InlineData("csv", "a,b\nKöln,1\n")]
    [InlineData("csv", "a;b\nx;1.234\n")]
    [InlineData("csv", "a,b\nx,01/02/2024\n")]
    [InlineData("csv", "a,b\nx,12%\n")]
    [InlineData("csv", "a,b\nx,=\"007\"\n")]
    [InlineData("csv", "a,b\nx,1\nTotal,1\n")]
    [InlineData("csv", "a,b\n@Total,1\n")]
    [InlineData("csv", "a,b\n@x,1.5\n")]
    [InlineData("csv", "a,b\n@x,1,2\n")]
    [InlineData("csv", "a,b\n@Köln,1\n")]
    [InlineData("json", "{\"a\": 1} // comment")]
    [InlineData("json", "{\"a\": 1}\n{\"A\": 2}")]
    [InlineData("json", "[1, 2]")]
    public async Task Other_text_is_refused_with_its_address_and_a_remedy(string format, string content)
    {
        string beyondSample = string.Concat(Enumerable.Repeat(new string('x', 1000) + ",1\n", 300));
        _lake.Put("odd", Encoding.Latin1.GetBytes(content.Replace("@", beyondSample, StringComparison.Ordinal)));
        string message = await tables.RefuseAsync($"FROM read_{format}('s3://lake/odd')");
        Assert.Matches("s3://lake/odd.*cairn sql import", message);
        Assert.DoesNotContain("cache", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("FROM '../cache/1.parquet'")]
    [InlineData("FROM read_json('input.json')")]
    [InlineData("FROM read_parquet(['s3://lake/a', '../cache/1.parquet'])")]
    [InlineData("FROM read_parquet('file:input.json')")]
    [InlineData("FROM read_parquet('s3://lake/' || 'a')")]
    [InlineData("FROM read_parquet()")]
    [InlineData("FROM read_csv('s3://lake/a', store_rejects = true)")]
    [InlineData("FROM read_csv('s3://lake/a', delim = (SELECT ','))")]
    [InlineData("FROM read_csv('s3://lake/a', types = {'a': 'INT) --'})")]
    [InlineData("FROM read_text('s3://lake/a')")]
    [InlineData("FROM \"@objects\".a")]
    public async Task Only_constant_addresses_and_known_options_are_accepted(string sql) =>
        await Assert.ThrowsAsync<TableException>(() => tables.Engine.InspectAsync(sql, default));

    [Theory]
    [InlineData("""SELECT $"1, (FROM read_text('a'))" FROM 's3://lake/a.csv'""", "read_text is not available")]
    [InlineData("""SELECT "(FROM other), sum"(1) OVER () FROM information_schema.tables""", "must not need quotes")]
    public async Task A_quoted_name_cannot_add_a_source(string sql, string expected) =>
        Assert.Contains(expected, await tables.RefuseAsync(sql), StringComparison.Ordinal);

    private static byte[] Export(string select, string extension, string options = "")
    {
        string path = Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid():N}.{extension}");
        using DuckDBConnection connection = new("DataSource=:memory:;threads=1");
        connection.Open();
        using DuckDBCommand command = connection.CreateCommand();
        command.CommandText = $"COPY ({select}) TO '{path}' {options}";
        command.ExecuteNonQuery();
        byte[] content = File.ReadAllBytes(path);
        File.Delete(path);
        return content;
    }
}
