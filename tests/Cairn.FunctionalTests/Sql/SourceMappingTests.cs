using System.Text;
using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Messages;
using Cairn.Tables.Storage;
using Cairn.Tables.Streaming;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>The frames, keys, times and values of messages, with and without a mapping.</summary>
public sealed class SourceMappingTests : IAsyncDisposable
{
    private readonly SourceTables _t = new(new SqlTables());

    [Fact]
    public async Task Prefixes_arrays_and_lines_need_no_option_and_a_message_is_rejected_as_a_whole()
    {
        SourceStatus status = await _t.ConsumeAsync(
            null,
            "\0\0\0\0\a{'n':1}", "[{'n':2},{'n':3}]", "{'n':4}\n{\n'n':5\n}\n", "\0\0\0\0\a[{'n':6}]", "[]",
            "[{'n':7,'only':1},{'id':'\\t'}]", "{'n':8}\n{'n':",
            "\0\0\0\0\a\u0002\u0006abc", "\0\0\0\0\a{\u0002}", "\b\u0001\u0012\u0003abc");

        Assert.Equal((6, 5), (status.Rows, status.Rejected));
        await _t.AssertRowsAsync("SELECT * EXCLUDE (id, timestamp) FROM t ORDER BY n", "1 2 3 4 5 6");
        string[] reasons = await _t.ReadReasonsAsync();
        Assert.StartsWith("5: Row 2 of the message: An ID", reasons[0]);
        Assert.StartsWith("6: The payload is not valid JSON", reasons[1]);
        Assert.All(reasons[2..], reason => Assert.Contains("Avro or Protobuf", reason));
    }

    [Fact]
    public async Task Messages_with_many_rows_are_split_among_log_objects()
    {
        static string Many(int count) => $"[{string.Join(',', Enumerable.Repeat("{'n':1}", count))}]";
        SourceStatus status = await _t.ConsumeAsync(null, Many(6000), Many(10_001), Many(6000), "{'n':1}");
        Assert.Equal((12_001, 1), (status.Rows, status.Rejected));
        await _t.AssertRowsAsync("SELECT count(*) FROM t", "12001");
    }

    [Theory]
    [InlineData(null, "'timestamp':'2024-05-01t10:00:00.25z'")]
    [InlineData(null, "'timestamp':'2024-05-01 09:59:60.250000999-00:00'")]
    [InlineData(null, "'timestamp':'2024-05-02T09:00:00.25+23:00','Timestamp':'2000-01-01'")]
    [InlineData("@timestamp", "'@timestamp':'2024-05-01T12:00:00.250+02:00','timestamp':'2000-01-01'")]
    [InlineData("@timestamp:s", "'@timestamp':1714557600.25")]
    [InlineData("at:s", "'At':0,'at':'1.71455760025e9'")]
    [InlineData("timestamp:ms", "'timestamp':1714557600250")]
    [InlineData("event.at:us", "'event':{'at':1714557600250000}")]
    [InlineData("at:ns", "'payload':{'at':1714557600250000999}")]
    public async Task A_row_gets_the_time_of_its_event(string? option, string fields)
    {
        await _t.ConsumeAsync(option is null ? null : new() { Time = option }, $"{{{fields}}}");
        Assert.Equal("2024-05-01T10:00:00.25Z", await _t.Sql.ReadAsync("SELECT timestamp FROM t"));
    }

    [Fact]
    public async Task A_declared_column_gets_the_time_too_and_neither_a_time_nor_a_key_is_invented()
    {
        await _t.Sql.RunAsync("CREATE TABLE t (id VARCHAR PRIMARY KEY, created TIMESTAMPTZ)");
        await _t.ConsumeAsync(
            new() { Time = "created:ms", Key = ["sku"] },
            "{'sku':7,'id':'own','created':0}", "{'sku':8,'Created':0}", "{'sku':8,'created':1e30}", "k|{'SKU':1,'created':0}",
            "{'sku':'','created':0}");

        await _t.AssertRowsAsync("SELECT * FROM t", "7,1970-01-01T00:00:00Z,1970-01-01T00:00:00Z,7,own");
        Assert.Matches(
            "^1: The message has no time.* 2: The field created must be.* 3: .* never invents one.* 4: .* never invents",
            string.Join(' ', await _t.ReadReasonsAsync()));
    }

