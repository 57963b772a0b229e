using System.Diagnostics;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Scale;

/// <summary>A load that every node receives.</summary>
/// <param name="Name">The label in the report.</param>
/// <param name="Rate">The requests per second for one node, or null for as many as the machine can serve.</param>
/// <param name="Requests">The requests that one node receives.</param>
/// <param name="SendAsync">Sends a request for a key.</param>
internal sealed record ScaleRow(string Name, int? Rate, int Requests, Func<S3Client, string, Task> SendAsync)
{
    public const string Bucket = "scale";

    // More clients would wait so long for a small machine that nodes would take each other for slow.
    private const int Clients = 8;

    private static readonly byte[] Small = new byte[4 << 10];
    private static readonly byte[] Large = new byte[1 << 20];

    /// <summary>The rows in the order in which they must run, because they use the objects of earlier rows.</summary>
    public static IReadOnlyList<ScaleRow> All { get; } =
    [
        Put("PUT 4 KiB", rate: 16, requests: 96, "few/", Small),
        Put("PUT 1 MiB", rate: 2, requests: 12, "large/", Large),
        Put("PUT 4 KiB", rate: null, requests: 400, "many/", Small),
        new("GET 4 KiB", 48, 96, (client, key) => GetAsync(client, "few/" + key)) { Passes = 2 },
        new("GET 1 MiB", 6, 12, (client, key) => GetAsync(client, "large/" + key)) { Passes = 2 },
        new("GET 4 KiB", null, 400, (client, key) => GetAsync(client, "many/" + key)) { Passes = 3 },
        new("LIST 1,000", 2, 8, (client, key) =>
            client.ListObjectsAsync(Bucket, new S3ListQuery { StartAfter = "few/" + key }, default)),
        new("DELETE", 16, 96, (client, key) => client.DeleteObjectAsync(Bucket, "few/" + key, default))
        {
            IsWrite = true,
        },
    ];

    public string Load => Rate is null ? $"{Clients} clients" : $"{Rate}/s";

    /// <summary>How often the requests are repeated.</summary>
    public int Passes { get; private init; } = 1;

    /// <summary>The requests cause background work, which belongs to their cost.</summary>
    public bool IsWrite { get; private init; }

    /// <summary>Sends a share of the load to all nodes at once, and returns the number of requests.</summary>
    public async Task<int> RunAsync(IReadOnlyList<S3Client> nodes, int percent, string suffix)
    {
        int keys = Math.Max(1, Requests * percent / 100);
        ParallelOptions concurrency = new() { MaxDegreeOfParallelism = Clients };
        long began = Stopwatch.GetTimestamp();
        await Task.WhenAll(
            nodes.Index().Select(node => Parallel.ForAsync(0, keys * Passes, concurrency, SendTo(node))));
        return nodes.Count * keys * Passes;

        Func<int, CancellationToken, ValueTask> SendTo((int Index, S3Client Client) node) => async (request, stop) =>
        {
            // The nodes take turns, so that their requests do not arrive in bursts.
            double dueSeconds = (request + ((double)node.Index / nodes.Count)) / Rate ?? 0;
            double waitSeconds = dueSeconds - Stopwatch.GetElapsedTime(began).TotalSeconds;
            await Task.Delay(TimeSpan.FromSeconds(Math.Max(0, waitSeconds)), stop);
            await SendAsync(node.Client, $"{request % keys:D5}-{node.Index:D2}{suffix}");
        };
    }

    private static ScaleRow Put(string name, int? rate, int requests, string prefix, byte[] content) =>
        new(name, rate, requests, (client, key) => client.PutObjectAsync(Bucket, prefix + key, content, default))
        {
            IsWrite = true,
        };

    private static async Task GetAsync(S3Client client, string key)
    {
        using S3Object found = await client.GetObjectAsync(Bucket, key, range: null, default);
        await found.Content.CopyToAsync(Stream.Null);
    }
}
