using System.Diagnostics;
using Cairn.Benchmarks.Http;
using Cairn.Benchmarks.Minio;

namespace Cairn.Benchmarks.Network;

/// <summary>Fills limited links with transfers, and measures the share of a link that carries the content of its clients.</summary>
/// <remarks>The rest of a link carries the shards that nodes exchange, or is idle.</remarks>
internal sealed record LinkRow(string Name, string Title, bool IsPut, int Nodes, int ClientsPerNode) : INetworkRow
{
    private const int ObjectBytes = 4 << 20;

    // Objects have their data shards on different nodes, so a single object would favor some links.
    private const int ObjectsToRead = 16;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(15);

    public static IReadOnlyList<LinkRow> All { get; } =
    [
        new("link-get", "One GET at a time", IsPut: false, Nodes: 1, ClientsPerNode: 1),
        new("link-gets", "GETs on all nodes", IsPut: false, Nodes: 4, ClientsPerNode: 3),
        new("link-put", "One PUT at a time", IsPut: true, Nodes: 1, ClientsPerNode: 1),
        new("link-puts", "PUTs on all nodes", IsPut: true, Nodes: 4, ClientsPerNode: 2),
        new("link-latency", "PUT 256 KiB beside 8 uploads", IsPut: true, Nodes: 1, ClientsPerNode: 8) { ProbeBytes = 256 << 10 },
    ];

    /// <summary>If this is set, the row reports the latency of PUTs of this size beside its load.</summary>
    private int? ProbeBytes { get; init; }

    public async Task<string> MeasureAsync(ComparedStore store, NodeNetwork network, NetworkOptions options)
    {
        using NetworkClient client = new(store.FirstNode);
        for (int number = 0; number < ObjectsToRead && !IsPut; number++)
        {
            await client.PutAsync($"{Name}/{number}", ObjectBytes);
        }

        network.SetLimit(isOn: true);
        Task<double[]> load = Task.WhenAll(
            Enumerable.Range(0, Nodes * ClientsPerNode).Select(number => TransferAsync(store.Nodes[number % Nodes], number)));
        Spread? latency = ProbeBytes is { } bytes ? await ProbeAsync(client, bytes) : null;
        double share = (await load).Sum() * 8 / (NodeNetwork.LinkMegabits * 1e6 * Nodes);
        network.SetLimit(isOn: false);
        return latency is null
            ? $"{share * 100:F0}% of the link"
            : $"{latency.Median:N0} ms ({latency.Lowest:N0} to {latency.Highest:N0})";
    }

    /// <returns>The bytes per second of one client, up to the end of its last request.</returns>
    private async Task<double> TransferAsync(ServerProcess node, int number)
    {
        using NetworkClient client = new(node);
        long began = Stopwatch.GetTimestamp();
        int done = 0;
        for (; Stopwatch.GetElapsedTime(began) < Duration; done++)
        {
            await (IsPut
                ? client.PutAsync($"{Name}/{number}/{done}", ObjectBytes)
                : client.GetAsync($"{Name}/{(number + done) % ObjectsToRead}"));
        }

        return (double)done * ObjectBytes / Stopwatch.GetElapsedTime(began).TotalSeconds;
    }

    private async Task<Spread> ProbeAsync(NetworkClient client, int bytes)
    {
        long began = Stopwatch.GetTimestamp();

        // The load needs a moment to fill the queues.
        await Task.Delay(TimeSpan.FromSeconds(2));
        List<double> times = [];
        do
        {
            long sent = Stopwatch.GetTimestamp();
            await client.PutAsync($"{Name}/probe{times.Count}", bytes);
            times.Add(Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
        }
        while (Stopwatch.GetElapsedTime(began) < Duration);
        return Spread.Of(times);
    }
}
