using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Cairn.FunctionalTests.Hosting;
using Cairn.Hosting;
using Cairn.Primitives.Memory;
using Cairn.S3.Settings;
using Cairn.Server.Composition;
using Cairn.Server.Options;
using Cairn.TablesApi.Configuration;
using Cairn.TablesApi.Hosting;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Cairn.FunctionalTests.Tables;

/// <summary>A node of tables on free ports, over a bucket of the shared store, with real workers.</summary>
internal sealed class TestTables : IAsyncDisposable
{
    public const string AdminKey = "key-of-the-admin";
    public const string WriteKey = "key-of-a-writer";
    public const string ReadKey = "key-of-a-reader";

    /// <summary>An answer of 500 does not tell its cause.</summary>
    private static readonly ILoggerFactory Errors = LoggerFactory.Create(logs => logs.SetMinimumLevel(LogLevel.Error).AddSimpleConsole());

    private static int _last;

    private readonly Lazy<GrpcChannel> _channel;

    private TestTables(TableHost host, string bucket)
    {
        (Host, Bucket) = (host, bucket);
        Http = new HttpClient { BaseAddress = new Uri(TablePorts.AddressOf(host.Ports.Rest)!) };
        _channel = new(() => GrpcChannel.ForAddress(TablePorts.AddressOf(host.Ports.Grpc)!));
    }

    public static (string, string)[] Keys =>
        [("CAIRN_TABLES_API_KEYS", AdminKey), ("CAIRN_TABLES_WRITE_KEYS", WriteKey), ("CAIRN_TABLES_READ_KEYS", ReadKey)];

    public TableHost Host { get; }

    public string Bucket { get; }

    /// <summary>Sends no key by itself.</summary>
    public HttpClient Http { get; }

    public GrpcChannel Channel => _channel.Value;

    /// <summary>The variables by which a node reaches the shared store over S3.</summary>
    public static (string, string)[] OverS3(Uri address) =>
    [
        ("CAIRN_TABLES_STORE", address.Authority), ("CAIRN_TABLES_STORE_ACCESS_KEY", S3Server.AccessKey),
        ("CAIRN_TABLES_STORE_SECRET_KEY", S3Server.SecretKey),
    ];

    /// <param name="server">Has the store.</param>
    /// <param name="variables">Null: the three keys.</param>
    /// <param name="bucket">Null: a new one.</param>
    /// <param name="waits">Whether to wait until the node serves.</param>
    /// <param name="memory">Null: plenty.</param>
    /// <param name="change">Replaces parts of the node.</param>
    public static async Task<TestTables> StartAsync(
        S3Server server, (string Name, string Value)[]? variables = null, string? bucket = null, bool waits = true,
        MemoryBudget? memory = null, Func<TableHostParts, TableHostParts>? change = null)
    {
        int number = Interlocked.Increment(ref _last);
        Dictionary<string, string> environment = (variables ?? Keys).ToDictionary();
        environment["CAIRN_TABLES_BUCKET"] = bucket ??= $"tables-{number}";
        environment["CAIRN_TABLES_NODE_ID"] = $"node-{number}";
        environment["CAIRN_TABLES_ADDRESS"] = environment["CAIRN_TABLES_GRPC_ADDRESS"] = environment["CAIRN_TABLES_METRICS_ADDRESS"] = "0";
        ServiceModel model = TableServiceSettings.Read(_ => null, environment, isOwnProcess: false, out IReadOnlyList<string> problems);
        Assert.Empty(problems);
        model =
            model with { Engine = model.Engine with { WorkerCommand = [Path.Combine(AppContext.BaseDirectory, "cairn"), "sql-worker"] } };
        TableHostParts parts = new(model, new SystemEntropy(), new ThreadPoolScheduler(), Errors)
        {
            Store = server.Store, StoreAddress = new(server.Address), Host = IPAddress.Loopback,
            RootPassword = () => S3Server.SecretKey,
            ApplyBucketSettings = BucketDefaults.ApplyAsync,
            Memory = memory ?? MemoryBudget.CreateAmple(TimeProvider.System),
        };
        TableHost host = new(change?.Invoke(parts) ?? parts);
        await host.StartAsync();
        Assert.True(!waits || await host.Started);
        return new TestTables(host, bucket);
    }

    /// <summary>Sends a request such as "POST /v1/data". In the body, single quotes stand for double ones, and ` for single ones.</summary>
    public async Task<HttpResponseMessage> SendAsync(string line, string? body, params (string Name, string Value)[] headers)
    {
        using HttpRequestMessage request = new(new HttpMethod(line.Split(' ')[0]), line.Split(' ')[1]);
        request.Content = body is null ? null : new StringContent(body.Replace('\'', '"').Replace('`', '\''), Encoding.UTF8);
        Assert.All(headers, header => Assert.True(request.Headers.TryAddWithoutValidation(header.Name, header.Value)));
        return await Http.SendAsync(request);
    }

    /// <summary>Sends a request with the admin's key, unless it has headers of its own, and demands a status.</summary>
    public async Task<JsonNode> ExpectAsync(int status, string line, string? body = null, params (string Name, string Value)[] headers)
    {
        using HttpResponseMessage answer = await SendAsync(line, body, headers.Length == 0 ? [("X-API-Key", AdminKey)] : headers);
        string text = await answer.Content.ReadAsStringAsync();
        Assert.True(status == (int)answer.StatusCode, $"{line} answered {(int)answer.StatusCode}: {text}");
        return JsonNode.Parse(text)!;
    }

    public Task<JsonNode> CallAsync(string line, string? body = null) => ExpectAsync(200, line, body);

    /// <summary>The rows of a statement, as JSON with single quotes.</summary>
    public async Task<string> QueryAsync(string sql) =>
        ((string)(await CallAsync("POST /v1/query", $"{{'sql': '{sql}'}}"))["result_json"]!).Replace('"', '\'');

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        Channel.Dispose();
        await Host.DisposeAsync();
    }
}
