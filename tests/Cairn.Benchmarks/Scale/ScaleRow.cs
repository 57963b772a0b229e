using Cairn.Client.S3;

namespace Cairn.Benchmarks.Scale;

/// <summary>A load that every node receives.</summary>
/// <param name="Name">The label in the report.</param>
/// <param name="Clients">The concurrent clients of one node.</param>
/// <param name="Requests">The requests that one node receives.</param>
/// <param name="SendAsync">Sends a request for a key.</param>
internal sealed record ScaleRow(string Name, int Clients, int Requests, Func<S3Client, string, Task> SendAsync)
{
    public const string Bucket = "scale";

    private static readonly byte[] Small = new byte[4 << 10];
    private static readonly byte[] Large = new byte[1 << 20];

    /// <summary>The rows in the order in which they must run, because they use the objects of earlier rows.</summary>
    public static IReadOnlyList<ScaleRow> All { get; } =
    [
        Put("PUT 4 KiB", clients: 4, requests: 300, "few/", Small),
        Put("PUT 4 KiB", clients: 64, requests: 600, "many/", Small),
        Put("PUT 1 MiB", clients: 1, requests: 24, "large/", Large),
        new("GET 4 KiB", 4, 300, (client, key) => GetAsync(client, "few/" + key)) { Passes = 4 },
        new("GET 4 KiB", 64, 600, (client, key) => GetAsync(client, "many/" + key)) { Passes = 3 },
        new("GET 1 MiB", 1, 24, (client, key) => GetAsync(client, "large/" + key)) { Passes = 3 },
        new("LIST 1,000", 1, 16, (client, key) =>
            client.ListObjectsAsync(Bucket, new S3ListQuery { StartAfter = "few/" + key }, default)),
        new("DELETE", 4, 300, (client, key) => client.DeleteObjectAsync(Bucket, "few/" + key, default))
        {
            IsWrite = true,
        },
    ];

    /// <summary>How often the requests are repeated.</summary>
    public int Passes { get; private init; } = 1;

    /// <summary>The requests cause background work, which belongs to their cost.</summary>
    public bool IsWrite { get; private init; }

    /// <summary>Sends a share of the load to all nodes at once, and returns the number of requests.</summary>
    public async Task<int> RunAsync(IReadOnlyList<S3Client> nodes, int percent, string suffix)
    {
        int keys = Math.Max(1, Requests * percent / 100);
        ParallelOptions concurrency = new() { MaxDegreeOfParallelism = Clients };
        await Task.WhenAll(nodes.Select((client, node) => Parallel.ForAsync(
            0,
            keys * Passes,
            concurrency,
            (request, _) => new ValueTask(SendAsync(client, $"{request % keys:D5}-{node:D2}{suffix}")))));
        return nodes.Count * keys * Passes;
    }

    private static ScaleRow Put(string name, int clients, int requests, string prefix, byte[] content) =>
        new(name, clients, requests, (client, key) => client.PutObjectAsync(Bucket, prefix + key, content, default))
        {
            IsWrite = true,
        };

    private static async Task GetAsync(S3Client client, string key)
    {
        using S3Object found = await client.GetObjectAsync(Bucket, key, range: null, default);
        await found.Content.CopyToAsync(Stream.Null);
    }
}
