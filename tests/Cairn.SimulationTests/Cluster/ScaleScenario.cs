using System.IO.Pipelines;
using Cairn.Drives;
using Cairn.Drives.Marks;
using Cairn.Drives.Registers;
using Cairn.Objects.Listing;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Scaling;
using Cairn.TestSupport.Simulation.Stores;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>Gives every node the same load, and holds the traffic to bounds that are the same at every size.</summary>
/// <remarks>The simulator has no CPU time, no membership, and no batching of frames into packets.</remarks>
internal sealed class ScaleScenario(SimCluster cluster, ITestOutputHelper output)
{
    private const string Bucket = "bucket";
    private const int RequestsPerNode = 16;
    private const int InlineBytes = 1024;
    private const int FileBytes = 4096;

    private static readonly TimeSpan RoundTime = TimeSpan.FromMilliseconds(400);

    private readonly Contents _contents = new();

    // A large run takes minutes, so it reports all figures before it fails.
    private readonly List<string> _violations = [];

    private World World => cluster.World;

    private IEnumerable<SimNode> Running => cluster.Nodes.Where(node => node.IsUp);

    public static void Run(int nodes, ITestOutputHelper output, Func<ScaleScenario, Task> check)
    {
        // All links send their heartbeats at the same instant.
        World world = new(1, new WorldOptions { StepLimit = 200_000_000, StepLimitPerInstant = 5_000_000 });
        world.Run(async () =>
        {
            SimCluster cluster = await NarrowCluster.StartAsync(world, nodes);
            ScaleScenario scenario = new(cluster, output);
            scenario.CheckStart();
            SimNode first = cluster.Nodes[0];
            Assert.True((await first.CallAsync(store => store.CreateBucketAsync(Bucket, default).AsTask())).IsOk);
            await check(scenario);
            Assert.Empty(scenario._violations);
        });
    }

    public async Task CheckRequestsAsync()
    {
        Assert.Null(await cluster.Nodes[0].CallAsync(store => store.Usage.KeepAsync(default).AsTask()));
        Task heartbeats = CheckHeartbeatsAsync();
        await CheckAsync("PUT, inline", (store, key) => PutAsync(store, "i" + key, InlineBytes), 22, 6500);
        await CheckAsync("PUT, files", (store, key) => PutAsync(store, "f" + key, FileBytes), 46, 13_000);
        await CheckAsync("GET, inline", (store, key) => GetAsync(store, "i" + key, InlineBytes), 8, 3500);
        await CheckAsync("GET, files", (store, key) => GetAsync(store, "f" + key, FileBytes), 34, 7500);
        await CheckListingAsync();
        await CheckAsync("DELETE", (store, key) => DeleteAsync(store, "i" + key), 24, 4500);
        await heartbeats;
    }

    /// <summary>Counts the marks of one period, in which every node writes twice a second.</summary>
    public async Task CheckMarksAsync()
    {
        int seconds = cluster.Count / 4;
        await WriteAsync(seconds / 2);
        using TrafficMeter meter = new(cluster.Network);
        await WriteAsync(seconds);
        Check("marks, 1 s", meter.Read(TrafficKind.Marks, seconds * cluster.Count), 4, 2000);
    }

    /// <summary>Writes to single drives at random times. One period later, all others must hold a newer mark.</summary>
    public async Task CheckWitnessesAsync()
    {
        TimeSpan period = TimeSpan.FromSeconds(cluster.Count / 4);
        DriveMarks[] drives = [.. cluster.Nodes.Select(node => node.Bays[0].Drive!.Marks)];
        await Task.WhenAll(Enumerable.Range(0, 12).Select(async number =>
        {
            await World.DelayAsync(World.Random.Between(TimeSpan.Zero, 4 * period));
            SimNode node = cluster.Nodes[number % cluster.Count];
            DriveMark old = node.Bays[0].Drive!.Marks.Testify().Runs[^1];
            RegisterKey key = RegisterKey.Of(RegisterSpace.Objects, default, [(byte)('a' + number)]);
            ChangeNote[] notes = [new(key, default, Ballot.At(node.Process.Time.GetUtcNow()), ChangeKind.Put)];
            DriveFault fault = await node.CallAsync(_ => node.Bays[0].AddNotesAsync(notes, default).AsTask());
            Assert.Equal(DriveFault.None, fault);
            await World.DelayAsync(period + RoundTime);
            Assert.Equal(drives.Length - 1, drives.Count(
                drive => drive.Testify().Remembered.Any(mark => mark.Drive == old.Drive && mark.Count > old.Count)));
        }));
    }

