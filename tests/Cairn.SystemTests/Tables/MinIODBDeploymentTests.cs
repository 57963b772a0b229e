using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>What MinIODB's deployment guide promises, with its own texts. Not checked here: Swarm and Kubernetes themselves.</summary>
[Trait("suite", "interop")]
public sealed class MinIODBDeploymentTests : IDisposable
{
    private const string Checksum =
        "SELECT count(*) AS rows, count(DISTINCT id) AS ids, sum(hash(id, timestamp, n))::varchar AS sum FROM t";

    private readonly HttpClient _http = new();
    private readonly ConcurrentQueue<string> _errors = new();
    private string _balancer = "";
    private int _sent;
    private int _acknowledged;
    private volatile bool _isOver;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Three_nodes_behind_HAProxy_give_one_answer_while_nodes_go_and_after_a_restore()
    {
        await using ProcessNode store = ProcessNode.Prepare(new ProcessNodeOptions());
        await using MinIODBDeployment nodes = new(store);
        Array.ForEach([1, 2, 3], nodes.StartNode);
        await store.StartAsync();
        await Eventually.HoldsAsync(() => nodes.Log.Split(": Ready").Length == 4);

        // HAProxy takes a server out for one slow first check, and the first answer of a process is its slowest.
        await Task.WhenAll(
            Enumerable.Range(1, 3).Select(node => _http.GetStringAsync($"http://{nodes.AddressOf(node, "8081")}/v1/health", Cancellation)));
        nodes.StartBalancer(MinIODBDeployment.ReadGuideFile());
        _balancer = $"http://{nodes.AddressOf(0, "8081")}/api/v1/";
        await Eventually.HoldsAsync(async () => await TryAsync("tables", """{"table_name": "t", "if_not_exists": true}""") is not null);
        Assert.Contains("healthy", await nodes.RunAsync("curl -f http://localhost:8081/api/v1/health"));
        Assert.Contains("MINIODB_SERVER_API_KEYS", nodes.Log);
        Assert.DoesNotContain("is not known", nodes.Log);
        await AskByGrpcAsync(nodes);

        _errors.Clear();
        Task load = Task.WhenAll(WriteAsync("a"), WriteAsync("b"), AskAsync());
        await Eventually.HoldsAsync(() => load.IsCompleted || _acknowledged > 20);
        Assert.Contains(
            "miniodb_query_duration_seconds", await nodes.RunAsync("curl http://loadbalancer:9090/metrics | grep query_duration"));
        Assert.Contains("miniodb_cache_hit_rate", await nodes.RunAsync("curl http://loadbalancer:9090/metrics | grep cache_hit"));
        ProcessSignals.Send(nodes[3], ProcessSignals.Terminate);
        await nodes[3].WaitForExitAsync(Cancellation);
        await AwaitProgressAsync(load);
        Assert.Equal((0, ""), (nodes[3].ExitCode, string.Join('\n', _errors)));

        nodes[2].Kill(entireProcessTree: true);
        await Eventually.HoldsAsync(() => nodes.Log.Contains("miniodb-rest-backend/miniodb-2 is DOWN", StringComparison.Ordinal));
        await AwaitProgressAsync(load);
        _isOver = true;
        await load;
        JsonNode before = await QueryAsync(Checksum);
        Assert.Equal((_acknowledged, _acknowledged), ((int)before["rows"]!, (int)before["ids"]!));

        string backup = (string)(await TryAsync("metadata/backup", "{}"))!["backup_id"]!;
        await WipeCatalogAsync(store);
        Assert.Contains("\"total\":0", await _http.GetStringAsync(_balancer + "tables", Cancellation));
        Assert.Contains("\"entries_ok\":1", await nodes.RunAsync($$"""
            curl -X POST http://loadbalancer:8081/api/v1/metadata/restore \
              -H "Content-Type: application/json" \
              -d '{"from_latest": false, "backup_file": "{{backup[.."backup_20240118".Length]}}.json"}'
            """));
        Assert.Equal(before.ToJsonString(), (await QueryAsync(Checksum)).ToJsonString());
    }

