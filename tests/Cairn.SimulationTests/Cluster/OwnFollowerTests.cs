using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Inventory;
using Cairn.Objects.Listing;
using Cairn.Objects.Usage;
using Cairn.Objects.Versions;
using Cairn.Primitives.Inventory;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>What rests on the change log stays right though the node that does the work dies in the middle of it.</summary>
[Trait("suite", "gate")]
public sealed class OwnFollowerTests
{
    private const string Bucket = "bucket";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public void Sizes_are_exact_without_the_first_node_and_after_its_return() => Run(async (cluster, client) =>
    {
        foreach (SimNode node in cluster.Nodes)
        {
            node.Store!.Usage.SmallestRange = 2;
        }

        await WriteAsync(cluster, "before", 20);
        Assert.Null(await client.CallAsync(store => store.Usage.KeepAsync(default).AsTask()));
        await Task.WhenAll(WriteAsync(cluster, "during", 20), KillFirstAsync(cluster));
        await AwaitExactAsync();
        await Task.WhenAll(WriteAsync(cluster, "before", 30), cluster.StartAllAsync(Patience));
        await AwaitExactAsync();

        async Task AwaitExactAsync()
        {
            IReadOnlyList<ObjectDescription> listed = (await client.CallAsync(
                store => store.ListVersionsAsync(new VersionQuery { Bucket = Bucket }, default).AsTask())).Value!.Versions;
            long bytes = listed.Sum(version => version.Size);
            UsageTotals expected = new(bytes, bytes, listed.Count, listed.Count, 0);
            UsageTotals? found = null;
            for (TimeSpan end = cluster.World.Now + Patience; found != expected && cluster.World.Now < end;)
            {
                await cluster.World.DelayAsync(TimeSpan.FromSeconds(1));
                found = (await client.CallAsync(store => store.Usage.FindAllAsync(default).AsTask()))?[0].Totals;
            }

            Assert.Equal(expected, found);
        }
    });

    [Fact]
    public void Events_that_waited_on_a_killed_node_are_sent_by_the_next() => Run(async (cluster, client) =>
    {
        SimEventTarget target = new();
        foreach (SimNode node in cluster.Nodes)
        {
            target.Attach(node.Store!);
        }

        Assert.Null(await client.CallAsync(store => store.Events.EnsureQueueAsync(target.Name, default).AsTask()));
        await WriteAsync(cluster, "calm", 10);
        await AwaitKeysAsync(10);
        Assert.True((await client.CallAsync(store => store.SetTagsAsync(Bucket, "calm/0", null, [new("a", "b")], default).AsTask())).IsOk);
        await cluster.World.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.Equal(10, target.Received.Count);

        target.IsAway = true;
        await WriteAsync(cluster, "waiting", 20);
        await Task.WhenAll(WriteAsync(cluster, "during", 20), KillFirstAsync(cluster));
        target.IsAway = false;
        await AwaitKeysAsync(50);

        async Task AwaitKeysAsync(int count) =>
            Assert.True(await cluster.TryAwaitAsync(() => target.Received.DistinctBy(told => told.Change.Key).Count() == count, Patience));
    });

    [Fact]
    public void An_inventory_is_fed_while_the_returning_first_node_is_still_starting() => Run(async (cluster, client) =>
    {
        CountingTables second = new();
        cluster.Nodes[1].Store!.Inventories.Tables = second;
        BucketDescription bucket = (await client.CallAsync(store => store.GetBucketAsync(Bucket, default).AsTask())).Value!;
        Assert.True((await client.CallAsync(store => store.Inventories.CreateAsync(bucket, true, null, default))).IsOk);
        await KillFirstAsync(cluster);
        Assert.True(await cluster.TryAwaitAsync(() => second.Steps > 0, Patience));

        await cluster.StartAllAsync(Patience);
        Assert.True(await cluster.TryAwaitAsync(() => !cluster.Nodes[1].Store!.Changes.IsWorker, Patience));
        Assert.InRange(await CountStepsAsync(), 15, 21);
        await CountStepsAsync();
        Assert.Equal(0, await CountStepsAsync());

        async Task<int> CountStepsAsync()
        {
            int before = second.Steps;
            await cluster.World.DelayAsync(TimeSpan.FromSeconds(20));
            return second.Steps - before;
        }
    });

    private static void Run(Func<SimCluster, SimNode, Task> steps)
    {
        for (ulong seed = 0; seed < 2; seed++)
        {
            World world = new(seed) { ExpectsFailure = failure => failure is IOException };
            world.Run(async () =>
            {
                SimCluster cluster = new(world, nodes: 3, drivesPerNode: 2, StoreMutation.None);
                await cluster.StartAllAsync(Patience);
                Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Patience), cluster.Condition());
                Assert.True((await cluster.Nodes[^1].CallAsync(store => store.CreateBucketAsync(Bucket, default).AsTask())).IsOk);
                await steps(cluster, cluster.Nodes[^1]);
            });
        }
    }

    private static async Task KillFirstAsync(SimCluster cluster)
    {
        await cluster.World.DelayAsync(SimRandom.Named(cluster.World.Seed, "kill").Between(TimeSpan.Zero, TimeSpan.FromSeconds(2)));
        cluster.HoldDown(cluster.Nodes[0]);
        cluster.Nodes[0].Kill(losesPower: true);
    }

    private static async Task WriteAsync(SimCluster cluster, string folder, int count)
    {
        SimRandom random = SimRandom.Named(cluster.World.Seed, folder);
        Contents contents = new();
        for (int number = 0; number < count;)
        {
            using SimBody body = new(cluster.World, random, contents.Create(count + number), breaks: false);
            PutRequest request = new() { Bucket = Bucket, Key = $"{folder}/{number}" };
            ObjectResult<PutReceipt> put = await cluster.Nodes[^1].CallAsync(store => store.PutAsync(request, body, default).AsTask());
            number += put.IsOk ? 1 : 0;
            await cluster.World.DelayAsync(TimeSpan.FromMilliseconds(100));
        }
    }

    private sealed class CountingTables : IInventoryTables
    {
        public int Steps { get; private set; }

        public InventoryStep CreateFeed(InventorySource source) => (_, _) =>
        {
            Steps++;
            return Task.FromResult<(TimeSpan, string?)>((TimeSpan.FromSeconds(1), null));
        };

        public Task<InventoryProgress?> ReadProgressAsync(InventoryModel model, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task PurgeAsync(string id, CancellationToken cancellationToken) => throw new NotSupportedException();
    }
}