    // Nodes that compete in consensus rounds would send each other the layout many more times.
    private void CheckStart()
    {
        double pairs = cluster.Count * cluster.Count;
        (double, double) cost = (cluster.Network.Delivered / pairs, cluster.Network.DeliveredBytes / pairs);
        if (cluster.Count > 8)
        {
            Check("start, for a pair of nodes", cost, 60, 50_000 + (600 * cluster.Count));
        }
    }

    // Nodes send these whether they are idle or not.
    private async Task CheckHeartbeatsAsync()
    {
        using TrafficMeter meter = new(cluster.Network);
        await World.DelayAsync(TimeSpan.FromSeconds(2));
        int peers = cluster.Count - 1;
        Check("heartbeats, 1 s", meter.Read(TrafficKind.Heartbeat, 2 * cluster.Count), 6.5 * peers, 200 * peers);
    }

    private async Task WriteAsync(int seconds)
    {
        for (int step = 0; step < 2 * seconds; step++)
        {
            await Task.WhenAll(
                SendAsync(1, (store, key) => PutAsync(store, $"{step}/{key}", InlineBytes)),
                World.DelayAsync(TimeSpan.FromMilliseconds(500)));
        }
    }

    private async Task CheckListingAsync()
    {
        const int Keys = 100;
        using TrafficMeter meter = new(cluster.Network);
        ObjectQuery query = new() { Bucket = Bucket, Limit = Keys };
        ObjectPage page = (await cluster.Nodes[0].CallAsync(store => store.ListAsync(query, default).AsTask())).Value!;
        IEnumerable<string> stored =
            from prefix in "fi"
            from request in Enumerable.Range(0, RequestsPerNode)
            from node in Enumerable.Range(0, cluster.Count)
            select $"{prefix}{request:D2}-{node:D3}";
        Assert.Equal(stored.Take(Keys), page.Objects.Select(listed => listed.Key));
        Check("LIST 100", meter.Read(TrafficKind.Work, 1), 40 + (3 * cluster.Count), 40_000 + (2000 * cluster.Count));
    }

    private async Task CheckAsync(string name, Func<ObjectStore, string, Task> sendAsync, double frames, double bytes)
    {
        using TrafficMeter meter = new(cluster.Network);
        await SendAsync(RequestsPerNode, sendAsync);

        // The commits and the change log follow the responses.
        await World.DelayAsync(TimeSpan.FromMilliseconds(500));
        Check(name, meter.Read(TrafficKind.Work, RequestsPerNode * cluster.Count), frames, bytes);
    }

    private void Check(string name, (double Frames, double Bytes) cost, double maxFrames, double maxBytes)
    {
        output.WriteLine($"{cluster.Count} nodes, {name}: {cost.Frames:F1} messages, {cost.Bytes:F0} bytes");
        if (cost.Frames == 0 || cost.Frames > maxFrames || cost.Bytes > maxBytes)
        {
            _violations.Add($"{name}: {cost} is not within {maxFrames} messages and {maxBytes} bytes");
        }
    }

    private Task SendAsync(int requests, Func<ObjectStore, string, Task> sendAsync) =>
        Task.WhenAll(Running.Select((node, number) => node.Process.RunAsync(async () =>
        {
            // The first request fills the node's caches, which concurrent requests would each do for themselves.
            await sendAsync(node.Store!, $"00-{number:D3}");
            await Task.WhenAll(Enumerable.Range(1, requests - 1).Select(
                request => sendAsync(node.Store!, $"{request:D2}-{number:D3}")));
        })));

    private async Task PutAsync(ObjectStore store, string key, int size)
    {
        using SimBody body = new(World, World.Random, _contents.Create(size), breaks: false);
        Assert.True((await store.PutAsync(new PutRequest { Bucket = Bucket, Key = key }, body, default)).IsOk);
    }

    private static async Task GetAsync(ObjectStore store, string key, int size)
    {
        await using ObjectReader reader = (await store.OpenAsync(Bucket, key, null, default)).Value!;
        Assert.True(await reader.CopyToAsync(PipeWriter.Create(Stream.Null), 0, size, default));
    }

    private static async Task DeleteAsync(ObjectStore store, string key) =>
        Assert.True((await store.DeleteAsync(Bucket, key, null, null, default)).IsOk);
}
