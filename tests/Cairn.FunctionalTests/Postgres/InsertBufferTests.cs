using Cairn.FunctionalTests.Hosting;
using Cairn.TestRunner;
using Npgsql;
using NpgsqlTypes;
using Xunit;

namespace Cairn.FunctionalTests.Postgres;

/// <summary>The buffer for consecutive INSERTs must be invisible, except for its speed.</summary>
[StartFirst]
public sealed class InsertBufferTests(S3Server server)
{
    private static readonly DateTime Time = new(2024, 3, 31, 2, 30, 3, 456, 789);

    /// <summary>
    /// A string is a literal, and anything else a parameter. The first value of each type is an ordinary one.
    /// </summary>
    private static (string Type, object[] Values)[] Columns =>
    [
        ("smallint", ["7", "-32768", "32768", "'12'", "1.5", 40_000, (short)-5, "NULL", "-0"]),
        ("bigint NOT NULL", [1L, long.MinValue, "9223372036854775808", "'1'::bigint", DBNull.Value, 2.5]),
        ("real", [0.1f, 0.1, 1e300, "0.1", "16777217", "1.00000005960464477539062501", float.NaN, "'1e-50'"]),
        ("double precision",
            [0.1 + 0.2, "0.30000000000000004", "1.2E-7", "-0.0", -0.0, 0.1f, 9007199254740993L, "1e999"]),
        ("numeric(5,2)", [19.99m, "999.99", "1000", "999.995", "-0.5", 7, 1.005, Text("0.10", NpgsqlDbType.Unknown)]),
        ("varchar(3)", [Text("é😀", NpgsqlDbType.Text), "'a''b'", "'abcd'", "''", "'ab  '", @"'\x4'", "E'\\n'", 12]),
        ("jsonb", [Text("{\"a\": 1}", NpgsqlDbType.Jsonb), "'[1,  2]'", "'{'", "'\"\\ud800\"'", "'1e999'"]),
        ("boolean", [true, "false", "'t'", "'maybe'", "1"]),
        ("bytea", [new byte[] { 0, 255 }, @"'\x4142'::bytea", @"'\x414'::bytea", "'AB'", Array.Empty<byte>()]),
        ("uuid", [new Guid("f81d4fae-7dec-11d0-a765-00a0c91e6bf6"), "'F81D4FAE7DEC11D0A76500A0C91E6BF6'", "'no'"]),
        ("date", [DateOnly.FromDateTime(Time), "'2023-02-29'", "'0002-01-01'::date", DateOnly.MaxValue]),
        ("time", [TimeOnly.FromDateTime(Time), "'23:59:59.999999'", "'25:00:00'"]),
        ("timestamp(3)", [Time, "'2024-01-02T03:04:05.9996'::timestamp", "'2024-01-02 03:04:05+05'"]),
        ("timestamptz",
            [DateTime.SpecifyKind(Time, DateTimeKind.Utc), Time, "'2024-10-27 02:30:00'", "'2024-01-02 03:04:05-05:30'"]),
    ];

    [Fact]
    public async Task A_buffered_value_is_stored_or_refused_like_the_value_of_a_single_statement()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync("SET cairn.postgres_semantics = on; SET TIME ZONE 'Europe/Berlin'");
        List<string> differences = [];
        foreach ((string type, object[] values) in Columns)
        {
            await db.RunAsync($"DROP TABLE IF EXISTS t; CREATE TABLE t (n int, v {type})");
            await db.RunAsync("BEGIN");
            await InsertAsync(0, values[0]);
            await InsertAsync(0, values[0]);
            await InsertAsync(0, values[0]);
            await db.RunAsync("COMMIT");
            Assert.True(await node.CountFilesAsync("t") == 2, $"An ordinary {type} was not buffered.");
            foreach (object value in values)
            {
                string alone = await TryAsync(value, isBuffered: false);
                string buffered = await TryAsync(value, isBuffered: true);
                differences.AddRange(alone == buffered ? [] : [$"{type} {value}: {alone}, but buffered {buffered}"]);
            }

            async Task<string> TryAsync(object value, bool isBuffered)
            {
                await db.RunAsync("BEGIN");
                if (isBuffered)
                {
                    await InsertAsync(0, values[0]);
                }

                string? error = (await Record.ExceptionAsync(() => InsertAsync(1, value)))?.Message;
                string outcome = error ?? $"{(await db.ReadAsync("SELECT v::text FROM t WHERE n = 1")).Single()}";
                await db.RunAsync("ROLLBACK");
                return outcome;
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));

        Task InsertAsync(int number, object value) => value is string literal
            ? db.RunAsync($"INSERT INTO t VALUES ({number}, {literal})")
            : db.RunAsync($"INSERT INTO t VALUES ({number}, $1)", (value as NpgsqlParameter)?.Clone() ?? value);
    }

    [Fact]
    public async Task A_batch_is_one_snapshot_and_a_duplicate_key_fails_its_own_statement()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync(settings: "Include Failed Batched Command=true");
        await db.RunAsync("CREATE TABLE t (id int PRIMARY KEY, s text)");
        await RunBatchAsync(Enumerable.Range(0, 12_000).Select(number => 2 * number));
        Assert.Equal(1, await node.CountSnapshotsAsync("t"));
        Assert.Equal(3, await node.CountFilesAsync("t"));
        foreach (int duplicate in new[] { 500, 3 })
        {
            PostgresException failure =
                await Assert.ThrowsAsync<PostgresException>(() => RunBatchAsync([1, 3, 5, duplicate, 7]));
            Assert.Equal(("23505", duplicate), (failure.SqlState, failure.BatchCommand?.Parameters[0].Value));
        }

        await db.RunAsync("BEGIN");
        await RunBatchAsync([1, 3]);
        await db.RunAsync("SAVEPOINT a");
        await RunBatchAsync([5, 7, 9]);
        await db.RunAsync("ROLLBACK TO a; COMMIT");
        Assert.Equal([1, 3], await db.ReadAsync("SELECT id FROM t WHERE id % 2 = 1 ORDER BY id"));
        Assert.Equal([12_002L], await db.ReadAsync("SELECT count(*) FROM t WHERE s = 'row ' || id::text"));

        async Task RunBatchAsync(IEnumerable<int> ids)
        {
            await using NpgsqlBatch batch = db.CreateBatch();
            foreach (int id in ids)
            {
                batch.BatchCommands.Add(new NpgsqlBatchCommand("INSERT INTO t (id, s) VALUES ($1, $2)")
                {
                    Parameters = { new NpgsqlParameter { Value = id }, new NpgsqlParameter { Value = $"row {id}" } },
                });
            }

            Assert.Equal(batch.BatchCommands.Count, await batch.ExecuteNonQueryAsync());
        }
    }

    private static NpgsqlParameter Text(string text, NpgsqlDbType type) => new() { Value = text, NpgsqlDbType = type };
}
