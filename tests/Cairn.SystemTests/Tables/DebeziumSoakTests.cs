using System.Text.Json.Nodes;
using Cairn.SystemTests.Events;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>Two tables follow a real PostgreSQL table through Debezium's events, while their node is killed again and again.</summary>
/// <remarks>Not checked: Debezium itself. One table is exact, and its source creates the other.</remarks>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class DebeziumSoakTests : IDisposable
{
    private const int Kills = 20;
    private const string Password = "secret";

    private static readonly string[] Tables = ["exact", "inferred"];

    private readonly ScratchFolder _folder = new();
    private readonly TableClient _client = new(FreePorts.Pick()) { MetricsPort = FreePorts.Pick() };
    private readonly int _postgresPort = FreePorts.Pick();
    private readonly int _cairnPort = FreePorts.Pick();
    private readonly Random _random = new(1);

    [Fact]
    public async Task The_tables_equal_the_database_through_twenty_kills()
    {
        await using MockTopic topic = new(partitions: 4);
        await using BrokerProcess postgres = await PostgresServer.StartAsync(_folder, _postgresPort, Password);
        Dictionary<string, string> settings = _client.NodeEnvironment;
        settings["CAIRN_TABLES_POSTGRES_ADDRESS"] = $"127.0.0.1:{_cairnPort}";
        await using ProcessNode node = await ProcessNode.StartNewAsync(new() { Environment = settings });
        await Eventually.HoldsAsync(_client.IsHealthyAsync);
        await AskPostgresAsync(DebeziumEvents.Setup);
        await AskCairnAsync(node, "SET cairn.postgres_semantics = on", $"CREATE TABLE exact ({DebeziumEvents.Columns})");
        foreach (string table in Tables)
        {
            await _client.AddSourceAsync(
                node, table, new { table, topic = MockTopic.Name, brokers = topic.Kafka.Address, format = "debezium" });
        }

        (int messages, int killsWithLag) = (0, 0);
        for (int kill = 1; kill <= Kills; kill++)
        {
            string[] lines = [.. (await AskPostgresAsync(ChooseChanges(), DebeziumEvents.TakeChanges)).SelectMany(DebeziumEvents.Encode)];
            long written = await _client.ReadMetricAsync("miniodb_source_rows_total");
            Task burst = ProduceAsync(topic, lines);
            await Eventually.HoldsAsync(async () => await _client.ReadMetricAsync("miniodb_source_rows_total") > written);
            Task flushes = Task.WhenAll(Tables.Select(table => _client.TryPostAsync($"tables/{table}/fold")));
            await Task.Delay(_random.Next(400), TestContext.Current.CancellationToken);
            long stored = await CountRowsAsync();
            await node.KillAsync();
            await Task.WhenAll(burst, flushes);
            messages += lines.Length;
            killsWithLag += stored < Tables.Length * messages ? 1 : 0;
            await node.StartAsync();
            await Eventually.HoldsAsync(_client.IsHealthyAsync);
            await (kill % 4 == 0 ? CompareAsync(node, messages) : Task.CompletedTask);
        }

        await Task.WhenAll(Tables.Select(table => _client.PostAsync($"tables/{table}/fold")));
        await CompareAsync(node, messages);
        Measured.Write($"{messages} messages, {Kills} kills, {killsWithLag} of them with unread messages");
        Assert.InRange(killsWithLag, Kills / 3, Kills);
    }

    public void Dispose()
    {
        _client.Dispose();
        _folder.Dispose();
    }

    private static string Select(string id, string table) =>
        $"SELECT region, {id}, price, day, made, seen, note, paid, big FROM {table} ORDER BY 1, 2";

    private static async Task ProduceAsync(MockTopic topic, string[] lines)
    {
        foreach (string[] slice in lines.Chunk(40))
        {
            await topic.Producer.ProduceAsync(-1, slice, "-K", "\t", "-Z", "-z", "gzip");
        }
    }

    private string ChooseChanges() => string.Concat(
        Enumerable.Range(0, 120).Select(_ =>
        {
            (int id, int other) = (_random.Next(150), _random.Next(150));
            string region = _random.GetItems<string>(["'eu'", "'Ü \"''x'"], 1)[0];
            string values = $"nullif({_random.NextInt64(-99_999_999, 99_999_999) / _random.Next(1, 99_999)}, 0) / 100.0, "
                + $"date '1970-01-01' + {_random.Next(-30_000, 30_000)}, "
                + $"timestamp '2000-01-01' + {_random.NextInt64(-1L << 51, 1L << 51)} * interval '1 microsecond', "
                + $"timestamptz '2024-03-31 00:00+05' + {_random.NextInt64(1L << 40)} * interval '1 microsecond', "
                + $"{_random.GetItems<string>(["NULL", "''", "'007'", "'a\\b|\"é'", "'20'"], 1)[0]}, "
                + $"{_random.GetItems<string>(["NULL", "true", "false"], 1)[0]}, {_random.NextInt64() >> _random.Next(63)}";
            return _random.Next(10) switch
            {
                < 4 => $"INSERT INTO orders VALUES ({region}, {id}, {values}) ON CONFLICT DO NOTHING; ",
                < 7 => $"UPDATE orders SET (price, day, made, seen, note, paid, big) = ({values}) WHERE id BETWEEN {id} AND {id + 2}; ",
                < 9 => $"UPDATE orders SET id = {other} WHERE id = {id} AND NOT EXISTS (SELECT FROM orders WHERE id = {other}); ",
                _ => $"DELETE FROM orders WHERE id BETWEEN {id} AND {id + 1}; ",
            };
        }));

    private async Task<long> CountRowsAsync() =>
        (await _client.GetAsync("sources"))["sources"]!.AsArray().Sum(source => (long)source!["rows"]!);

    private async Task CompareAsync(ProcessNode node, int messages)
    {
        foreach (string table in Tables)
        {
            await Eventually.HoldsAsync(async () => (long?)(await _client.GetAsync($"sources/{table}"))["lag"] == 0);
            JsonNode status = await _client.GetAsync($"sources/{table}");
            Assert.Equal((messages, 0, 0), ((int)status["rows"]!, (int)status["rejected"]!, (int)status["misfits"]!));
            string[] expected = await AskPostgresAsync(Select("id", "orders"));
            Assert.NotEmpty(expected);
            Assert.Equal(expected, await AskCairnAsync(node, Select(table == "exact" ? "id" : "id_2", table)));
        }
    }

    private Task<string[]> AskPostgresAsync(params string[] statements) => AskAsync(_postgresPort, "postgres", "me", Password, statements);

    private Task<string[]> AskCairnAsync(ProcessNode node, params string[] statements) =>
        AskAsync(_cairnPort, "cairn", node.AccessKey, node.SecretKey, statements);

    private async Task<string[]> AskAsync(int port, string database, string user, string password, string[] statements)
    {
        ForeignProgram psql = new(InstalledPrograms.Current("psql"), _folder.Location, new Dictionary<string, string>
        {
            ["PGHOST"] = "127.0.0.1", ["PGPORT"] = $"{port}", ["PGDATABASE"] = database, ["PGUSER"] = user, ["PGPASSWORD"] = password,
            ["PGTZ"] = "UTC", ["PGCLIENTENCODING"] = "UTF8",
        });
        return (await psql.CallAsync(["-XAtq", "-v", "ON_ERROR_STOP=1", "-P", "null=NULL", .. statements.Select(sql => $"-c{sql}")])).Lines;
    }
}
