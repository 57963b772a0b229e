using Cairn.Tables.Messages;
using Cairn.Tables.Streaming;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>A table follows the change events of Debezium and the records of Kafka Connect.</summary>
public sealed class ChangeEventTests : IAsyncDisposable
{
    private const string Fields = """
        [{'field':'id','type':'int32'},{'field':'day','type':'int32','name':'io.debezium.time.Date'},
        {'field':'at','type':'int64','name':'io.debezium.time.MicroTimestamp'},
        {'field':'clock','type':'int64','name':'io.debezium.time.MicroTime'},
        {'field':'seen','type':'string','name':'io.debezium.time.ZonedTimestamp'},
        {'field':'price','type':'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'2'}},
        {'field':'ratio','type':'struct','name':'io.debezium.data.VariableScaleDecimal'},
        {'field':'doc','type':'string','name':'io.debezium.data.Json'},{'field':'big','type':'int64'},{'field':'none','type':'boolean'},
        {'field':'days','type':'array','items':{'type':'int32','name':'org.apache.kafka.connect.data.Date'}}]
        """;

    // The timestamp is the example in Debezium's manual for PostgreSQL. The decimals are 0xFB2E and 0x0080.
    private const string Row = """
        {'id':1,'day':-1,'at':1529507596945104,'clock':3723000001,'seen':'2018-06-20T13:13:16.945104Z','price':'+y4=',
        'ratio':{'scale':3,'value':'AIA='},'doc':'[1]','big':1,'none':null,'days':[19844]}
        """;

    private static readonly SourceMapping Debezium = new() { Format = "debezium" };

    // With an index for every file, deletions are found both through it and without it.
    private readonly SourceTables _t = new(new SqlTables(
        new MemoryBucket(TimeProvider.System), options => options, new() { NodeId = "test", UnindexedRows = 10 }));

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Logical_types_are_decoded_and_give_new_columns_their_types(bool isChange, bool isExact)
    {
        await (isExact ? _t.CreateExactAsync("CREATE TABLE t (id int PRIMARY KEY, day date, at timestamp, clock time, seen timestamptz, "
            + "price numeric(9,2), ratio numeric, doc json, big bigint, none boolean, days date[])") : Task.CompletedTask);
        string message = isChange
            ? $"{{'schema':{{'fields':[{{'field':'after','type':'struct','fields':{Fields}}}]}},'payload':{Change("c", null, Row)}}}"
            : $"{{'schema':{{'type':'struct','fields':{Fields}}},'payload':{Row}}}";
        SourceStatus status = await _t.ConsumeAsync(isChange ? Debezium : new() { Format = "connect" }, message);

        Assert.Equal((1, 0), (status.Rows, status.Misfits));
        await _t.AssertRowsAsync(
            "SELECT day + 1 AS a, \"at\", clock, seen, price * 1 AS b, ratio = 0.128 AS c, doc->>0 AS d, typeof(big) AS e, "
            + "typeof(none) AS f, days::VARCHAR LIKE '%2024-05-01%' AS g FROM t",
            "1970-01-01,2018-06-20T15:13:16.945104,01:02:03.000001,2018-06-20T13:13:16.945104Z,-12.34,True,1,BIGINT,BOOLEAN,True");
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task Random_changes_leave_the_rows_of_a_model(int seed, bool isExact)
    {
        await (isExact ? _t.CreateExactAsync("CREATE TABLE t (a int, b text, v int NOT NULL, PRIMARY KEY (a, b))") : Task.CompletedTask);
        Random random = new(seed);
        SortedDictionary<int, int> model = [];
        for (int round = 0; round < 10; round++)
        {
            for (int count = random.Next(1, 40); count > 0; count--)
            {
                (int key, int value) = (random.Next(30), random.Next(1000));
                string keyText = $"{{'a':{key},'b':'k{key % 3}'}}";
                bool deletes = round == 5 || random.Next(3) == 0;
                _t.Produce(deletes
                    ? $"{keyText}|{(value % 2 == 0 ? "" : Change("d", keyText, null))}"
                    : $"{keyText}|{Change(model.ContainsKey(key) ? "u" : "c", null, $"{keyText[..^1]},'v':{value}}}")}");
                _ = deletes ? model.Remove(key) : (model[key] = value) < 0;
            }

            Assert.Equal(0, (await _t.ConsumeAsync(Debezium)).Rejected);
            await AssertModelAsync();
            await (round % 3 == 1 ? Task.CompletedTask : _t.Sql.Service.FlushAsync("t", default));
            await (round % 4 == 2 ? _t.Sql.Service.CompactAsync("t", default) : Task.CompletedTask);
            await AssertModelAsync();
        }