    private static async Task WipeCatalogAsync(ProcessNode store)
    {
        using S3Client client = new(new() { Endpoint = store.Endpoint, AccessKey = store.AccessKey, SecretKey = store.SecretKey });
        foreach (string prefix in (string[])["_cairn/names/", "_cairn/roots/"])
        {
            S3ObjectPage page = await client.ListObjectsAsync(MinIODBDeployment.Bucket, new() { Prefix = prefix }, Cancellation);
            await client.DeleteObjectAsync(MinIODBDeployment.Bucket, Assert.Single(page.Objects).Key, Cancellation);
        }
    }

    /// <summary>ListTables, as an empty message through the balancer's TCP port.</summary>
    private async Task AskByGrpcAsync(MinIODBDeployment nodes)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, $"http://{nodes.AddressOf(0, "8080")}/miniodb.v1.MinIODBService/ListTables")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(new byte[5]) { Headers = { ContentType = new("application/grpc") } },
        };
        using HttpResponseMessage answer = await _http.SendAsync(request, Cancellation);
        Assert.Equal(["0"], answer.TrailingHeaders.GetValues("grpc-status"));
        Assert.Equal([0x10, 1], (await answer.Content.ReadAsByteArrayAsync(Cancellation))[^2..]);
    }

    private async Task AwaitProgressAsync(Task load)
    {
        int goal = _acknowledged + 20;
        await Eventually.HoldsAsync(() => load.IsCompleted || _acknowledged > goal);
        await (load.IsCompleted ? load : Task.CompletedTask);
    }

    /// <summary>A producer sends a row again until it is acknowledged.</summary>
    private async Task WriteAsync(string producer)
    {
        for (int sequence = 1; !_isOver; sequence++)
        {
            Interlocked.Increment(ref _sent);
            string row = $$"""{"table": "t", "data": {"id": "{{producer}}{{sequence}}", "payload": {"n": {{sequence}} } } }""";
            await Eventually.HoldsAsync(async () => await TryAsync("data/write", row, (producer, sequence)) is not null);
            Interlocked.Increment(ref _acknowledged);

            // A steady load that leaves the machine to other tests.
            await Task.Delay(TimeSpan.FromMilliseconds(25), Cancellation);
        }
    }

    /// <summary>Each answer has all rows that were acknowledged before it was asked for, and none twice.</summary>
    private async Task AskAsync()
    {
        while (!_isOver)
        {
            int least = Volatile.Read(ref _acknowledged);
            JsonNode row = await QueryAsync("SELECT count(*) AS rows, count(DISTINCT id) AS ids FROM t");
            Assert.InRange((int)row["rows"]!, least, Volatile.Read(ref _sent));
            Assert.Equal((int)row["rows"]!, (int)row["ids"]!);
            await Task.Delay(TimeSpan.FromMilliseconds(100), Cancellation);
        }
    }

    private async Task<JsonNode> QueryAsync(string sql)
    {
        JsonNode? answer = null;
        await Eventually.HoldsAsync(async () => (answer = await TryAsync("data/query", $$"""{"sql": "{{sql}}"}""")) is not null);
        return JsonNode.Parse((string)answer!["result_json"]!)![0]!;
    }

    /// <returns>Null, and a note, if the balancer or a node is not there.</returns>
    private async Task<JsonNode?> TryAsync(string path, string body, (string Name, int Sequence)? producer = null)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, _balancer + path) { Content = new StringContent(body) };
        if (producer is var (name, sequence))
        {
            request.Headers.Add("Cairn-Producer", name);
            request.Headers.Add("Cairn-Sequence", $"{sequence}");
        }

        try
        {
            using HttpResponseMessage answer = await _http.SendAsync(request, Cancellation);
            string text = await answer.Content.ReadAsStringAsync(Cancellation);
            Assert.True((int)answer.StatusCode is 200 or 502 or 503, $"{path}: {answer.StatusCode} {text}");
            return answer.IsSuccessStatusCode ? JsonNode.Parse(text) : throw new HttpRequestException(text);
        }
        catch (HttpRequestException failure)
        {
            _errors.Enqueue($"{path}: {failure.Message}");
            return null;
        }
    }
}
