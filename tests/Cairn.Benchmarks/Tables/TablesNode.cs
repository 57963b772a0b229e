using System.Globalization;
using System.Text.Json;
using Cairn.Benchmarks.Http;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Tables;

/// <summary>A node with tables and without a cache of results, and a client of it.</summary>
internal sealed class TablesNode(ServerProcess process, int port, int metricsPort) : IAsyncDisposable
{
    public const string Key = "the-key-of-the-benchmark";

    private readonly HttpClient _http = new()
    {
        BaseAddress = new Uri($"http://127.0.0.1:{port}/v1/"),
        Timeout = Timeout.InfiniteTimeSpan,
        DefaultRequestHeaders = { { "X-API-Key", Key } },
    };

    public ServerProcess Process => process;

    public int Port => port;

    /// <summary>The folder of its drives.</summary>
    public required string Folder { get; init; }

    public string Endpoint => $"http://127.0.0.1:{port}";

    public static async Task<TablesNode> StartAsync(string folder, string? program = null, params string[] moreFlags)
    {
        (int port, int metricsPort) = (ServerProcess.FindPort(), ServerProcess.FindPort());
        Environment.SetEnvironmentVariable("CAIRN_TABLES_API_KEYS", Key);
        string[] flags =
        [
            "--tables", "on", "--tables-address", $"{port}", "--tables-grpc-address", "off", "--tables-metrics-address", $"{metricsPort}",
            "--tables-result-cache", "off", "--tables-backup", "off", "--console-address", "off", .. moreFlags,
        ];
        ServerProcess started = await ServerProcess.StartOnDrivesAsync(program ?? ServerProcess.Cairn, folder, flags);
        return new TablesNode(started, port, metricsPort) { Folder = folder };
    }

    public S3Client OpenStore() => new(new S3ClientOptions
    {
        Endpoint = new Uri(process.Endpoint), AccessKey = ServerProcess.AccessKey, SecretKey = ServerProcess.SecretKey,
    });

    /// <summary>An API key cannot query objects.</summary>
    public void SignInAsRoot()
    {
        _http.DefaultRequestHeaders.Clear();
        _http.DefaultRequestHeaders.Add("X-API-Key", $"{ServerProcess.AccessKey}:{ServerProcess.SecretKey}");
    }

    public Task LoadAsync(string table, string file) => SendAsync($"tables/{table}/load", new StreamContent(File.OpenRead(file), 1 << 20));

    /// <summary>Returns the rows of all pages as text. Null is empty.</summary>
    public async Task<string[][]> QueryAsync(string sql)
    {
        List<string[]> rows = [];
        string? cursor = null;
        do
        {
            JsonElement page = JsonElement.Parse(await PostAsync("query", new { sql, cursor, limit = 10_000 }));
            rows.AddRange(JsonElement.Parse(page.GetProperty("result_json").GetString()!).EnumerateArray()
                .Select(row => row.EnumerateObject().Select(cell => cell.Value.ToString()).ToArray()));
            cursor = page.GetProperty("next_cursor").GetString();
        }
        while (!string.IsNullOrEmpty(cursor));
        return [.. rows];
    }

    public Task<byte[]> PostAsync(string path, object body) =>
        SendAsync(path, new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(body)));

    public async Task<byte[]> SendAsync(string path, HttpContent? body, HttpMethod? method = null)
    {
        using HttpRequestMessage request = new(method ?? HttpMethod.Post, path) { Content = body };
        using HttpResponseMessage answer = await _http.SendAsync(request);
        return answer.IsSuccessStatusCode
            ? await answer.Content.ReadAsByteArrayAsync()
            : throw new InvalidOperationException($"{path}: {await answer.Content.ReadAsStringAsync()}");
    }

    public Task<double> ReadPutsAsync() => ReadMetricAsync("miniodb_minio_operations_total{operation=\"put\"");

    public async Task<double> ReadMetricAsync(string start) => (await _http.GetStringAsync($"http://127.0.0.1:{metricsPort}/metrics"))
        .Split('\n').Where(line => line.StartsWith(start, StringComparison.Ordinal))
        .Sum(line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await process.StopAsync();
        await process.DisposeAsync();
    }
}