    [Theory]
    [InlineData("", "tombstone", "1|{'id':1,'v':'a'}", "2|{'id':2,'v':'b'}", "'2'|", "1")]
    [InlineData("", "tombstone", "k1|{'v':'a'}", "k2|{'v':'b'}", "k2|", "k1")]
    [InlineData("", "tombstone", "{'x':1,'y':'é'}|{'v':'a'}", "{'x':2,'y':3}|{'v':'b'}", "{'y':'3','x':2}|", "[\"1\",\"é\"]")]
    [InlineData("kafka_key", "tombstone", "k1|{'id':9,'v':'a'}", "k2|{'id':9,'v':'b'}", "k2|", "k1")]
    [InlineData("user.id", "tombstone", "1|{'user':{'id':1},'v':'a'}", "2|{'user':{'id':2},'v':'b'}", "2|", "1")]
    [InlineData("x y", "tombstone", "{'x':1,'y':2,'v':'a'}", "{'x':1,'y':3,'v':'b'}", "{'x':1,'y':3}|", "[\"1\",\"2\"]")]
    [InlineData("", "gone=true", "{'r':0}|{'id':1,'v':'a'}", "{'r':0}|{'id':2,'gone':false}", "{'id':2,'gone':'true'}", "1")]
    public async Task A_deletion_finds_the_row_with_its_key(string key, string delete, string kept, string gone, string deletion, string id)
    {
        SourceMapping mapping = new() { Key = key.Split(' ', StringSplitOptions.RemoveEmptyEntries), Delete = delete };
        Assert.Equal(0, (await _t.ConsumeAsync(mapping, kept, gone, deletion, gone)).Rejected);
        await _t.AssertRowsAsync("SELECT count(*) FROM t", "2");
        await _t.ConsumeAsync(null, deletion);
        await _t.AssertRowsAsync("SELECT id, v FROM t", $"{id},a");
    }

    [Fact]
    public async Task An_exact_table_can_have_the_time_in_its_key()
    {
        await _t.CreateExactAsync("CREATE TABLE t (n int, made timestamptz, PRIMARY KEY (n, made))");
        await _t.ConsumeAsync(
            new() { Time = "made:s", Delete = "gone=1" }, "{'N':1,'made':1,'gone':0}", "{'n':1,'made':2}", "{'n':1,'made':2,'gone':1}");
        await _t.AssertRowsAsync("SELECT * FROM t", "1,1970-01-01T00:00:01Z");
    }

    [Fact]
    public async Task Metadata_gives_the_key_and_the_order_even_if_a_message_has_such_fields()
    {
        await _t.ConsumeAsync(new() { Metadata = true }, "a|{'n':1}", "\0\u0001|{'n':2,'kafka_offset':'own'}", "{'n':3}");
        await _t.AssertRowsAsync(
            "SELECT kafka_key, kafka_partition, kafka_offset, kafka_offset_2 FROM t ORDER BY n", @"a,0,0, \x0001,0,1,own ,0,2,");
    }

    [Theory]
    [InlineData("BIGINT", "'20'", "20", "'007'")]
    [InlineData("INTEGER", "'-2e1'", "-20", "'1.5'")]
    [InlineData("DOUBLE", "'0.1'", "0.1", "'0.12345678901234567890123'")]
    [InlineData("DOUBLE", "'20'", "20", "'9007199254740993'")]
    [InlineData("REAL", "'0.5'", "0.5", "'16777217'")]
    [InlineData("BOOLEAN", "'true'", "True", "'yes'")]
    public async Task A_new_source_converts_what_loses_nothing_and_counts_the_rest(string type, string given, string read, string misfit)
    {
        await _t.Sql.RunAsync($"CREATE TABLE t (v {type})");
        SourceStatus status = await _t.ConsumeAsync(null, $"{{'id':1,'v':{given}}}", $"{{'id':2,'v':{misfit}}}");

        Assert.Equal(1, status.Misfits);
        Assert.StartsWith("Partition 0, offset 1: The value of v is not", status.MisfitExample);
        Assert.Equal(1, _t.Sql.Service.Sources.GetMetrics().Single().Misfits);
        await _t.AssertRowsAsync("SELECT v, _rest->>'v' AS other FROM t ORDER BY id", $"{read}, ,{misfit.Trim('\'')}");
    }

    [Fact]
    public async Task Values_are_converted_and_counted_before_the_first_flush_too()
    {
        await _t.ConsumeAsync(null, "{'v':10}");
        Assert.Equal(1, (await _t.ConsumeAsync(null, "{'v':'20'}", "{'v':'many'}")).Misfits);
        await _t.AssertRowsAsync("SELECT sum(v) FROM t", "30");
    }

