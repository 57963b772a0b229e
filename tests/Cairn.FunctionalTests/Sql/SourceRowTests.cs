using System.Security.Cryptography;
using System.Text;
using Cairn.Primitives.Memory;
using Cairn.Tables.Streaming;
using Cairn.Tables.Topics;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Which rows Kafka messages become, and what is kept of the others, on a node with little memory.</summary>
public sealed class SourceRowTests : IAsyncDisposable
{
    private readonly SqlTables _tables = new(new MemoryBucket(TimeProvider.System), options => options with
    {
        Budget = new(new(2 * MemoryBudget.MinBytesWithTables, MemorySource.Setting), true, TimeProvider.System),
    });

    private SourceTables Source => new(_tables);

    [Fact]
    public async Task Messages_become_the_rows_that_the_row_api_would_write()
    {
        await ConsumeAsync(
            "{'id':'a','timestamp':'2020-05-06T07:08:09Z','City':'Oslo','n':1}",
            "\uFEFF \r\n{ 'ID' : 7,\n 'n': 2.5, 'tags': [1, {'x': null}] }\r\n",
            "{'id':'c','timestamp':'2021-01-01','payload':{'n':3}}",
            "{'id':'d','timestamp':1705573800000,'payload':{'n':4}}");
        await _tables.WriteAsync(
            "api",
            "a 2020-05-06T07:08:09Z {'City':'Oslo','n':1}",
            "7 2024-01-01 {'n':2.5,'tags':[1,{'x':null}]}",
            "c 2021-01-01 {'n':3}",
            "d 2024-01-01 {'timestamp':1705573800000,'payload':{'n':4}}");

        await _tables.AssertBeforeAndAfterFlushAsync(
            "t", "SELECT * FROM t ORDER BY id", await _tables.AskAsync("SELECT * FROM api ORDER BY id"));
    }

    [Fact]
    public async Task An_exact_table_applies_its_types_defaults_and_serial_numbers()
    {
        const string Create = "CREATE TABLE t (n serial PRIMARY KEY, id text, price numeric(5,2) NOT NULL DEFAULT 1)";
        await Source.CreateExactAsync(Create);
        await ConsumeAsync("{'price':'cheap'}");
        await _tables.AssertBeforeAndAfterFlushAsync("t", "SELECT * FROM t", "");
        await ConsumeAsync("{'id':'a','price':2.5}", "{'color':'red'}", "{'payload':{'id':'b'}}");

        Assert.Equal("1,a,2.50 2,b,1.00", await _tables.ReadAsync("SELECT * FROM t ORDER BY n"));
        Assert.Matches(
            "^0,The value of price .* 2,The table has no column color",
            await _tables.ReadAsync("SELECT kafka_offset, reason FROM t_rejected ORDER BY 1"));
    }

    [Fact]
    public async Task A_source_follows_changes_of_its_table()
    {
        await ConsumeAsync("{'n':1}");
        await _tables.RunAsync("TRUNCATE t");
        await ConsumeAsync("{'n':2}");
        await _tables.RunAsync("ALTER TABLE t RENAME COLUMN n TO m", "ALTER TABLE t RENAME TO u");
        _tables.Topic.Produce(0, """{"m":3,"added":true}""");

        Assert.Equal("u", (await Source.WaitAsync()).Table);
        Assert.Equal("2, 3,True", await _tables.ReadAsync("SELECT m, added FROM u ORDER BY m"));
    }

    [Fact]
    public async Task Rejected_messages_are_kept_byte_for_byte()
    {
        byte[] noise = new byte[300_000];
        new Random(1).NextBytes(noise);
        string wide = $"{{{string.Join(',', Enumerable.Range(0, 900).Select(number => $"\"c{number}\":1"))}}}";
        string[] texts =
        [
            "", "[1]", "{} {}", """{"id":"\ud800"}""", "a\0b", wide, new('\u0001', 400_000),
            $"{{\"a\":\"{new string('€', 800_000)}\"}}",
        ];
        byte[][] values = [noise, .. texts.Select(Encoding.UTF8.GetBytes)];
        Array.ForEach(values, value => _tables.Topic.Produce(0, new TopicMessage(0, null, null, value)));
        _tables.Topic.Produce(0, new TopicMessage(0, null, "gone"u8.ToArray(), null));

        Assert.Equal(values.Length + 1, (await ConsumeAsync()).Rejected);
        Assert.Equal(
            string.Join(' ', values.Select(SHA256.HashData).Select(Convert.ToHexStringLower)),
            await _tables.ReadAsync("""
                SELECT sha256(CASE WHEN encoding = 'base64' THEN from_base64(whole) ELSE encode(whole) END)
                FROM (SELECT kafka_offset, encoding, string_agg(message, '' ORDER BY part) AS whole
                      FROM t_rejected WHERE message IS NOT NULL GROUP BY ALL)
                ORDER BY kafka_offset
                """));
        Assert.StartsWith(
            "gone,The message is a tombstone",
            await _tables.ReadAsync("SELECT message_key, reason FROM t_rejected WHERE message IS NULL"));
        await _tables.AssertBeforeAndAfterFlushAsync("t", "SELECT * FROM t", "");
        await _tables.Service.FlushAsync("t_rejected", default);
    }

    [Fact]
    public async Task A_message_is_rejected_if_unflushed_rows_of_others_have_used_up_the_columns()
    {
        static string Wide(char stem) =>
            $"{{{string.Join(',', Enumerable.Range(0, 200).Select(n => $"'{stem}{n}':1"))}}}";
        await _tables.WriteAsync("t", $"a now {Wide('a')}");

        Assert.Equal(2, (await ConsumeAsync(Wide('a'), Wide('b'), "{'c':1}")).Rows);
        Assert.Equal(2, (await ConsumeAsync(Wide('d'))).Rows);
        Assert.Equal("1 3", await _tables.ReadAsync("SELECT kafka_offset FROM t_rejected ORDER BY 1"));
    }

    [Fact]
    public async Task Every_mutated_message_is_either_a_row_or_rejected()
    {
        const int Count = 12_000;
        string[] pieces =
            ["\"", "\\", "\\ud800", "\\u0000", "{", "}", "[", ",", ":", " ", "e999", "-", "null", "\"id\":", "é", "9"];
        string[] seeds =
        [
            """{"id":"a","timestamp":"2024-01-01T00:00:00Z","n":1.5,"s":"x","o":{"k":[1,true]}}""",
            """{"id":1,"timestamp":null,"payload":{"n":12,"s":"y"}}""",
        ];
        Random random = new(1);
        for (int index = 0; index < Count; index++)
        {
            string text = seeds[index % 2];
            int place = random.Next(text.Length - 2);
            text = text.Remove(place, random.Next(3)).Insert(place, pieces[random.Next(pieces.Length)]);
            _tables.Topic.Produce(0, text, SourceTables.Sent);
        }

        SourceStatus status = await ConsumeAsync();
        await _tables.Service.FlushAsync("t", default);
        Assert.InRange(status.Rows, Count / 10, Count / 2);
        Assert.Equal(
            $"{status.Rows},{Count - status.Rows}",
            await _tables.ReadAsync("SELECT count(*) AS a, (SELECT count(*) FROM t_rejected) AS b FROM t"));
    }

    public ValueTask DisposeAsync() => Source.DisposeAsync();

    private Task<SourceStatus> ConsumeAsync(params string[] messages) => Source.ConsumeAsync(null, messages);
}
