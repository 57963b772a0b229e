using System.Diagnostics;
using System.Globalization;
using Cairn.Benchmarks.Http;
using Cairn.Benchmarks.Idle;
using Cairn.Client.S3;
using Cairn.Cluster.Topology;

namespace Cairn.Benchmarks.Scale;

/// <summary>Sixteen nodes with drives in memory, which form one store or several stores of equal size.</summary>
internal sealed class ScaleStores(ScaleOptions options) : IAsyncDisposable
{
    // The ports lie below the range that the kernel assigns to outgoing connections.
    private static readonly int[] Ports =
        [.. Enumerable.Range(0, ScaleOptions.Processes).Select(node => 22_000 + (10 * node))];

    private readonly string _folder = Directory.CreateDirectory(ServerProcess.PickFolder("/dev/shm")).FullName;
    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly List<WatchedNode> _nodes = [];

    // The last counters of every socket that was seen, so that the totals do not fall when a connection ends.
    private readonly Dictionary<string, (long Segments, long Bytes)> _sockets = [];

    /// <summary>One client for each node. A failed request ends the benchmark.</summary>
    public IReadOnlyList<S3Client> Clients { get; } = [.. Ports.Select(port => Connect(port, attempts: 1))];

    public async Task StartAsync(int size)
    {
        Dictionary<string, string> environment = new()
        {
            ["CAIRN_TABLES"] = "off",
            ["DOTNET_TieredCompilation"] = options.JitSeconds > 0 ? "1" : "0",
        };
        foreach (int[] store in Ports.Chunk(size))
        {
            Dictionary<string, string[]> paths = store.ToDictionary(port => $"127.0.0.1:{port}", PathsOf);
            await NarrowStore.FormatAsync(paths);
            string[] drives = [.. paths.SelectMany(node => node.Value.Select(path => $"http://{node.Key}{path}"))];
            _nodes.AddRange(store.Select(port => new WatchedNode(port, drives, environment)));
        }

        await Task.WhenAll(_nodes.Select(node => node.WaitForLineAsync(_began, "Ready", " after ")));
        await WaitAsync(TimeSpan.FromSeconds(3));
        foreach (int[] store in Ports.Chunk(size))
        {
            using S3Client client = Connect(store[0], attempts: 8);
            await client.CreateBucketAsync(ScaleRow.Bucket, default);
        }
    }

    public Task WaitAsync(TimeSpan duration) => Task.WhenAll(_nodes.Select(node => node.RunForAsync(duration)));

    /// <summary>Reads the totals from the kernel, because a request for metrics would cause traffic itself.</summary>
    public async Task<ScaleCost> ReadCostAsync()
    {
        string filter = string.Join(" or ", Ports.Select(port => port + TopologyLimits.ClusterPortOffset)
            .Select(port => $"sport = :{port} or dport = :{port}"));
        ProcessStartInfo start =
            new("ss", ["-tinOH", "state", "established", filter]) { RedirectStandardOutput = true };
        using Process sockets = Process.Start(start)!;
        while (await sockets.StandardOutput.ReadLineAsync() is { } line)
        {
            string[] fields = line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
            _sockets[$"{fields[2]} {fields[3]}"] = (Find(fields, "data_segs_in:"), Find(fields, "bytes_received:"));
        }

        if (_sockets.Count == 0)
        {
            throw new InvalidOperationException("ss lists no connections between the nodes. Install a newer iproute2.");
        }

        return new ScaleCost(
            Stopwatch.GetElapsedTime(_began).TotalSeconds,
            _nodes.Sum(node => node.ReadCounters().Cpu.TotalMilliseconds),
            _sockets.Values.Sum(socket => socket.Segments),
            _sockets.Values.Sum(socket => socket.Bytes));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (S3Client client in Clients)
        {
            client.Dispose();
        }

        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        Directory.Delete(_folder, recursive: true);
    }

    // ss omits a counter that is zero.
    private static long Find(string[] fields, string name) => fields
        .Where(field => field.StartsWith(name, StringComparison.Ordinal))
        .Sum(field => long.Parse(field.AsSpan(name.Length), CultureInfo.InvariantCulture));

    private static S3Client Connect(int port, int attempts) => new(new S3ClientOptions
    {
        Endpoint = new Uri($"http://127.0.0.1:{port}"),
        AccessKey = ServerProcess.AccessKey,
        SecretKey = ServerProcess.SecretKey,
        MaxAttempts = attempts,
        BypassesProxy = true,
    });

    private string[] PathsOf(int port) =>
    [
        .. Enumerable.Range(1, options.DrivesPerNode)
            .Select(drive => Directory.CreateDirectory($"{_folder}/{port}/drive{drive}").FullName),
    ];
}
