using System.Diagnostics;
using Cairn.Benchmarks.Minio;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Network;

/// <summary>Counts the consecutive round trips between nodes that one request needs.</summary>
/// <remarks>The count is the shortest time divided by the round trip. That time includes work, so the count is an upper bound.</remarks>
/// <param name="Name">The name for the option --rows.</param>
/// <param name="Title">The request in words.</param>
/// <param name="PrepareAsync">Writes what the request needs under a key, without the delay, and returns the request.</param>
internal sealed record TripRow(string Name, string Title, Func<NetworkClient, string, Task<Func<NetworkClient, Task>>> PrepareAsync)
    : INetworkRow
{
    private const int Attempts = 3;

    public static IReadOnlyList<TripRow> All { get; } =
    [
        Get("get-4k", "GET 4 KiB", 4 << 10),
        Put("put-4k", "PUT 4 KiB", 4 << 10),
        Get("get-256k", "GET 256 KiB", 256 << 10),
        Get("get-1m", "GET 1 MiB", 1 << 20),

        // Like most ranges, this one does not begin at the boundary of a block.
        Get("range", "GET a range of 64 KiB", 64 << 20, (10_000_000, 10_000_000 + (64 << 10) - 1)),
        Get("get-64m", "GET 64 MiB", 64 << 20),
        new("get-parts", "GET 64 MiB in 8 parts", async (writer, key) =>
        {
            (S3Upload upload, string[] tags) = await writer.UploadAsync(key, parts: 8, 8 << 20);
            await writer.CompleteAsync(upload, tags);
            return client => client.GetAsync(key);
        }),
        Put("put-1m", "PUT 1 MiB", 1 << 20),
        Put("put-64m", "PUT 64 MiB", 64 << 20),
        new("complete", "Complete 100 parts", async (writer, key) =>
        {
            (S3Upload upload, string[] tags) = await writer.UploadAsync(key, parts: 100, 5 << 20);
            return client => client.CompleteAsync(upload, tags);
        }),
        new("abort", "Abort 1,000 parts", async (writer, key) =>
        {
            (S3Upload upload, _) = await writer.UploadAsync(key, parts: 1_000, 256);
            return client => client.AbortAsync(upload);
        }),
        new("delete", "DeleteObjects with 1,000 keys", async (writer, key) =>
        {
            await writer.PutPageAsync(key);
            return client => client.DeletePageAsync(key);
        }),
        new("list", "List 1,000 keys", async (writer, key) =>
        {
            await writer.PutPageAsync(key);
            return client => client.ListPageAsync(key);
        }),
    ];

    public async Task<string> MeasureAsync(ComparedStore store, NodeNetwork network, NetworkOptions options)
    {
        using NetworkClient writer = new(store.FirstNode);
        List<Func<NetworkClient, Task>> requests = [];
        for (int attempt = 0; attempt < Attempts; attempt++)
        {
            requests.Add(await PrepareAsync(writer, $"{Name}/{attempt}"));
        }

        network.SetDelay(isOn: true);
        List<TimeSpan> times = [];
        foreach (Func<NetworkClient, Task> request in requests)
        {
            // The pause and the new connection keep the cleanup of earlier requests out of this one.
            await Task.Delay(options.RoundTrip * 5);
            using NetworkClient client = new(store.FirstNode);
            long began = Stopwatch.GetTimestamp();
            await request(client);
            times.Add(Stopwatch.GetElapsedTime(began));
        }

        network.SetDelay(isOn: false);
        return $"{times.Min() / options.RoundTrip:F1} round trips";
    }

    private static TripRow Get(string name, string title, int bytes, (long First, long Last)? range = null) =>
        new(name, title, async (writer, key) =>
        {
            await writer.PutAsync(key, bytes);
            return client => client.GetAsync(key, range);
        });

    private static TripRow Put(string name, string title, int bytes) =>
        new(name, title, (_, key) => Task.FromResult<Func<NetworkClient, Task>>(client => client.PutAsync(key, bytes)));
}
