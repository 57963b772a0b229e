using System.Text;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Npgsql;
using Xunit;
using static Cairn.FunctionalTests.Postgres.WireClient;

namespace Cairn.FunctionalTests.Postgres;

public sealed class CopyTests(S3Server server)
{
    private const string Columns = "b, i, l, f, d, n, s, x, day, t, z, u";

    private const string Declared = "b boolean, i int, l bigint, f real, d double precision, n decimal(20,4), "
        + "s text, x bytea, day date, t timestamp, z timestamptz, u uuid";

    private static readonly string[] Lines =
    [
        @"t|-2147483648|9223372036854775807|0.1|19.99|-1234567890123456.7891|a\|b\\c\n\r\t""é,|\\x00ff|2024-02-29"
            + "|2024-02-29 23:59:59.999999|1999-12-31 23:00:00.5+00|f81d4fae-7dec-11d0-a765-00a0c91e6bf6",
        @"f|0|1|NaN|-Infinity|0.0000||\\x|0001-01-01|9999-12-31 00:00:00|0001-01-01 00:00:00+00|\N",
        @"\N|1|\N|\N|1e-300|\N|\\N|\N|\N|\N|\N|\N",
    ];

    private static byte[] Done => Message("c");

    [Fact]
    public async Task Values_survive_all_three_formats()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        string text = string.Concat(Lines.Select(line => line + "\n"));
        await db.RunAsync($"CREATE TABLE text_rows ({Declared}); CREATE TABLE csv_rows ({Declared})");
        await db.RunAsync($"CREATE TABLE raw_rows ({Declared})");
        await WriteAsync(db, "COPY text_rows FROM STDIN DELIMITER '|'", text);
        string csv = await ReadAsync(db, $"COPY text_rows ({Columns}) TO STDOUT (FORMAT csv, HEADER)");
        await WriteAsync(db, $"COPY csv_rows ({Columns}) FROM STDIN (FORMAT csv, HEADER match)", csv);
        using MemoryStream binary = new();
        await using (Stream source = await db.BeginRawBinaryCopyAsync($"COPY csv_rows ({Columns}) TO STDOUT BINARY"))
        {
            await source.CopyToAsync(binary);
        }

        await using (Stream target = await db.BeginRawBinaryCopyAsync($"COPY raw_rows ({Columns}) FROM STDIN BINARY"))
        {
            await target.WriteAsync(binary.ToArray());
        }