    [Fact]
    public async Task A_source_of_an_earlier_release_stores_what_it_did_and_counts_it()
    {
        await _t.Sql.RunAsync("CREATE TABLE t (v BIGINT)");
        await _t.PutAsync(null);
        JsonNode stored = JsonNode.Parse((await _t.Sql.Bucket.ReadAsync(StoreKeys.Sources, default))!.Content)!;
        Assert.Equal(1, (int)stored["format"]!);
        Assert.True(stored["sources"]![0]!.AsObject().Remove("converts_values"));
        await _t.Sql.Bucket.PutAsync(StoreKeys.Sources, Encoding.UTF8.GetBytes($"{stored}"), PutCondition.None, default);
        await _t.PutAsync(null);

        Assert.Equal(1, (await _t.ConsumeAsync(null, "{'v':10}", "{'v':'20'}")).Misfits);
        await _t.AssertRowsAsync("SELECT sum(v) FROM t", "10");
    }

    [Fact]
    public async Task A_table_that_rejects_misfits_converts_nothing()
    {
        await _t.Sql.RunAsync("CREATE TABLE t (v BIGINT) WITH (reject_misfits = true)");
        Assert.Equal(1, (await _t.ConsumeAsync(null, "{'v':10}", "{'v':'20'}")).Rejected);
    }

    [Fact]
    public async Task A_new_key_in_each_message_leaves_room_for_declared_columns()
    {
        SourceStatus status = await _t.ConsumeAsync(null, Enumerable.Range(0, 1200).Select(number => $"{{'Key-{number}':1}}"));

        Assert.Equal((1200, 1200 - (TableLimits.SourceColumns - 2)), (status.Rows, status.Misfits));
        Assert.Contains("auto_columns = 0", status.Warning);
        await _t.Sql.RunAsync("ALTER TABLE t ADD COLUMN wanted INT");
        Assert.Equal($"{status.Misfits}", await _t.Sql.ReadAsync("SELECT count(_rest) FROM t"));
    }

    [Fact]
    public async Task A_dry_run_shows_what_is_then_stored_and_changes_nothing()
    {
        SourceMapping mapping = new() { Delete = "tombstone", Time = "at:s", Metadata = true };
        _t.Produce("a|{'at':1,'T':2,'t':'x'}", "b|", "c|{'t':3}");
        SourceReceipt receipt = await _t.PutAsync(mapping, isDryRun: true);

        Assert.Empty(_t.Sql.Bucket.Keys(""));
        Assert.Equal(["write", "delete", "reject"], receipt.Preview!.Rows.Select(row => row.Action));
        Assert.Contains("offset 2 of partition 0 cannot be stored", Assert.Single(receipt.Warnings));
        await _t.ConsumeAsync(mapping);
        Assert.Equal(receipt.Preview.Columns, (await _t.Sql.Service.Definitions.DescribeAsync("t", default)).Columns);
        Assert.Equal(string.Join(',', receipt.Preview.Rows[0].Values), await _t.Sql.ReadAsync("SELECT * FROM t"));
    }

    [Theory]
    [InlineData(null, "{'before':null,'after':{'id':1},'source':{},'op':'c'}", "--format debezium")]
    [InlineData(null, "{'schema':{},'payload':{'before':null,'after':{'id':1},'source':{},'op':'c'}}", "--format debezium")]
    [InlineData(null, "{'schema':{'type':'struct'},'payload':{'id':1}}", "--format connect")]
    [InlineData("tombstone", "user-1|{'id':1}", "--key kafka_key")]
    public async Task A_topic_that_needs_another_mapping_causes_a_warning(string? delete, string message, string advice)
    {
        _t.Produce(message);
        Assert.Contains(advice, (await _t.PutAsync(delete is null ? null : new() { Delete = delete })).Warnings[0]);
    }

    [Fact]
    public async Task A_mapping_that_cannot_work_is_refused()
    {
        await _t.Sql.RunAsync("CREATE TABLE t (v BIGINT)");
        (SourceMapping Mapping, string Cause)[] cases =
        [
            (new() { Format = "avro" }, "Avro and Protobuf"), (new() { Format = "xml" }, "must be json"),
            (new() { Time = "at:millis" }, "unit s, ms"), (new() { Delete = "true" }, "FIELD=VALUE"), (new() { Key = [""] }, "1 to 256"),
            (new() { Key = ["a", "a"] }, "differ"), (new() { Format = "debezium" }, "has no primary key"),
        ];
        foreach ((SourceMapping mapping, string cause) in cases)
        {
            Assert.Contains(cause, (await Assert.ThrowsAsync<TableException>(() => _t.PutAsync(mapping))).Message);
        }
    }

    public ValueTask DisposeAsync() => _t.DisposeAsync();
}
