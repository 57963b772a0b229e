using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.Json;
using Cairn.Benchmarks.Http;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Tables;

/// <summary>A node with tables and without a cache of results, and a client of it.</summary>
internal sealed class TablesNode(ServerProcess process, int port, int metricsPort) : IAsyncDisposable
{
    public const string Key = "the-key-of-the-benchmark";
    public const string Bucket = "cairn-tables";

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

    /// <summary>Returns the disk space of a node's cache, whose files are sparse.</summary>
    public static async Task<long> CountCachedBytesAsync(string cache)
    {
        // Evictions remove files while du reads the folder, and it reports each of them.
        ProcessStartInfo start = new("sh", ["-c", "du -sk \"$0\" 2>/dev/null", cache]) { RedirectStandardOutput = true };
        using var usage = System.Diagnostics.Process.Start(start)!;
        return 1024 * long.Parse((await usage.StandardOutput.ReadToEndAsync()).Split('\t')[0], CultureInfo.InvariantCulture);
    }

    public async Task<List<S3ListedObject>> ListAsync()
    {
        using S3Client store = OpenStore();
        List<S3ListedObject> all = [];
        while ((await store.ListObjectsAsync(Bucket, new S3ListQuery { StartAfter = all.LastOrDefault()?.Key }, default)).Objects
            is { Count: > 0 } page)
        {
            all.AddRange(page);
        }

        return all;
    }

    public async Task<long> CountStoredBytesAsync() => (await ListAsync()).Sum(item => item.Size);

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
        return await ReadAsync(path, answer);
    }

    /// <returns>False if the node asks the client to slow down.</returns>
    public async Task<bool> TrySendAsync(string path, HttpContent body)
    {
        using HttpResponseMessage answer = await _http.PostAsync(path, body);
        if (answer.StatusCode == HttpStatusCode.TooManyRequests)
        {
            return false;
        }

        await ReadAsync(path, answer);
        return true;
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

    private static async Task<byte[]> ReadAsync(string path, HttpResponseMessage answer) => answer.IsSuccessStatusCode
        ? await answer.Content.ReadAsByteArrayAsync()
        : throw new InvalidOperationException($"{path}: {await answer.Content.ReadAsStringAsync()}");
}