        Assert.Equal(
            text, await ReadAsync(db, $"COPY (SELECT {Columns} FROM raw_rows ORDER BY i) TO STDOUT (DELIMITER '|')"));
    }

    [Fact]
    public async Task A_time_without_an_offset_is_read_in_the_zone_of_the_session()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync("CREATE TABLE t (n int, z timestamptz, a timestamptz[])");
        await db.RunAsync("SET TimeZone = 'Europe/Berlin'");
        await WriteAsync(db, "COPY t (n, z, a) FROM STDIN DELIMITER '|'", """
            1|2024-07-01 12:00:00|{"2024-01-01 12:00",NULL}
            2|2024-07-01 12:00:00+00|{"2024-01-01 12:00 UTC+3"}
            3|infinity|{"2024-01-01 1:02 pm-03:30"}

            """);
        await db.RunAsync("SET TimeZone = 'UTC'");
        Assert.Equal(
            """
            2024-07-01 10:00:00+00|{"2024-01-01 11:00:00+00",NULL}
            2024-07-01 12:00:00+00|{"2024-01-01 15:00:00+00"}
            infinity|{"2023-12-31 21:32:00+00"}

            """,
            await ReadAsync(db, "COPY (SELECT z, a FROM t ORDER BY n) TO STDOUT (DELIMITER '|')"));
    }

    [Fact]
    public async Task A_bad_row_is_named_by_its_line_and_nothing_is_stored()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync("CREATE TABLE t (id text PRIMARY KEY, n int, s text)");
        (string Row, string State)[] cases =
        [
            ("x,1.5,", "22P02"), ("x,3000000000,", "22003"), ("x,1", "22P04"), ("x,1,\"a", "22P04"), (",1,", "23502"),
            ("a,1,", "23505"),
        ];
        foreach ((string row, string state) in cases)
        {
            string rows = $"id,n,s\na,1,\"two\nlines\"\nb,2,\n{row}\nc,3,\n";
            string message =
                await WriteAsync(db, "COPY t (id, n, s) FROM STDIN CSV HEADER", rows).FailsWithAsync(state);
            Assert.StartsWith("COPY t, line 5", message);
        }

        Assert.Equal([0L], await db.ReadAsync("SELECT count(*) FROM t"));
    }

    [Fact]
    public async Task COPY_joins_the_open_transaction_and_needs_all_declared_columns()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync("SET cairn.postgres_semantics = on; BEGIN; CREATE TABLE t (n int, s varchar(1))");
        await WriteAsync(db, "COPY t FROM STDIN CSV", "1,a\n");
        await db.RunAsync("SAVEPOINT filled");
        string message = await WriteAsync(db, "COPY t FROM STDIN CSV", "2,b\n3,long\n").FailsWithAsync("22001");
        Assert.Contains("line 2", message);
        await db.RunAsync("ROLLBACK TO filled; COMMIT; BEGIN");
        await WriteAsync(db, "COPY t FROM STDIN CSV", "4,c\n");
        await WriteAsync(db, "COPY t FROM STDIN CSV", "5\n").FailsWithAsync("22P04");
        await db.RunAsync("ROLLBACK");
        Assert.Equal("1\ta\n", await ReadAsync(db, "COPY t TO STDOUT"));
    }

    [Fact]
    public async Task Rows_that_fill_several_row_groups_keep_their_values()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync("CREATE TABLE t (n int, s text)");
        string rows = string.Concat(
            Enumerable.Range(0, 3000).Select(n => $"{n},{new string('x', n == 7 ? 1_000_000 : n % 7 * n / 2)}\n"));
        await WriteAsync(db, "COPY t FROM STDIN CSV", rows);
        Assert.True(rows == await ReadAsync(db, "COPY (SELECT n, s FROM t ORDER BY n) TO STDOUT CSV"));
        await WriteAsync(db, "COPY t FROM STDIN CSV", $"1,\"{new string('x', 9 << 20)}").FailsWithAsync("54000");
    }

    [Fact]
    public async Task The_messages_of_COPY_follow_the_protocol()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using WireClient client = await SignInAsync(node);
        byte[] simple = Query("COPY t (n) FROM STDIN");
        byte[] extended = [.. Parse("COPY t (n) FROM STDIN"), .. Bind(), .. Execute(), .. Sync];
        Assert.Equal("42P01 ZI", await client.CallAsync(simple));
        Assert.EndsWith("C ZI", await client.CallAsync(Query("CREATE TABLE t (n int)")));
        Assert.Equal("G C ZI", await client.CallAsync(simple, Data("1"), Data(""), Data("2\n\\.\n"), Done));
        Assert.Equal("1 2 G C ZI", await client.CallAsync(extended, Data("3"), Done, Sync));
        Assert.Equal("G C ZI", await client.CallAsync(simple, Done));
        Assert.Equal("G 57014 ZI", await client.CallAsync(simple, Data("4\n"), Message("f", "reason")));
        Assert.Equal("1 2 G 57014 ZI", await client.CallAsync(extended, Data("4\n"), Message("f", "reason"), Sync));
        Assert.Equal(
            "G 22P02 ZI", await client.CallAsync(simple, Data($"x\n{new string('1', 200_000)}"), Data("5"), Done));
        Assert.Equal("H d d c C ZI", await client.CallAsync(Query("COPY t (n) TO STDOUT")));
        Assert.Equal("1 2 H d c C ZI", await client.CallAsync(
            Parse("COPY (SELECT n FROM t LIMIT 0) TO STDOUT BINARY"), Bind(), Execute(), Sync));
        Assert.Equal("0A000 ZI", await client.CallAsync(Query("COPY t FROM 'rows.csv'")));
        Assert.Equal("0A000 ZI", await client.CallAsync(Query("COPY t TO PROGRAM 'true'")));
        Assert.Equal("C 25006 ZE", await client.CallAsync(Query("BEGIN READ ONLY; COPY t FROM STDIN")));
        Assert.Equal("C ZI", await client.CallAsync(Query("ROLLBACK")));
        Assert.Equal("G 08P01 closed", await client.CallAsync(simple, Data("6\n"), Query("SELECT 1")));
        await using NpgsqlConnection db = await node.ConnectAsync();
        Assert.Equal([3, 12], await db.ReadAsync("SELECT n FROM t ORDER BY n"));
    }

    [Fact]
    public async Task A_user_who_may_only_write_can_copy_rows_in_but_learns_no_column()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using TestUser user = await TestUser.AddWithAsync(server, """
            {"Effect":"Allow","Action":"s3tables:PutTableData","Resource":"arn:aws:s3tables:::bucket/*/table/default/t"}
            """);
        await using NpgsqlConnection root = await node.ConnectAsync(),
            db = await node.ConnectAsync(user.AccessKey, user.SecretKey);
        await root.RunAsync("CREATE TABLE t (hidden int)");
        await WriteAsync(db, "COPY t FROM STDIN", "1\n");
        (string Options, string Rows)[] cases = [("", "x\n"), ("", "3000000000\n"), ("(HEADER match)", "other\n")];
        foreach ((string options, string rows) in cases)
        {
            var failure =
                await Assert.ThrowsAsync<PostgresException>(() => WriteAsync(db, $"COPY t FROM STDIN {options}", rows));
            Assert.Contains("line 1", failure.MessageText);
            Assert.DoesNotContain("hidden", failure.MessageText);
        }

        await ReadAsync(db, "COPY t TO STDOUT").FailsWithAsync("42501");
        await WriteAsync(db, "COPY missing FROM STDIN", "").FailsWithAsync("42501");
        Assert.Equal([1], await root.ReadAsync("SELECT hidden FROM t"));
    }

    internal static async Task WriteAsync(NpgsqlConnection db, string sql, string rows)
    {
        await using TextWriter writer = await db.BeginTextImportAsync(sql);
        await writer.WriteAsync(rows);
    }

    internal static async Task<string> ReadAsync(NpgsqlConnection db, string sql)
    {
        using TextReader reader = await db.BeginTextExportAsync(sql);
        return await reader.ReadToEndAsync();
    }

    private static byte[] Data(string text) => Message("d", Encoding.UTF8.GetBytes(text));
}
