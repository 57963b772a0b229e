using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>The REST API of tables at one node.</summary>
internal sealed class TableClient(int port, string key = TableClient.Key) : IDisposable
{
    public const string Key = "key-of-system-tests";

    private readonly HttpClient _http = new() { DefaultRequestHeaders = { { "X-API-Key", key } } };

    public string Address => $"http://127.0.0.1:{port}";

    /// <summary>A backup folds every log, and a node makes one soon after its start.</summary>
    public bool HasBackups { get; init; } = true;

    public int? MetricsPort { get; init; }

    /// <summary>Makes a node serve tables to this client, on no other port.</summary>
    public Dictionary<string, string> NodeEnvironment => new()
    {
        ["CAIRN_TABLES"] = "on",
        ["CAIRN_TABLES_ADDRESS"] = $"127.0.0.1:{port}",
        ["CAIRN_TABLES_GRPC_ADDRESS"] = "off",
        ["CAIRN_TABLES_METRICS_ADDRESS"] = MetricsPort is null ? "off" : $"127.0.0.1:{MetricsPort}",
        ["CAIRN_TABLES_BACKUP"] = HasBackups ? "on" : "off",
        ["CAIRN_TABLES_API_KEYS"] = Key,
    };

    public async Task<bool> IsHealthyAsync() => (await SendAsync(new(HttpMethod.Get, $"{Address}/v1/health"))).Status == HttpStatusCode.OK;

    public async Task<JsonNode> GetAsync(string path) =>
        JsonNode.Parse(await _http.GetStringAsync($"{Address}/v1/{path}", TestContext.Current.CancellationToken))!;

    public async Task<string> PostAsync(string path, object? body = null)
    {
        (HttpStatusCode status, string text) = await SendAsync(Post(path, body));
        Assert.True(status == HttpStatusCode.OK, $"{path}: {status} {text}");
        return text;
    }

    /// <summary>Creates a source with the name of its topic and table. It needs the store's credentials.</summary>
    public Task AddSourceAsync(ProcessNode store, string brokers, string name) =>
        AddSourceAsync(store, name, new { table = name, topic = name, brokers });

    public async Task AddSourceAsync(ProcessNode store, string name, object body)
    {
        HttpRequestMessage request = Post($"sources/{name}", body);
        request.Method = HttpMethod.Put;
        request.Headers.Add("X-API-Key", $"{store.AccessKey}:{store.SecretKey}");
        (HttpStatusCode status, string text) = await SendAsync(request);
        Assert.True(status == HttpStatusCode.OK, $"{status} {text}");
    }

    /// <summary>Returns the sum of all series of a metric.</summary>
    public async Task<long> ReadMetricAsync(string name)
    {
        (HttpStatusCode status, string text) =
            await SendAsync(new(HttpMethod.Get, $"http://127.0.0.1:{MetricsPort}/metrics"));
        Assert.True(status == HttpStatusCode.OK, $"{status} {text}");
        return text.Split('\n')
            .Where(line => line.StartsWith(name, StringComparison.Ordinal))
            .Sum(line => long.Parse(line.Split(' ')[^1]));
    }

    /// <returns>Null if the node, its worker or its store is away or busy. Any other refusal fails the test.</returns>
    public async Task<string?> TryPostAsync(string path, object? body = null, (string Name, int Sequence)? producer = null)
    {
        HttpRequestMessage request = Post(path, body);
        if (producer is var (name, sequence))
        {
            request.Headers.Add("Cairn-Producer", name);
            request.Headers.Add("Cairn-Sequence", $"{sequence}");
        }

        (HttpStatusCode status, string text) = await SendAsync(request);
        Assert.True((int)status is 200 or 429 or 503, $"{path}: {status} {text}");
        return status == HttpStatusCode.OK ? text : null;
    }

    /// <returns>The lines of the result as CSV, without the header.</returns>
    public async Task<string[]> QueryAsync(string sql) => RowsOf(await PostAsync("query", new { sql, format = "csv" }));

    public async Task<string[]?> TryQueryAsync(string sql) =>
        await TryPostAsync("query", new { sql, format = "csv" }) is { } text ? RowsOf(text) : null;

    /// <returns>The number of files that were replaced.</returns>
    public async Task<int> TryCompactAsync(string table) =>
        int.Parse("0" + string.Concat((await TryPostAsync($"tables/{table}/compact") ?? "").Where(char.IsAsciiDigit)));

    public void Dispose() => _http.Dispose();

    private static string[] RowsOf(string csv) => csv.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries)[1..];

    private HttpRequestMessage Post(string path, object? body) =>
        new(HttpMethod.Post, $"{Address}/v1/{path}") { Content = new StringContent(JsonSerializer.Serialize(body ?? new { })) };

    private async Task<(HttpStatusCode Status, string Text)> SendAsync(HttpRequestMessage request)
    {
        using (request)
        {
            try
            {
                using HttpResponseMessage answer = await _http.SendAsync(request, TestContext.Current.CancellationToken);
                return (answer.StatusCode, await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
            }
            catch (Exception failure) when (failure is HttpRequestException or System.Net.Sockets.SocketException)
            {
                return (HttpStatusCode.ServiceUnavailable, failure.Message);
            }
        }
    }
}
