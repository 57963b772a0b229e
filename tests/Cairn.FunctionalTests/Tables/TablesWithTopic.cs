using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Cairn.FunctionalTests.Hosting;
using Cairn.S3.Settings;
using Cairn.Server.Composition;
using Cairn.Tables;
using Cairn.Tables.Topics;
using Cairn.TablesApi.Hosting;
using Cairn.Telemetry.Audit;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Tables;

/// <summary>A node whose sources read a topic in memory. With a store over S3, it behaves like cairn tables.</summary>
internal sealed class TablesWithTopic : IAsyncDisposable
{
    public const string Put = "PUT /v1/sources/shop";
    public const string Fields = "'table': 'orders', 'topic': 'sales', 'brokers': 'kafka.test:9092'";
    public const string Body = $"{{{Fields}}}";
    public const string ConsoleRoot = "/cairn/admin/v1/tables/";

    public static readonly (string, string) Root = ("X-API-Key", $"{S3Server.AccessKey}:{S3Server.SecretKey}");
    public static readonly (string, string) Anonymous = ("Accept", "*/*");

    public MemoryTopic Topic { get; } = new();

    public ConcurrentQueue<TopicAddress> Opened { get; } = [];

    public TestTables Node { get; private set; } = null!;

    public Uri S3 { get; private set; } = null!;

    public Uri Console { get; private set; } = null!;

    public static async Task<TablesWithTopic> StartAsync(
        S3Server server, (string, string)[]? variables = null, AuditLog? audit = null,
        Func<TableHostParts, TableHostParts>? change = null)
    {
        TablesWithTopic tables = new();
        bool isSeparate = false;
        tables.Node = await TestTables.StartAsync(server, variables, change: parts =>
        {
            isSeparate = parts.Model.Store is not null;
            ISourceSecrets secrets = isSeparate
                ? new DerivedSourceSecrets(parts.Model, parts.Entropy)
                : new StoreSourceSecrets(server.Identities);
            parts = parts with { Sources = new(tables.Open, secrets), Store = isSeparate ? null : parts.Store };
            return change?.Invoke(parts) ?? parts;
        });
        if (!isSeparate)
        {
            S3Options options = new() { TablesBucket = tables.Node.Bucket };
            tables.Console = await server.StartConsoleAsync(
                audit: audit, change: parts => parts with { Options = options, Tables = tables.Node.Host.Routes });
            tables.S3 = await server.StartAsync(
                options, audit: audit, change: parts => parts with { Tables = tables.Node.Host.Routes });
        }

        return tables;
    }

    public void Produce(string message) => Topic.Produce(0, message);

    public Task<JsonNode> AddAsync(int status = 200, string body = Body) => Node.ExpectAsync(status, Put, body, Root);

    public async Task<string> ScrapeAsync((string, string) header)
    {
        string line = $"GET {TablePorts.AddressOf(Node.Host.Ports.Metrics)}/metrics";
        using HttpResponseMessage response = await Node.SendAsync(line, null, header);
        return await response.Content.ReadAsStringAsync();
    }

    public async Task WaitForMetricAsync(string name, long value)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        string sample = $"miniodb_source_{name}{{source=\"shop\"}} {value}\n";
        while (!(await ScrapeAsync(Root)).Contains(sample, StringComparison.Ordinal))
        {
            Assert.False(limit.IsCancellationRequested, $"The metrics lack {sample}");
            await Task.Delay(TimeSpan.FromMilliseconds(50));
        }
    }

    public ValueTask DisposeAsync() => Node.DisposeAsync();

    private ITopicReader Open(TopicAddress address)
    {
        if (address.Brokers.Contains('@', StringComparison.Ordinal))
        {
            throw TableException.Invalid("A broker must be HOST:PORT.");
        }

        Opened.Enqueue(address);
        return Topic.Open(TimeProvider.System);
    }
}
