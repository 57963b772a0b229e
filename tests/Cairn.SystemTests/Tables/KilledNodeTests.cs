using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>The HAProxy file of the kits hides a killed node from clients of REST, and so do the lines that the manual adds.</summary>
/// <remarks>Not checked here: gRPC, whose connections end with their node.</remarks>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class KilledNodeTests : IDisposable
{
    private const string Count = """{"sql": "SELECT count(*) AS rows, count(DISTINCT n) AS numbers FROM t"}""";

    private readonly HttpClient _http = new();
    private string _balancer = "";
    private int _sent;
    private int _acknowledged;
    private volatile bool _isOver;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => _http.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_client_sees_an_error_when_two_of_three_nodes_are_killed_under_load(bool isKit)
    {
        await using ProcessNode store = await ProcessNode.StartNewAsync();
        await using MinIODBDeployment nodes = new(store);
        Array.ForEach([1, 2, 3], nodes.StartNode);
        await Eventually.HoldsAsync(() => nodes.Log.Split(": Ready").Length == 4);

        // HAProxy takes a server out for one slow first check, and the first answer of a process is its slowest.
        await Task.WhenAll(
            Enumerable.Range(1, 3).Select(node => _http.GetStringAsync($"http://{nodes.AddressOf(node, "8081")}/v1/health", Cancellation)));
        await StartBalancerAsync(nodes, isKit);
        await PostAsync("data", """{"table": "t", "payload": {"n": 0}}""");
        (_sent, _acknowledged) = (1, 1);
        Task[] clients = [.. Enumerable.Range(0, 8).Select(producer => WriteAsync($"p{producer}")), AskAsync(), AskAsync(), AskAsync()];
        foreach (int node in (int[])[2, 3])
        {
            int goal = _acknowledged + 300;
            await Eventually.HoldsAsync(() => clients.Any(client => client.IsCompleted) || _acknowledged > goal);
            nodes[node].Kill(entireProcessTree: true);
            await Eventually.HoldsAsync(() => Regex.IsMatch(nodes.Log, $@"rest\S*/\S+{node} is DOWN"));
        }

        _isOver = true;
        await Task.WhenAll(clients);
        Assert.Equal(_sent, await CountAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_what_does_no_harm_is_sent_twice(bool isKit)
    {
        // The nodes pass the checks, and die under every request.
        await using MinIODBDeployment nodes = new(null!);
        using CancellationTokenSource end = new();
        int arrivals = 0;
        Task[] dying = [.. Enumerable.Range(1, 3).Select(node => DieAsync(IPEndPoint.Parse(nodes.AddressOf(node, "8081"))))];
        await StartBalancerAsync(nodes, isKit);
        foreach ((string path, string body, string? producer, bool isRepeated) in new (string, string, string?, bool)[]
        {
            ("query", """{"sql": "SELECT updated_at FROM t"}""", null, true), ("data/batch", "{}", "p", true), ("data", "{}", null, false),
            ("query", """{"sql": "\nUpdate\tt SET n = n + 1"}""", "p", false), ("tables/t/load", "{}", "p", false),
            ("data/query", """{"sql": "\u0064elete FROM t"}""", null, false),
        })
        {
            arrivals = 0;
            await Assert.ThrowsAsync<HttpRequestException>(() => PostAsync(path, body, producer, 1));
            Assert.Equal((path, body, isRepeated ? 4 : 1), (path, body, arrivals));
        }

        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(dying));

        async Task DieAsync(IPEndPoint address)
        {
            using TcpListener listener = new(address);
            listener.Start();
            while (true)
            {
                using Socket socket = await listener.AcceptSocketAsync(end.Token);
                byte[] request = new byte[4096];
                await socket.ReceiveAsync(request, end.Token);
                Interlocked.Add(ref arrivals, request[0] == 'P' ? 1 : 0);
                await socket.SendAsync(request[0] == 'G' ? "HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray() : [], end.Token);
            }
        }
    }

    /// <summary>The kit's defaults and its REST port, under the names of the guide.</summary>
    private static string ReadKit()
    {
        string kit = File.ReadAllText(Path.Combine(RepositoryFolder.Root, "deploy/haproxy/haproxy.cfg"));
        string rest = kit[kit.IndexOf("listen tables-rest", StringComparison.Ordinal)..];
        return kit[..kit.IndexOf(".if", StringComparison.Ordinal)]
            + rest[..rest.IndexOf("    server tables4", StringComparison.Ordinal)].Replace("${TABLE_NODES}", "miniodb-");
    }

    private static string ReadGuideWithAdditions()
    {
        const string Backend = "\nbackend miniodb-rest-backend\n";
        string manual = File.ReadAllText(Path.Combine(RepositoryFolder.Root, "docs/tables/operation.md"));
        return MinIODBDeployment.ReadGuideFile().Replace(Backend, Backend + manual.Split("```haproxy\n")[1].Split("```")[0]);
    }

    private async Task StartBalancerAsync(MinIODBDeployment nodes, bool isKit)
    {
        nodes.StartBalancer(isKit ? ReadKit() : ReadGuideWithAdditions());
        _balancer = $"http://{nodes.AddressOf(0, "8081")}/api/v1/";
        using TableClient client = new(new Uri(_balancer).Port);
        await Eventually.HoldsAsync(client.IsHealthyAsync);
    }

    private async Task WriteAsync(string producer)
    {
        for (int sequence = 1; !_isOver; sequence++)
        {
            await PostAsync("data", $$"""{"table": "t", "payload": {"n": {{Interlocked.Increment(ref _sent)}} } }""", producer, sequence);
            Interlocked.Increment(ref _acknowledged);
        }
    }

    private async Task AskAsync()
    {
        while (!_isOver)
        {
            int least = Volatile.Read(ref _acknowledged);
            Assert.InRange(await CountAsync(), least, Volatile.Read(ref _sent));
        }
    }

    private async Task<int> CountAsync()
    {
        JsonNode row = JsonNode.Parse((string)JsonNode.Parse(await PostAsync("query", Count))!["result_json"]!)![0]!;
        Assert.Equal((int)row["rows"]!, (int)row["numbers"]!);
        return (int)row["rows"]!;
    }

    /// <summary>One try: any error fails the test.</summary>
    private async Task<string> PostAsync(string path, string body, string? producer = null, int sequence = 0)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, _balancer + path) { Content = new StringContent(body) };
        if (producer is not null)
        {
            request.Headers.Add("Cairn-Producer", producer);
            request.Headers.Add("Cairn-Sequence", $"{sequence}");
        }

        using HttpResponseMessage answer = await _http.SendAsync(request, Cancellation);
        string text = await answer.Content.ReadAsStringAsync(Cancellation);
        return answer.IsSuccessStatusCode ? text : throw new HttpRequestException($"{path}: {answer.StatusCode} {text}");
    }
}
