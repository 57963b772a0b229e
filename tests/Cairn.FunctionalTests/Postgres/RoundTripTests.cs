using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;
using Cairn.TablesApi.Rpc.Contract;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Npgsql;
using NpgsqlTypes;
using Xunit;
using static System.Globalization.CultureInfo;

namespace Cairn.FunctionalTests.Postgres;

/// <summary>Random values of every column type come out of each interface as they went into any other.</summary>
public sealed class RoundTripTests(S3Server server)
{
    private const int RowsPerWay = 25;

    private static readonly string[] Characters = ["a", "'", "\"", "\\", "\n", "\t", " ", "é", "😀", "$1", "?", "{", ",", "--", "1.5"];

    private static readonly ColumnType[] Types =
    [
        new("BOOLEAN", random => random.Next(2) == 0, text => text[0] is 't' or 'T'),
        new("INTEGER", random => (int)random.NextInt64() >> random.Next(32), text => int.Parse(text, InvariantCulture)),
        new("BIGINT", random => (random.NextInt64() << 1) >> random.Next(64), text => long.Parse(text, InvariantCulture)),
        new("REAL", random => (float)NextReal(random, 37), text => float.Parse(text, InvariantCulture)),
        new("DOUBLE", random => NextReal(random, 300), text => double.Parse(text, InvariantCulture)),
        new("DECIMAL(28,9)", random => NextDecimal(random), text => decimal.Parse(text, NumberStyles.Float, InvariantCulture)),
        new("VARCHAR", random => string.Concat(random.GetItems(Characters, random.Next(6))), text => text),
        new("DATE", random => DateOnly.FromDateTime(NextTime(random)), text => DateOnly.Parse(text, InvariantCulture)),
        new("TIMESTAMP", random => NextTime(random), text => DateTime.Parse(text, InvariantCulture)),
        new("TIMESTAMPTZ", random => DateTime.SpecifyKind(NextTime(random), DateTimeKind.Utc), text => ParseInstant(text)),
        new("UUID", random => new Guid(NextBytes(random, 16)), text => Guid.Parse(text)),
        new("BLOB", random => NextBytes(random, random.Next(9)), ParseBytes),
    ];

    private static readonly string Names = string.Join(", ", Types.Select((_, index) => $"c{index}"));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Values_survive_every_interface(int seed)
    {
        Random random = new(seed);
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync($"CREATE TABLE t (k INTEGER, {string.Join(", ", Types.Select((type, index) => $"c{index} {type.Name}"))})");
        Func<int, object[][], Task>[] ways =
        [
            (first, rows) => db.RunAsync(Insert(first, rows, (_, place) => $"${place}"), [.. rows.SelectMany(row => row)]),
            (first, rows) => db.RunAsync(Insert(first, rows, (_, place) => $"${place}"), [.. rows.SelectMany(row => row).Select(Untyped)]),
            (first, rows) => db.RunAsync(Insert(first, rows, (value, _) => Literal(value))),
            (first, rows) => QueryAsync(node, Insert(first, rows, (value, _) => Literal(value)), []),
            (first, rows) => QueryAsync(
                node,
                Insert(first, rows, (value, place) => value is byte[] ? $"from_base64(${place})" : $"${place}"),
                [.. rows.SelectMany(row => row)]),
            (first, rows) => WriteRowsAsync(node, first, rows),
        ];
        List<object> sent = [];
        foreach ((int index, var write) in ways.Index())
        {
            object[][] rows = [.. Enumerable.Range(0, RowsPerWay).Select(_ => Types.Select(type => type.Next(random)).ToArray())];
            await write(index * RowsPerWay, rows);
            sent.AddRange(rows.SelectMany(row => row));
        }

        string select = $"SELECT {Names} FROM t ORDER BY k";
        Assert.Equal(sent, await db.ReadAsync(select));
        Assert.Equal(sent, Parse(await ReadTextsAsync(db, select)));
        JsonNode rest = JsonNode.Parse((string)(await QueryAsync(node, select, []))["result_json"]!)!;
        Assert.Equal(sent, Parse(rest.AsArray().SelectMany(row => row!.AsObject()).Select(cell => $"{cell.Value}")));
        Assert.Equal(sent, Parse(await StreamTextsAsync(node, select)));
    }

