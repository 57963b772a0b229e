using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Passes;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>Three nodes share a pass over all versions, and die while they are at it.</summary>
[Trait("suite", "gate")]
public sealed class VersionPassTests
{
    private const int Objects = 150;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    [Fact]
    public void Every_version_is_visited_though_two_nodes_die_one_after_the_other() => Run(async (cluster, seen) =>
    {
        SimNode[] nodes = [.. cluster.Nodes];
        string[] expected = await FillAsync(cluster);
        await Task.WhenAll(nodes.Select(node => JoinAsync(cluster, node, seen)));
        Assert.Null((await StartAsync(nodes[0], "one")).Ended);
        await cluster.World.DelayAsync(TimeSpan.FromSeconds(8));
        foreach (SimNode victim in nodes[1..])
        {
            cluster.HoldDown(victim);
            victim.Kill(losesPower: true);
            await cluster.World.DelayAsync(TimeSpan.FromSeconds(10));
            await cluster.StartAllAsync(Patience);
            Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Patience), cluster.Condition());
            await JoinAsync(cluster, victim, seen);
        }

        PassStatus ended = await AwaitEndAsync(cluster, nodes[0]);
        Assert.Equal(expected.Order(), seen.Select(visit => visit.Version).Distinct().Order());
        Assert.Equal(new PassCounts(expected.Length, expected.Length, 0), ended.Counts);
        Assert.Equal(3, seen.Select(visit => visit.Node).Distinct().Count());

        // The same run is not repeated, and the next one is.
        Assert.Equal(ended.Ended, (await StartAsync(nodes[2], "one")).Ended);
        Assert.Null((await StartAsync(nodes[2], "two")).Ended);
    });

    [Fact]
    public void Others_finish_the_share_of_a_node_that_never_comes_back() => Run(async (cluster, seen) =>
    {
        string[] expected = await FillAsync(cluster);
        await Task.WhenAll(cluster.Nodes.Select(node => JoinAsync(cluster, node, seen)));
        await StartAsync(cluster.Nodes[1], "one");
        await cluster.World.DelayAsync(TimeSpan.FromSeconds(3));
        cluster.HoldDown(cluster.Nodes[1]);
        cluster.Nodes[1].Kill(losesPower: false);
        PassStatus ended = await AwaitEndAsync(cluster, cluster.Nodes[0]);
        Assert.Equal(expected.Order(), seen.Select(visit => visit.Version).Distinct().Order());
        Assert.Equal(0, ended.Counts.Failed);
    });

    private static void Run(Func<SimCluster, List<(string Node, string Version)>, Task> steps)
    {
        for (ulong seed = 0; seed < 5; seed++)
        {
            World world = new(seed);
            world.Run(async () =>
            {
                SimCluster cluster = new(world, nodes: 3, drivesPerNode: 2, StoreMutation.None);
                await cluster.StartAllAsync(Patience);
                Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Patience), cluster.Condition());
                await steps(cluster, []);
            });
        }
    }

    private static async Task<string[]> FillAsync(SimCluster cluster)
    {
        SimNode client = cluster.Nodes[0];
        SimRandom random = SimRandom.Named(cluster.World.Seed, "bodies");
        Contents contents = new();
        List<string> versions = [];
        foreach (string bucket in (string[])["one", "two", "unwanted"])
        {
            Assert.True((await client.CallAsync(store => store.CreateBucketAsync(bucket, default).AsTask())).IsOk);
            Assert.True((await client.CallAsync(store => store.UpdateBucketAsync(
                bucket, found => found with { Versioning = BucketVersioning.Enabled }, default).AsTask())).IsOk);
            for (int number = 0; number < Objects; number++)
            {
                using SimBody body = new(cluster.World, random, contents.Create(10), breaks: false);
                PutRequest request = new() { Bucket = bucket, Key = $"key{number / 2}" };
                ObjectResult<PutReceipt> put = await client.CallAsync(store => store.PutAsync(request, body, default).AsTask());
                Assert.True(put.IsOk);
                versions.Add($"{bucket}/{request.Key} {put.Value.Version}");
            }
        }

        return [.. versions.Where(version => !version.StartsWith("unwanted", StringComparison.Ordinal))];
    }

    private static Task<bool> JoinAsync(SimCluster cluster, SimNode node, List<(string Node, string Version)> seen) =>
        node.CallAsync(store =>
        {
            store.Jobs.AddPass(new Visitor(cluster.World, node.Name, seen));
            return Task.FromResult(true);
        });

    private static async Task<PassStatus> StartAsync(SimNode node, string run)
    {
        ObjectResult<PassStatus> started = await node.CallAsync(store => store.GetPass("test").StartAsync(run, default).AsTask());
        Assert.Equal(ObjectError.None, started.Error);
        return started.Value!;
    }

    private static async Task<PassStatus> AwaitEndAsync(SimCluster cluster, SimNode node)
    {
        for (TimeSpan end = cluster.World.Now + Patience; ; await cluster.World.DelayAsync(TimeSpan.FromSeconds(1)))
        {
            ObjectResult<PassStatus> read = await node.CallAsync(store => store.GetPass("test").ReadStatusAsync(default).AsTask());
            if (read is { IsOk: true, Value.Ended: not null })
            {
                return read.Value;
            }

            Assert.True(cluster.World.Now < end, $"The pass does not end: {read}");
        }
    }

    private sealed class Visitor(World world, string node, List<(string Node, string Version)> seen) : IPassVisitor
    {
        public string Name => "test";

        public ValueTask<ObjectResult<bool>> WantsAsync(string run, BucketDescription bucket, CancellationToken cancellationToken) =>
            ValueTask.FromResult<ObjectResult<bool>>(bucket.Name != "unwanted");

        public async ValueTask<ObjectResult<int>> VisitAsync(string run, PassedObject passed, CancellationToken cancellationToken)
        {
            Assert.Equal((0, null, false), (passed.Newer, passed.Replaced, passed.IsCut));
            await world.DelayAsync(TimeSpan.FromSeconds(5));
            foreach (RegisterValue version in passed.Versions)
            {
                seen.Add((node, $"{passed.Bucket.Name}/{passed.Key} {version.Slot}"));
            }

            return passed.Versions.Count;
        }

        public ValueTask<ObjectResult<int>> VisitAsync(
            string run, BucketDescription bucket, HeldUpload upload, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
