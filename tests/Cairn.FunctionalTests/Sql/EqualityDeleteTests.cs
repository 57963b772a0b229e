using Cairn.Tables.Iceberg;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

public sealed class EqualityDeleteTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private const string Ids = "n: 1, p: 2, k: 3, s: {__duckdb_field_id: 4, x: 5}";
    private const string Columns = "{'id':1,'name':'n','required':false,'type':'long'},{'id':2,'name':'p','required':false,'type':'long'}";

    private const string Keys = ",{'id':3,'name':'k','required':false,'type':'string'},{'id':4,'name':'s','required':false,"
        + "'type':{'type':'struct','fields':[{'id':5,'name':'x','required':false,'type':'long'}]}}";

    [Fact]
    public async Task Deletes_apply_to_older_files_of_their_partition_also_after_their_columns_are_dropped()
    {
        Task<DataFile> WriteAsync(long? partition, string rows, params int[] keys) => UploadAsync(
            "cdc",
            $"SELECT n, {partition ?? 9} AS p, k::VARCHAR AS k, {{x: x::INT}} AS s FROM (VALUES {rows}) v(n, k, x)",
            Ids,
            partition is null ? new(1, []) : new(0, [partition]),
            keys);
        async Task ExpectAsync(string rows) => Assert.Equal(rows, await tables.ReadAsync("SELECT n FROM cdc ORDER BY n"));

        await tables.Other.CreateAsync("cdc", SchemaOf(Columns + Keys), "{'source-id':2,'name':'p','transform':'identity'}");
        await tables.Other.UpdateAsync("cdc", "{'action':'add-spec','spec':{'fields':[]}}");
        await tables.Other.CommitAsync(
            "cdc", await WriteAsync(1, "(1, 'a', 1), (2, NULL, 1), (3, 'b', 1), (4, 'b', 2)"), await WriteAsync(2, "(5, 'a', 1)"));
        await tables.Other.CommitAsync("cdc", await WriteAsync(1, "(0, 'a', 0), (0, NULL, 0)", 3), await WriteAsync(1, "(6, 'a', 1)"));
        await tables.Other.CommitAsync("cdc", await WriteAsync(2, "(7, 'b', 2)"));
        await ExpectAsync("3 4 5 6 7");
        await tables.Other.CommitAsync("cdc", await WriteAsync(null, "(0, 'b', 2)", 3, 5));
        await ExpectAsync("3 5 6");
        await tables.Other.UpdateAsync(
            "cdc", $"{{'action':'add-schema','schema':{SchemaOf(Columns)}}},{{'action':'set-current-schema','schema-id':-1}}");
        await ExpectAsync("3 5 6");

        await tables.RunAsync("ALTER TABLE cdc ENABLE MAINTENANCE");
        Assert.Equal(4, await tables.Service.CompactAsync("cdc", default));
        await ExpectAsync("3 5 6");
        Assert.Equal("0", $"{(await tables.Other.LoadAsync("cdc"))["snapshots"]!.AsArray()[^1]!["summary"]!["total-delete-files"]}");
        await tables.Other.CommitAsync("cdc", await WriteAsync(1, "(3, '', 0), (5, '', 0)", 1));
        await ExpectAsync("5 6");
    }

    [Fact]
    public async Task Deleted_rows_stay_deleted_under_update_delete_and_compaction()
    {
        await tables.RunAsync("CREATE TABLE own AS SELECT range AS n, to_timestamp(0) AS \"timestamp\" FROM range(1, 6)");
        await tables.Other.CommitAsync("own", await UploadAsync("own", "FROM range(1, 3) v(n)", "n: 3", new(0, [0L]), [3]));
        await tables.RunAsync("UPDATE own SET n = n - 2 WHERE n <= 3", "DELETE FROM own WHERE n IN (2, 4)");
        Assert.Equal("1 5", await tables.ReadAsync("SELECT n FROM own ORDER BY n"));
        Assert.Equal(2, await tables.Service.CompactAsync("own", default));
        Assert.Equal("1 5", await tables.ReadAsync("SELECT n FROM own ORDER BY n"));
    }

    [Fact]
    public async Task The_keys_of_a_large_file_are_fetched_although_the_query_does_not_name_them()
    {
        const string Rows = "SELECT range AS n, sha256(range::VARCHAR) AS k FROM range";
        await tables.Other.CreateAsync("large", SchemaOf(Columns + Keys));
        await tables.Other.CommitAsync("large", await UploadAsync("large", Rows + "(150000)", "n: 1, k: 3", new(0, []), []));
        await tables.Other.CommitAsync("large", await UploadAsync("large", Rows + "(10)", "n: 1, k: 3", new(0, []), [3]));
        Assert.Equal("10 11", await tables.ReadAsync("SELECT n FROM large WHERE n < 12"));
        Assert.Equal("149990", await tables.ReadAsync("SELECT count(*) FROM large"));
    }

    private static string SchemaOf(string fields) => $"{{'type':'struct','fields':[{fields}]}}";

    private async Task<DataFile> UploadAsync(string table, string select, string ids, Partition partition, int[] keys)
    {
        string location = $"{(await tables.Other.LoadAsync(table))["location"]}";
        byte[] content = ProjectionTests.Write(select, $", FIELD_IDS {{{ids}}}");
        DataFile file = new($"{location}/data/{Guid.NewGuid()}.parquet", Rows: 1, content.Length);
        await tables.Bucket.UploadAsync(file.Key, new MemoryStream(content), default);
        return file with { Partition = partition, IsDeletes = keys.Length > 0, EqualityIds = keys };
    }
}
