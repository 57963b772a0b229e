using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Tables;
using Cairn.Primitives.Scheduling;
using Cairn.TablesApi.Postgres;
using Cairn.TablesApi.Postgres.Sessions;
using Xunit;
using static Cairn.FunctionalTests.Postgres.WireClient;

namespace Cairn.FunctionalTests.Postgres;

public sealed class ProtocolTests(S3Server server)
{
    private const string Endless = "SELECT max(hash(range)) FROM range(1000000000000000)";

    [Fact]
    public async Task The_port_is_closed_by_default()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        Assert.Null(node.Host.Ports.Postgres);
    }

    [Fact]
    public async Task Responses_follow_the_protocol_and_an_error_skips_to_the_next_Sync()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using WireClient client = await SignInAsync(node);
        Assert.Equal("I ZI", await client.CallAsync(Query("; -- nothing")));
        Assert.Equal("T D C 42P01 ZI", await client.CallAsync(Query("SELECT ';'; FROM missing; SELECT 2")));
        Assert.Equal("1 2 D D s D C ZI", await client.CallAsync(Parse("FROM range(3)"), Bind(), Execute(rows: 2), Execute(rows: 2), Sync));
        Assert.Equal("34000 ZI", await client.CallAsync(Execute(), Bind(), Query("SELECT 1"), Sync));
        Assert.Equal("42601 ZI", await client.CallAsync(Parse("SELECT 1; SELECT 2"), Sync));
        Assert.Equal("26000 ZI", await client.CallAsync(Bind(), Sync));
        Assert.Equal("42P02 ZI", await client.CallAsync(Query("SELECT $1")));
        Assert.Equal("22021 ZI", await client.CallAsync(Message("Q", new byte[] { 0xFF, 0 })));
        Assert.Equal("N C ZI", await client.CallAsync(Query("CREATE TABLE t (n int)")));
        Assert.Equal("1 2 C 34000 ZI", await client.CallAsync(Parse("INSERT INTO t (n) VALUES (1)"), Bind(), Execute(), Execute(), Sync));
        Assert.Equal("T C ZI", await client.CallAsync(Query("SELECT n FROM t")));
    }

    [Fact]
    public async Task A_shutdown_closes_idle_sessions_and_lets_a_block_with_writes_commit()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using WireClient writer = await SignInAsync(node), idle = await SignInAsync(node);
        Assert.Equal("C C ZT", await writer.CallAsync(Query("BEGIN; CREATE TABLE t (n int, id text, timestamp timestamptz)")));
        Task drained = node.Tables.Host.DrainAsync(TimeSpan.FromMinutes(1));
        Assert.Equal("57P01 closed", await idle.CallAsync());
        Assert.Equal("C ZI", await writer.CallAsync(Query("COMMIT")));
        await drained;
    }

    [Fact]
    public async Task Silent_sockets_are_evicted_and_do_not_lock_clients_out()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        node.Tables.Host.Ports.PostgresEndpoint.SignInTimeout = Timeout.InfiniteTimeSpan;
        WireClient[] silent = await Task.WhenAll(Enumerable.Range(0, PostgresEndpoint.MaxHandshakes + 1).Select(_ => ConnectAsync(node)));
        Assert.Equal("closed", await await Task.WhenAny(silent.Select(socket => socket.CallAsync())));
        using WireClient client = await SignInAsync(node);
        Array.ForEach(silent, socket => socket.Dispose());
    }

    [Fact]
    public async Task Only_the_right_key_cancels_a_statement_and_it_works_when_all_connections_are_taken()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server, [("CAIRN_TABLES_POSTGRES_CONNECTIONS", "1")]);
        using WireClient client = await SignInAsync(node);
        await node.ConnectAsync().FailsWithAsync("53300");
        Assert.Equal("T D C ZI", await CancelAsync("SELECT 1", [.. client.CancelKey[..7], (byte)~client.CancelKey[7]]));
        Assert.Equal("57014 ZI", await CancelAsync(Endless, client.CancelKey));
        Assert.Equal("T D C C ZI", await client.CallAsync(Query("SELECT 2; SET statement_timeout = '200ms'")));
        Assert.Equal("57014 ZI", await client.CallAsync(Query(Endless)));

        async Task<string> CancelAsync(string sql, byte[] key)
        {
            Task<string> running = client.CallAsync(Query(sql));
            while (!await running.EndsWithinAsync(TimeSpan.FromMilliseconds(20), TimeProvider.System))
            {
                using WireClient other = await ConnectAsync(node);
                Assert.Equal("closed", await other.CallAsync(Message("", 80877102, key)));
            }

            return await running;
        }
    }

    [Fact]
    public async Task Statements_portals_messages_and_the_time_to_sign_in_are_bounded()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using WireClient client = await SignInAsync(node), large = await ConnectAsync(node);
        Assert.Equal("08P01 closed", await large.CallAsync([[0, 1, 0, 0]]));
        Assert.EndsWith("1 ZI", await client.CallAsync(
            [.. Enumerable.Range(0, SessionState.MaxStatements).Select(number => Parse("SELECT 1", $"s{number}")), Sync]));
        Assert.Equal("54000 ZI", await client.CallAsync(Parse("SELECT 1", "more"), Sync));
        Assert.Equal("3 1 1 ZI", await client.CallAsync(Message("C", "Ss0"), Parse("SELECT 1", "more"), Parse("SELECT 1"), Sync));
        Assert.EndsWith("2 54000 ZI", await client.CallAsync(
            [.. Enumerable.Range(0, SessionState.MaxPortals + 1).Select(number => Bind($"p{number}")), Sync]));
        Assert.Equal("54000 ZI", await client.CallAsync(Query(new string('(', 50_000))));
        Assert.Equal("54000 ZI", await client.CallAsync(Query("SELECT 't'" + string.Concat(Enumerable.Repeat("::regclass", 100)))));
        Assert.Equal("T 54000 ZI", await client.CallAsync(Query("SELECT repeat('x', 17000000)")));
        Assert.Equal("08P01 closed", await client.CallAsync([[(byte)'Q', 0, 0x80, 0, 5]]));

        node.Tables.Host.Ports.PostgresEndpoint.SignInTimeout = TimeSpan.FromMilliseconds(500);
        using WireClient silent = await ConnectAsync(node);
        Assert.Equal("closed", await silent.CallAsync());
    }

    [Fact]
    public async Task A_query_in_place_of_the_password_is_not_run()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using WireClient client = await ConnectAsync(node);
        Assert.Equal("R 08P01 closed", await client.CallAsync(Startup(S3Server.AccessKey), Query("SELECT 1")));
    }

    [Fact]
    public async Task The_open_results_of_all_connections_share_one_limit()
    {
        const string Large = "SELECT repeat('x', 1000) FROM range(10000)";
        await using PostgresNode node = await PostgresNode.StartAsync(server, [("CAIRN_TABLES_CACHE_SIZE", "16")]);
        using WireClient holder = await SignInAsync(node), other = await SignInAsync(node);
        Assert.Equal("C ZT", await holder.CallAsync(Query("BEGIN")));
        Assert.Equal("1 2 D s ZT", await holder.CallAsync(Parse(Large), Bind("p"), Execute("p", rows: 1), Sync));
        Assert.Equal("T D C 53000 ZI", await other.CallAsync(Query($"SELECT 1; {Large}")));
        Assert.Equal("C ZI", await holder.CallAsync(Query("COMMIT")));
        Assert.Equal("1 2 D s ZI", await other.CallAsync(Parse(Large), Bind("p"), Execute("p", rows: 1), Sync));
    }

    [Fact]
    public async Task Damaged_messages_cause_no_internal_error_and_close_only_their_own_connection()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using WireClient bystander = await SignInAsync(node);
        Random random = new(37);
        HashSet<string> seen = [];
        for (int round = 0; round < 300; round++)
        {
            byte[][] messages =
            [
                Message("P", "s", "SET application_name = a1", (short)1, 23),
                Message("B", "p", "s", (short)1, (short)1, (short)1, 4, 7, (short)1, (short)0),
                Message("D", "Ss"), Message("D", "Pp"), Execute("p"), Message("C", "Pp"),
            ];
            int victim = random.Next(messages.Length);
            messages[victim] = Message($"{(char)messages[victim][0]}", Damage(messages[victim][5..], random));
            using WireClient client = await SignInAsync(node), framing = await ConnectAsync(node);
            seen.UnionWith((await client.CallAsync([.. messages, Sync])).Split(' '));
            await framing.SendAsync(
                Damage([.. Message("", 80877103), .. Startup("a"), .. ScramStart(), .. Message("p", "c=biws")], random));
            Assert.DoesNotContain("XX000", await framing.FinishAsync());
        }

        Assert.DoesNotContain("XX000", seen);
        Assert.Superset(new HashSet<string> { "08P01", "closed", "26000", "C", "ZI" }, seen);
        Assert.Equal("T D C ZI", await bystander.CallAsync(Query("SELECT 1")));
    }

    private static byte[] Damage(byte[] bytes, Random random)
    {
        int place = random.Next(bytes.Length);
        byte value = random.GetItems<byte>([0, 1, 0x7F, 0xFF, (byte)random.Next(256)], 1)[0];
        return random.Next(4) switch
        {
            0 => bytes[..place],
            1 => [.. bytes[..place], value, .. bytes[place..]],
            _ => [.. bytes[..place], value, .. bytes[(place + 1)..]],
        };
    }
}