        async Task AssertModelAsync()
        {
            string expected = string.Join(' ', model.Select(row => $"{row.Key},{row.Value}"));
            Assert.Equal(expected, await _t.Sql.ReadAsync("SELECT a, v FROM t ORDER BY a"));
            Assert.Equal($"{model.Count}", await _t.Sql.ReadAsync("SELECT count(*) FROM t"));
        }
    }

    [Fact]
    public async Task A_change_of_another_key_than_the_databases_moves_the_row()
    {
        await _t.ConsumeAsync(
            Debezium with { Key = ["mail"] },
            $"{{'id':1}}|{Change("r", null, "{'id':1,'mail':'a'}")}", $"{{'id':2}}|{Change("r", null, "{'id':2,'mail':'c'}")}",
            $"{{'id':1}}|{Change("u", "{'id':1,'mail':'a'}", "{'id':1,'mail':'b'}")}",
            $"{{'id':2}}|{Change("d", "{'id':2,'mail':'c'}", null)}", "{'id':2}|");
        await _t.AssertRowsAsync("SELECT id, id_2, timestamp FROM t", "b,1,2019-05-28T08:58:24.863Z");
        Assert.Empty(await _t.ReadReasonsAsync());
    }

    [Fact]
    public async Task A_snapshot_without_a_time_is_not_dated_1970()
    {
        await _t.ConsumeAsync(Debezium, "{'after':{'id':1},'source':{'ts_ms':0},'op':'r'}");
        Assert.Equal("2024-01-01T00:00:00Z", await _t.Sql.ReadAsync("SELECT timestamp FROM t"));
    }

    [Fact]
    public async Task A_deletion_with_a_filler_for_its_key_deletes_no_other_row()
    {
        await _t.ConsumeAsync(
            Debezium with { Key = ["n"] },
            $"{{'id':1}}|{Change("c", null, "{'id':1,'n':0}")}", $"{{'id':2}}|{Change("d", "{'id':2,'n':0}", null)}");
        Assert.Contains("REPLICA IDENTITY", Assert.Single(await _t.ReadReasonsAsync()));
        await _t.AssertRowsAsync("SELECT id FROM t", "0");
        await _t.ConsumeAsync(null, $"{{'id':1}}|{Change("d", "{'id':1,'n':0,'name':'x'}", null)}");
        await _t.AssertRowsAsync("SELECT id FROM t", "");
    }

    [Fact]
    public async Task A_flattened_event_does_not_overwrite_a_value_with_the_placeholder()
    {
        await _t.ConsumeAsync(
            new() { Format = "connect", Key = ["id"] }, "{'id':1,'text':'long'}", "{'id':1,'text':'__debezium_unavailable_value'}");
        await _t.AssertRowsAsync("SELECT text FROM t", "long");
    }

    [Theory]
    [InlineData("MicroTime", 90_000_000_000, "25:00:00")]
    [InlineData("Time", -1500, "-00:00:01.5")]
    [InlineData("NanoTimestamp", -1, "1969-12-31T23:59:59.999999999")]
    public async Task Unusual_times_keep_their_values(string type, long number, string text)
    {
        string schema = $"{{'fields':[{{'field':'id','name':'io.debezium.time.{type}'}}]}}";
        await _t.ConsumeAsync(new() { Format = "connect" }, $"{{'schema':{schema},'payload':{{'id':{number}}}}}");
        Assert.Equal(text, await _t.Sql.ReadAsync("SELECT id FROM t"));
    }

    [Fact]
    public async Task A_renamed_column_does_not_stall_a_source_with_schemas()
    {
        const string Message = "{'schema':{'fields':[{'field':'A_b','type':'int32'},{'field':'a_b','type':'int32'}]},"
            + "'payload':{'A_b':1,'a_b':2}}";
        await _t.ConsumeAsync(new() { Format = "connect" }, Message);
        await _t.CreateExactAsync("ALTER TABLE t RENAME COLUMN a_b_2 TO \"a b 2\"");
        Assert.Equal(2, (await _t.ConsumeAsync(null, Message)).Rows);
    }

    [Theory]
    [InlineData("{'source':{},'op':'t'}", "truncated")]
    [InlineData("{'source':{},'op':'m'}", "does not change a row")]
    [InlineData("{'id':1}", "not a change event")]
    [InlineData("{'after':'{}','op':'c'}", "MongoDB")]
    [InlineData("{'after':{'n':1},'op':'c'}", "never invents one")]
    [InlineData("{'before':null,'after':null,'op':'d'}", "never invents one")]
    [InlineData("{'after':{'id':1,'text':'__debezium_unavailable_value'},'op':'u'}", "REPLICA IDENTITY")]
    [InlineData("{'after':{'id':1,'bytes':'X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ=='},'op':'u'}", "REPLICA IDENTITY")]
    public async Task An_event_that_cannot_be_applied_is_rejected(string message, string cause)
    {
        Assert.Equal(0, (await _t.ConsumeAsync(Debezium, message)).Rows);
        Assert.Contains(cause, Assert.Single(await _t.ReadReasonsAsync()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_mutated_event_stops_the_source(bool isExact)
    {
        await (isExact ? _t.CreateExactAsync("CREATE TABLE t (id int PRIMARY KEY, day date, at timestamp, clock time, seen timestamptz, "
            + "price numeric, ratio numeric, doc json, big bigint, none boolean, days date[], kafka_key text)") : Task.CompletedTask);
        string[] pieces = ["'", "\\", "\\ud800", "\\u0000", "{", "}", "[", ",", ":", "e999", "-", "null", "99999999999", "é", "'x':1,"];
        string seed = $"{{'schema':null,'payload':{{'id':1}}}}|{{'schema':{{'fields':[{{'field':'after','fields':{Fields}}}]}},"
            + $"'payload':{Change("u", "{'id':2}", Row)}}}";
        Random random = new(1);
        _t.Produce("{'id':'\\ud800'}|", $"{{'id':'{new string('x', 100_000)}'}}|");
        SourceStatus status = await _t.ConsumeAsync(Debezium with { Metadata = true, Time = "at:us" }, Enumerable.Range(0, 4000).Select(_ =>
        {
            int place = random.Next(seed.Length - 2);
            return seed.Remove(place, random.Next(3)).Insert(place, pieces[random.Next(pieces.Length)]);
        }));

        Assert.InRange(status.Rejected, 1000, 3900);
        await _t.Sql.Service.FlushAsync("t", default);
        Assert.Equal("1", await _t.Sql.ReadAsync("SELECT count(*) FROM t WHERE id::VARCHAR = '1'"));
    }

    public ValueTask DisposeAsync() => _t.DisposeAsync();

    private static string Change(string op, string? before, string? after) =>
        $"{{'before':{before ?? "null"},'after':{after ?? "null"},'source':{{'ts_ms':1559033904863}},'op':'{op}','ts_ms':1559033904961}}";
}
