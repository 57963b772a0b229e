using System.Text.Json.Nodes;
using Cairn.Tables.Iceberg;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>A column that another engine has added with a default has that value in older rows.</summary>
public sealed class ColumnDefaultTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private const string Number = "{'id':1,'name':'n','required':false,'type':'long'}";

    private const string Pair = "{'type':'struct','fields':[{'id':3,'name':'a','required':false,'type':'long'},"
        + "{'id':4,'name':'b','required':false,'type':'long','initial-default':2}]}";

    private readonly string _table = $"t{Guid.NewGuid():N}";

    [Theory]
    [InlineData("'long'", "9007199254740993", "9007199254740993")]
    [InlineData("'boolean'", "true", "True")]
    [InlineData("'decimal(9, 2)'", "'14.20'", "14.20")]
    [InlineData("'string'", "'a\\u0000\\u0027'", "a\0'")]
    [InlineData("'timestamptz'", "'2017-11-16T22:31:08.123456+00:00'", "2017-11-16T22:31:08.123456Z")]
    [InlineData("'binary'", "'00ff'", "AP8=")]
    [InlineData("'long'", "null", "")]
    [InlineData("{'type':'list','element-id':3,'element':'int','element-required':false}", "[1,null]", "[1,null]")]
    [InlineData("{'type':'map','key-id':3,'key':'int','value-id':4,'value':'int'}", "{'keys':[],'values':[]}", "{}")]
    [InlineData(Pair, "{'3':1}", """{"a":1,"b":2}""")]
    public async Task A_file_that_lacks_the_column_has_its_default(string type, string value, string expected)
    {
        await tables.Other.CreateAsync(_table);
        await AppendAsync("SELECT 1 AS n", "n: 1");
        await SetFieldsAsync(
            $"{Number},{{'id':2,'name':'v','required':false,'type':{type},'initial-default':{value}}}");
        Assert.Equal(expected, await tables.ReadAsync($"SELECT v FROM {_table}"));
    }

    [Fact]
    public async Task A_structure_that_lacks_a_field_has_its_default()
    {
        await tables.Other.CreateAsync(_table);
        await SetFieldsAsync($"{Number},{{'id':2,'name':'v','required':false,'type':{Pair}}}");
        await AppendAsync("SELECT unnest([{a: 1}, NULL]) AS v", "v: {__duckdb_field_id: 2, a: 3}");
        Assert.Equal("1,2 ,", await tables.ReadAsync($"SELECT v.a, v.b FROM {_table} ORDER BY 1"));
    }

    [Fact]
    public async Task Filters_deletes_and_compaction_see_the_default_but_keep_a_stored_null()
    {
        await tables.Other.CreateAsync(_table);
        await AppendAsync("SELECT unnest([1, 2]) AS n", "n: 1");
        await SetFieldsAsync($"{Number},{{'id':2,'name':'v','required':false,'type':'long','initial-default':7}}");
        await AppendAsync("SELECT 3 AS n, NULL::BIGINT AS v", "n: 1, v: 2");
        await AppendAsync("SELECT 2 AS n, 7 AS v", "n: 1, v: 2", 1, 2);
        await ExpectAsync();
        await tables.RunAsync($"ALTER TABLE {_table} ENABLE MAINTENANCE");
        Assert.Equal(2, await tables.Service.CompactAsync(_table, default));
        await ExpectAsync();

        async Task ExpectAsync()
        {
            Assert.Equal("1", await tables.ReadAsync($"SELECT n FROM {_table} WHERE v = 7"));
            Assert.Equal("3", await tables.ReadAsync($"SELECT n FROM {_table} WHERE v IS NULL"));
        }
    }

    [Theory]
    [InlineData("initial-default")]
    [InlineData("write-default")]
    public async Task A_table_that_Cairn_writes_accepts_no_default_from_another_engine(string kind)
    {
        await tables.RunAsync($"CREATE TABLE {_table} (n BIGINT)");
        JsonNode metadata = await tables.Other.LoadAsync(_table);
        string fields = string.Join(',', metadata["schemas"]!.AsArray()[^1]!["fields"]!.AsArray());
        JsonNode refusal =
            await SetFieldsAsync($"{fields},{{'id':9,'name':'v','required':false,'type':'long','{kind}':7}}", 400);
        Assert.Contains("without a default", $"{refusal}");
    }

    private Task<JsonNode> SetFieldsAsync(string fields, int status = 200) => tables.Other.UpdateAsync(
        _table,
        $"{{'action':'add-schema','schema':{{'type':'struct','fields':[{fields}]}}}},"
        + "{'action':'set-current-schema','schema-id':-1}",
        status);

    /// <summary>Commits a data file, or an equality delete file if there are keys.</summary>
    private async Task AppendAsync(string select, string ids, params int[] keys)
    {
        byte[] content = ProjectionTests.Write(select, $", FIELD_IDS {{{ids}}}");
        string path = $"{(await tables.Other.LoadAsync(_table))["location"]}/data/{Guid.NewGuid():N}.parquet";
        DataFile file = new(path, Rows: 1, content.Length)
        {
            Partition = new(0, []),
            IsDeletes = keys.Length > 0,
            EqualityIds = keys,
        };
        await tables.Bucket.UploadAsync(file.Key, new MemoryStream(content), default);
        await tables.Other.CommitAsync(_table, file);
    }
}
