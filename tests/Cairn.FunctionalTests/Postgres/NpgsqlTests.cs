using Cairn.FunctionalTests.Hosting;
using Npgsql;
using NpgsqlTypes;
using Xunit;

namespace Cairn.FunctionalTests.Postgres;

public sealed class NpgsqlTests(S3Server server)
{
    [Fact]
    public async Task Every_column_type_is_listed_written_compared_and_read()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        DateTime time = new(2024, 2, 29, 1, 2, 3, 456, 789);
        (string Type, object Value)[] columns =
        [
            ("boolean", true), ("int", int.MinValue), ("bigint", long.MaxValue), ("real", 0.1f), ("double", 0.1 + 0.2),
            ("decimal(28,9)", -1234567890123456789.000000001m), ("text", "it's \"ü\"\n\\ $1 😀"), ("date", new DateOnly(1969, 12, 31)),
            ("timestamp", time), ("timestamptz", DateTime.SpecifyKind(time, DateTimeKind.Utc)),
            ("uuid", new Guid("f81d4fae-7dec-11d0-a765-00a0c91e6bf6")), ("bytea", new byte[] { 0, 92, 255 }),
        ];
        object[] values = [.. columns.Select(column => column.Value)], nulls = [.. columns.Select(_ => DBNull.Value)];
        string Each(Func<int, string> format, string separator = ", ") => string.Join(separator, Enumerable.Range(1, 12).Select(format));
        string names = Each(n => $"c{n}"), insert = $"INSERT INTO t ({names}) VALUES ({Each(n => $"${n}")})";
        await db.RunAsync($"CREATE TABLE t ({Each(n => $"c{n} {columns[n - 1].Type}")})");
        Assert.Equal(1, await db.RunAsync(insert, values));
        Assert.Equal(1, await db.RunAsync(insert, nulls));
        Assert.Equal(values, await db.ReadAsync($"SELECT {names} FROM t WHERE {Each(n => $"c{n} = ${n}", " AND ")}", values));
        Assert.Equal(nulls, await db.ReadAsync($"SELECT {names} FROM t WHERE c1 IS NULL"));
        Assert.Equal(2, await db.RunAsync("UPDATE t SET c2 = $1 WHERE true", 5));
        Assert.Equal("t", Assert.Single((await db.GetSchemaAsync("Tables")).Select())["table_name"]);
        Assert.Single((await db.GetSchemaAsync("Columns")).Select("column_name = 'c12'"));
    }

    [Fact]
    public async Task Values_at_the_edges_of_their_types_are_exact_or_refused()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        object[] values =
        [
            0m, 10000m, 0.00001m, -0.5m, decimal.MaxValue, (short)-1, double.NaN, double.NegativeInfinity, double.Epsilon, float.MaxValue,
            "", new string('é', 300_000), Array.Empty<byte>(), DateTime.MaxValue, DateOnly.MinValue, new DateTime(2, 1, 1),
            new TimeOnly(23, 59, 59, 999), TimeSpan.FromHours(-49.5), new[] { 1, 2 }, Array.Empty<long>(), new[] { 0.1, double.NaN },
            new[] { "a,b", "NULL", null, "", "\"\\" }, new[] { new DateTime(2024, 1, 2, 3, 4, 5, DateTimeKind.Utc) }, new[] { 0.1f },
        ];
        Assert.Equal(values, await db.ReadAsync($"SELECT {string.Join(", ", values.Select((_, index) => $"${index + 1}"))}", values));
        Assert.Equal([1.23456m], await db.ReadAsync("SELECT $1::numeric", Untyped("1.23456")));
        Assert.Equal([new byte[] { 1, 2 }, "{\"a\":1}"], await db.ReadAsync(@"SELECT '\x0102'::bytea, {'a': 1}"));
        Assert.Equal([new DateTime(2024, 1, 2, 3, 0, 0)], await db.ReadAsync("SELECT $1::timestamp", Untyped("2024-01-02 03:00:00+05")));
        Assert.Equal([2, 2], await db.ReadAsync(@"SELECT octet_length(CAST(E'\\x4142' AS bytea)), octet_length($1::bytea)", @"\x4142"));
        Assert.Equal([new[] { "a\u3000" }, "( a ); "], await db.ReadAsync("SELECT $1::text[], $q1$( a ); $q1$", Untyped("{a\u3000}")));
        Assert.Equal([true], await db.ReadAsync(@"SELECT 'AB'::bytea = '\x4142'"));
        await db.RunAsync("CREATE TABLE bytes (b bytea, s text)");
        await db.RunAsync("INSERT INTO bytes VALUES ($1, $2)", @"\x4142", @"\x4142");
        await db.RunAsync("INSERT INTO bytes (b) SELECT lower($1)", @"\x4142").FailsWithAsync("22023");
        Assert.Equal(["AB"u8.ToArray(), @"\x4142"], await db.ReadAsync("SELECT b, s FROM bytes WHERE b = $1", @"\x4142"));
        await db.RunAsync("DROP TABLE bytes");
        await db.ReadAsync("SELECT {'a': 'nan'::double}").FailsWithAsync("22000");
        Assert.Equal(100_000, (await db.ReadAsync("FROM range(100000)")).Count);
        await db.ReadAsync("FROM range(3) WHERE range = $1", Untyped("1.5")).FailsWithAsync("22P02");

        static NpgsqlParameter Untyped(string text) => new() { Value = text, NpgsqlDbType = NpgsqlDbType.Unknown };
    }

    [Fact]
    public async Task A_prepared_statement_survives_the_pool_and_is_refused_when_its_columns_change()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync(settings: "Pooling=true");
        await db.RunAsync("CREATE TABLE t AS SELECT 7 AS n; SET application_name = 'first'");
        await db.CloseAsync();
        await db.OpenAsync();
        Assert.Equal([""], await db.ReadAsync("SHOW application_name"));
        NpgsqlCommand command = db.Command("SELECT n, id || $2 FROM t WHERE n > $1", 0.5m, "a");
        await command.PrepareAsync();
        await db.CloseAsync();
        await db.OpenAsync();
        await command.PrepareAsync();
        Assert.Equal(7, await command.ExecuteScalarAsync());
        command.Parameters[1].NpgsqlDbType = NpgsqlDbType.Text;
        command.Parameters[1].Value = DBNull.Value;
        Assert.Equal(7, await command.ExecuteScalarAsync());
        await db.RunAsync("DROP TABLE t; CREATE TABLE t AS SELECT 7::real AS n");
        await command.ExecuteScalarAsync().FailsWithAsync("0A000");
        NpgsqlConnection.ClearPool(db);
    }
}