    private static double NextReal(Random random, int maxExponent) =>
        (random.NextDouble() - 0.5) * Math.Pow(10, random.Next(2) == 0 ? random.Next(-3, 17) : random.Next(-maxExponent, maxExponent));

    private static decimal NextDecimal(Random random) =>
        new decimal(random.Next(), random.Next(), random.Next(1 << random.Next(28)), random.Next(2) == 0, 9);

    private static DateTime NextTime(Random random) => new(random.NextInt64(1, DateTime.MaxValue.Ticks / 10) * 10);

    private static byte[] NextBytes(Random random, int count) => [.. Enumerable.Range(0, count).Select(_ => (byte)random.Next(256))];

    private static DateTime ParseInstant(string text) => DateTimeOffset.Parse(text, InvariantCulture).UtcDateTime;

    private static byte[] ParseBytes(string text) =>
        text is ['\\', 'x', .. var hex] ? Convert.FromHexString(hex) : Convert.FromBase64String(text);

    private static List<object> Parse(IEnumerable<string> texts) =>
        [.. texts.Select((text, index) => Types[index % Types.Length].Parse(text))];

    private static string TextOf(object value) => value is byte[] bytes
        ? $@"\x{Convert.ToHexString(bytes)}"
        : JsonSerializer.SerializeToElement(value).ToString();

    private static NpgsqlParameter Untyped(object value) => new() { Value = TextOf(value), NpgsqlDbType = NpgsqlDbType.Unknown };

    private static string Literal(object value) => value switch
    {
        byte[] bytes => $"from_base64('{Convert.ToBase64String(bytes)}')",
        not string when ExactNumber.Parse(TextOf(value)) is not null => TextOf(value),
        _ => SqlText.Text(TextOf(value)),
    };

    private static string Insert(int first, object[][] rows, Func<object, int, string> cell)
    {
        string Row(object[] row, int number) =>
            $"({first + number}, {string.Join(", ", row.Select((value, index) => cell(value, (number * Types.Length) + index + 1)))})";
        return $"INSERT INTO t (k, {Names}) VALUES {string.Join(", ", rows.Select(Row))}";
    }

    private static Task<JsonNode> QueryAsync(PostgresNode node, string sql, object[] values) =>
        node.Tables.CallAsync("POST /v1/query", JsonSerializer.Serialize(new { sql, @params = values, limit = 1_000 }));

    private static async Task WriteRowsAsync(PostgresNode node, int first, object[][] rows)
    {
        foreach ((int number, object[] row) in rows.Index())
        {
            Dictionary<string, object> payload = row.Index().ToDictionary(cell => $"c{cell.Index}", cell => cell.Item);
            payload["k"] = first + number;
            await node.Tables.CallAsync("POST /v1/data", JsonSerializer.Serialize(new { table = "t", payload }));
        }
    }

    private static async Task<List<string>> ReadTextsAsync(NpgsqlConnection db, string select)
    {
        NpgsqlCommand command = db.Command(select);
        command.AllResultTypesAreUnknown = true;
        await using NpgsqlDataReader rows = await command.ExecuteReaderAsync();
        List<string> texts = [];
        while (await rows.ReadAsync())
        {
            texts.AddRange(Enumerable.Range(0, rows.FieldCount).Select(rows.GetString));
        }

        return texts;
    }

    private static async Task<List<string>> StreamTextsAsync(PostgresNode node, string select)
    {
        MinIODBService.MinIODBServiceClient client = new(node.Tables.Channel);
        using var call = client.StreamQuery(new() { Sql = select }, new Metadata { { "x-api-key", TestTables.AdminKey } });
        List<StreamQueryResponse> batches = await call.ResponseStream.ReadAllAsync().ToListAsync();
        return [.. from record in batches.SelectMany(batch => batch.Records)
                   from index in Enumerable.Range(0, Types.Length)
                   let cell = record.Payload.Fields[$"c{index}"]
                   select cell.KindCase == Value.KindOneofCase.StringValue ? cell.StringValue : cell.ToString()];
    }

    private sealed record ColumnType(string Name, Func<Random, object> Next, Func<string, object> Parse);
}
