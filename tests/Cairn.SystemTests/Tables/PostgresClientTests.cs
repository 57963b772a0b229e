using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>Real clients list tables, and write, compare and read every column type through parameters.</summary>
[Trait("suite", "interop")]
public sealed class PostgresClientTests
{
    private const string Setup = """
        CREATE TABLE all_types (b boolean, i int, l bigint, f real, d double, n decimal(38,9), s text, dt date, ts timestamp,
            tz timestamptz, u uuid, bin bytea);
        CREATE SCHEMA sales; CREATE TABLE sales.orders (amount int, id int PRIMARY KEY);
        CREATE VIEW numbers AS SELECT i FROM all_types
        """;

    [Fact]
    public async Task Psql_describes_tables_and_binds_parameters()
    {
        string output = await RunAsync(
            InstalledPrograms.Current("psql"),
            "-XA", "-v", "ON_ERROR_STOP=1", "-f", RepositoryFolder.Source("Clients", "Psql", "session.sql"));
        string[] expected =
        [
            "default|all_types|table|cairn", "sales|orders|table|cairn", "default|numbers|view|cairn", "n|numeric(38,9)|||",
            "tz|timestamp with time zone|||", "amount|integer|||", "sales|cairn", "INSERT 0 1",
            "t|-1|9223372036854775807|0.1|0.25|12345678901234567890.123456789|ü|2024-02-29|2024-02-29 01:02:03.456789"
                + @"|2024-02-28 23:02:03+00|f81d4fae-7dec-11d0-a765-00a0c91e6bf6|\x005cff",
        ];
        Assert.All(expected, line => Assert.Contains(line, output.Split('\n')));
    }

    [Fact]
    public async Task Psycopg_and_SQLAlchemy_reflect_tables_and_bind_parameters() => Assert.Equal(
        "ok\n", await RunAsync(InstalledPrograms.PsycopgPython, RepositoryFolder.Source("Clients", "Python", "postgres_session.py")));

    [Fact]
    public async Task Node_postgres_lists_tables_and_binds_parameters() => Assert.Equal(
        "ok\n", await RunAsync(InstalledPrograms.Node, RepositoryFolder.Source("Clients", "JavaScript", "postgres.mjs")));

    [Fact]
    public async Task The_JDBC_driver_reads_metadata_and_binds_parameters() => Assert.Equal("ok\n", await RunAsync(
        "/usr/bin/java", "-cp", "/usr/share/java/postgresql.jar", RepositoryFolder.Source("Clients", "Java", "PostgresSession.java")));

    [Fact]
    public async Task Every_node_of_a_cluster_serves_the_same_tables_also_after_one_is_killed()
    {
        int[] ports = [.. Enumerable.Range(0, 4).Select(_ => FreePorts.Pick())];
        TableClient[] clients = [.. ports.Select(_ => new TableClient(FreePorts.Pick()))];
        await using ProcessCluster cluster = ProcessCluster.Prepare(4, 1, number =>
            new Dictionary<string, string>(clients[number].NodeEnvironment)
            {
                ["CAIRN_TABLES_POSTGRES_ADDRESS"] = $"127.0.0.1:{ports[number]}",
            });
        await cluster.StartAsync();
        await Task.WhenAll(clients.Select(client => Eventually.HoldsAsync(client.IsHealthyAsync)));
        Array.ForEach(clients, client => client.Dispose());
        ProcessNode first = cluster.Nodes[0];
        ForeignProgram psql = new(InstalledPrograms.Current("psql"), first.AsideFolder, new Dictionary<string, string>
        {
            ["PGHOST"] = "127.0.0.1", ["PGUSER"] = first.AccessKey, ["PGPASSWORD"] = first.SecretKey,
        });

        await AskAsync(0, "CREATE TABLE t (id int PRIMARY KEY, s varchar(9)); INSERT INTO t VALUES (1, 'a'), (2, 'b')");
        Assert.Equal("default|t|table|cairn\n", await AskAsync(1, @"\dt"));
        await first.KillAsync();
        await AskAsync(2, "INSERT INTO t VALUES (2, 'c') ON CONFLICT DO UPDATE SET s = excluded.s");
        Assert.Equal("1|a\n2|c\n", await AskAsync(3, "SELECT id, s FROM t ORDER BY id"));

        async Task<string> AskAsync(int node, string sql) => (await psql.CallAsync("-XAt", "-p", $"{ports[node]}", "-c", sql)).Output;
    }

    private static async Task<string> RunAsync(string program, params string[] arguments)
    {
        int port = FreePorts.Pick();
        using TableClient client = new(FreePorts.Pick());
        Dictionary<string, string> settings = new(client.NodeEnvironment) { ["CAIRN_TABLES_POSTGRES_ADDRESS"] = $"127.0.0.1:{port}" };
        await using ProcessNode node = await ProcessNode.StartNewAsync(new() { Environment = settings });
        await Eventually.HoldsAsync(client.IsHealthyAsync);

        // In a zone other than UTC, a client reveals any value that the server shifts by mistake.
        Dictionary<string, string> environment = new()
        {
            ["PGHOST"] = "127.0.0.1", ["PGPORT"] = $"{port}", ["PGDATABASE"] = "cairn", ["PGUSER"] = node.AccessKey,
            ["PGPASSWORD"] = node.SecretKey, ["TZ"] = "Asia/Kolkata",
        };
        await new ForeignProgram(InstalledPrograms.Current("psql"), node.AsideFolder, environment).CallAsync("-c", Setup);
        return (await new ForeignProgram(program, node.AsideFolder, environment).CallAsync(arguments)).Output;
    }
}
