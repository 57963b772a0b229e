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
