using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;
using DuckDB.NET.Data;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Files as other engines write them, read with a schema that has changed since.</summary>
public sealed class ProjectionTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private const string Address = """
        {"type":"struct","fields":[{"id":2,"name":"e-mail","type":"string"},{"id":9,"name":"old","type":"long"}]}
        """;

    private const string Stored = "{e_x2Dmail: 'a@b', old: 5}";
    private const string Ids = "e_x2Dmail: 2, old: 3";
    private const string Read = "{'e-mail':'a@b','old':null}";

    [Theory]
    [InlineData(Address, Stored, Ids, Read)]
    [InlineData(Address, $"CASE WHEN random() > 2 THEN {Stored} END", Ids, "null")]
    [InlineData("""{"type":"struct","fields":[{"id":9,"name":"new","type":"long"}]}""", Stored, Ids, "{'new':null}")]
    [InlineData(
        $$"""{"type":"list","element":{{Address}}}""",
        $"[{Stored}, NULL]",
        $"element: {{__duckdb_field_id: 7, {Ids}}}",
        $"[{Read},null]")]
    [InlineData(
        $$"""{"type":"map","key":"string","value":{{Address}}}""",
        $"map(['k'], [{Stored}])",
        $"key: 6, value: {{__duckdb_field_id: 7, {Ids}}}",
        $"{{'k':{Read}}}")]
    public async Task Nested_fields_are_matched_by_their_ids(string type, string value, string ids, string expected)
    {
        DataFile file = await UploadAsync($"SELECT {value} AS v", $", FIELD_IDS {{v: {{__duckdb_field_id: 1, {ids}}}}}");
        Assert.Equal($"{{'v':{expected}}}", await AskAsync([new Column(1, "v", type)], new ScanFile(file, [])));
    }

    [Fact]
    public async Task File_without_ids_is_matched_by_the_name_mapping()
    {
        DataFile file = await UploadAsync($"SELECT 2 AS price, 3 AS dropped, {Stored} AS s");
        NameMapping mapping = NameMapping.Parse("""
            [{"field-id":1,"names":["price","cost"]},{"field-id":4,"names":["dropped"]},
            {"field-id":5,"names":["s"],"fields":[{"field-id":2,"names":["e_x2Dmail"]},{"field-id":3,"names":["old"]}]}]
            """);
        Column[] columns = [new(1, "cost", "long"), new(8, "dropped", "long"), new(5, "s", Address)];
        Assert.Equal(
            $"{{'cost':2,'dropped':null,'s':{Read}}}",
            await AskAsync([.. columns.Select(column => column with { Mapping = mapping })], new ScanFile(file, [])));
    }

    [Theory]
    [InlineData("file_index")]
    [InlineData("file_row_number")]
    public async Task Deleted_rows_stay_deleted_whatever_the_columns_are_called(string name)
    {
        DataFile file = await UploadAsync($"SELECT 7 - range AS {name} FROM range(3)", $", FIELD_IDS {{{name}: 1}}");
        DataFile deletes = await UploadAsync($"SELECT '{file.Path}' AS file_path, 1::BIGINT AS pos");
        Assert.Equal($"{{'{name}':5}} {{'{name}':7}}", await AskAsync([new Column(1, name, "long")], new ScanFile(file, [deletes])));
    }

    [Theory]
    [InlineData("string", "it's", "'it's'")]
    [InlineData("long", -7L, "-7")]
    [InlineData("boolean", true, "true")]
    [InlineData("date", 365L, "'1971-01-01'")]
    [InlineData("decimal(9, 2)", new byte[] { 0xFF, 0x6A }, "-1.50")]
    [InlineData("double", new byte[] { 0, 0, 0, 0, 0, 0, 0xF8, 0x3F }, "1.5")]
    public async Task A_partition_column_that_a_file_lacks_has_the_value_of_its_manifest(string type, object value, string expected)
    {
        DataFile first = await UploadAsync("SELECT 1 AS n", ", FIELD_IDS {n: 1}");
        DataFile second = await UploadAsync("SELECT 2 AS n", ", FIELD_IDS {n: 1}");
        Assert.Equal(
            $"{{'n':1,'p':{expected}}} {{'n':2,'p':null}}",
            await AskAsync(
                [new Column(1, "n", "long"), new Column(2, "p", type)],
                new ScanFile(first with { PartitionValues = new Dictionary<int, object> { [2] = value } }, []),
                new ScanFile(second, [])));
    }

    [Theory]
    [InlineData("encode('Köln')", "string", "'Köln'")]
    [InlineData("'\\x41'", "binary", "'XHg0MQ=='")]
    [InlineData("TIMESTAMP '2024-01-18 10:30'", "timestamptz", "'2024-01-18T10:30:00Z'")]
    public async Task A_value_keeps_its_bytes_if_the_file_has_a_related_type(string value, string type, string expected)
    {
        DataFile file = await UploadAsync($"SELECT {value} AS v", ", FIELD_IDS {v: 1}");
        Assert.Equal($"{{'v':{expected}}}", await AskAsync([new Column(1, "v", type)], new ScanFile(file, [])));
    }

    [Fact]
    public async Task The_smallest_value_is_found_in_a_file_from_before_the_column_was_widened()
    {
        ScanFile wide = new(await UploadAsync("SELECT 4294967296 AS v FROM range(2)", ", FIELD_IDS {v: 1}"), []);
        ScanFile narrow = new(await UploadAsync("SELECT 5 AS v", ", FIELD_IDS {v: 1}"), []);
        Assert.Equal("{'v':5}", await AskAsync([new Column(1, "v", "long")], "LIMIT 1", wide, narrow));
    }

    [Fact]
    public async Task Decimal_that_is_too_wide_is_refused_by_name()
    {
        // The precision is field 8 of the schema element, right behind the scale. Thrift doubles both numbers.
        byte[] file = Write("SELECT 1.5::DECIMAL(38, 2) AS amount", "");
        file[file.AsSpan().IndexOf((ReadOnlySpan<byte>)[0x15, 2 * 2, 0x15, 2 * 38]) + 3] = 2 * 50;
        await using FileStream upload = await tables.Engine.OpenTemporaryAsync();
        await upload.WriteAsync(file);
        TableException refusal = await Assert.ThrowsAsync<TableException>(() => tables.Engine.DescribeParquetAsync(upload.Name, default));
        Assert.Contains("amount is a decimal of more than 38 digits", refusal.Message);
    }

    internal static byte[] Write(string select, string options)
    {
        string path = Path.GetTempFileName();
        using (DuckDBConnection connection = new("DataSource=:memory:"))
        {
            connection.Open();
            using DuckDBCommand command = connection.CreateCommand();
            command.CommandText = $"COPY ({select}) TO '{path}' (FORMAT parquet{options})";
            command.ExecuteNonQuery();
        }

        byte[] content = File.ReadAllBytes(path);
        File.Delete(path);
        return content;
    }

    private async Task<DataFile> UploadAsync(string select, string options = "")
    {
        byte[] content = Write(select, options);
        DataFile file = new($"s3://tables/tables/other/{Guid.NewGuid():N}.parquet", Rows: 1, content.Length);
        await tables.Bucket.UploadAsync(file.Key, new MemoryStream(content), default);
        return file;
    }

    private Task<string> AskAsync(Column[] columns, params ScanFile[] files) => AskAsync(columns, "", files);

    private async Task<string> AskAsync(Column[] columns, string limit, params ScanFile[] files)
    {
        Statement statement = await tables.Engine.InspectAsync($"SELECT * FROM t ORDER BY 1 {limit}", default);
        using QueryOutput output = await tables.Engine.QueryAsync(
            new QueryJob(statement, [new TableScan("other", columns, files, [], HasUniqueIds: false)], []), default);
        using StreamReader rows = new(output.Content);
        return (await rows.ReadToEndAsync()).Trim().Replace('\n', ' ').Replace('"', '\'');
    }
}
