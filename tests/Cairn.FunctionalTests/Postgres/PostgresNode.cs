using System.Net;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Tables;
using Cairn.Telemetry.Audit;
using Npgsql;

namespace Cairn.FunctionalTests.Postgres;

/// <summary>A node of tables with a PostgreSQL port, on which the users of the shared store can sign in.</summary>
internal sealed class PostgresNode(TestTables tables) : IAsyncDisposable
{
    public TestTables Tables => tables;

    public IPEndPoint Address { get; } = new(IPAddress.Loopback, new Uri(tables.Host.Ports.Postgres!.Addresses.First()).Port);

    public static async Task<PostgresNode> StartAsync(S3Server server, (string, string)[]? variables = null, AuditLog? audit = null)
    {
        TestTables tables = await TestTables.StartAsync(
            server,
            [.. TestTables.Keys, ("CAIRN_TABLES_POSTGRES_ADDRESS", "0"), ("CAIRN_TABLES_QUERY_SECONDS", "120"), .. variables ?? []]);
        await server.StartConsoleAsync(audit: audit, change: parts => parts with { Tables = tables.Host.Routes });
        return new PostgresNode(tables);
    }

    public async Task<NpgsqlConnection> ConnectAsync(
        string user = S3Server.AccessKey, string password = S3Server.SecretKey, string settings = "")
    {
        NpgsqlConnectionStringBuilder text = new($"Pooling=false;Timeout=120;Command Timeout=120;GSS Encryption Mode=Disable;{settings}")
        {
            Host = $"{Address.Address}", Port = Address.Port, Database = "cairn", Username = user, Password = password,
        };
        NpgsqlConnection connection = new(text.ConnectionString);
        await connection.OpenAsync();
        return connection;
    }

    public ValueTask DisposeAsync() => tables.DisposeAsync();
}
