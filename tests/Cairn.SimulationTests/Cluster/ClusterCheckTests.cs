using Cairn.Objects.Checks;
using Cairn.Objects.Jobs;
using Cairn.Objects.Versions;
using Cairn.Primitives.Jobs;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>An operator has three nodes check what they store, through one of them.</summary>
[Trait("suite", "gate")]
public sealed class ClusterCheckTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    [Fact]
    public void Each_node_checks_its_own_drives_and_any_node_tells_of_it() => Run(async (cluster, nodes) =>
    {
        int lost = await LoseShardsAsync(cluster, nodes[1]);
        (IReadOnlyList<NodeJobs> begun, bool isNew) = await nodes[0].AskJobsAsync(jobs => jobs.StartCheckAsync(RequestOf("one"), default));
        Assert.True(isNew);
        Assert.Equal(3, begun.Count(node => node.Check is { Request.Id: "one" }));

        // Through another node, while it goes on.
        (IReadOnlyList<NodeJobs> present, isNew) = await nodes[2].AskJobsAsync(jobs => jobs.StartCheckAsync(RequestOf("two"), default));
        Assert.False(isNew);
        Assert.All(present, node => Assert.Equal("one", node.Check!.Request.Id));

        IReadOnlyList<NodeJobs> ended = await AwaitEndAsync(cluster, nodes[2]);
        Assert.All(ended, node => Assert.True(node.Check!.IsWhole));
        Assert.Equal(lost, ended.Sum(node => node.Check!.Repaired));
        Assert.All(ended, node => Assert.Contains(node.Jobs!, job => job is { Name: "check", State: JobState.Idle, Ended: not null }));
    });

    [Fact]
    public void The_nodes_divide_the_comparison_of_contents_among_themselves() => Run(async (cluster, nodes) =>
    {
        await nodes[0].AskJobsAsync(jobs => jobs.StartCheckAsync(RequestOf("one") with { Verifies = true }, default));
        IReadOnlyList<NodeJobs> ended = await AwaitEndAsync(cluster, nodes[0]);
        ContentReport[] parts = [.. ended.Select(node => node.Check?.Contents).OfType<ContentReport>()];
        Assert.Equal((3, 10), (parts.Length, parts.Sum(part => part.Intact)));
    });

    [Fact]
    public void A_node_that_is_away_is_told_of() => Run(async (cluster, nodes) =>
    {
        cluster.HoldDown(nodes[1]);
        nodes[1].Kill(losesPower: false);
        await nodes[0].AskJobsAsync(jobs => jobs.StartCheckAsync(RequestOf("one"), default));
        IReadOnlyList<NodeJobs> ended = await AwaitEndAsync(cluster, nodes[0]);
        NodeJobs away = ended.Single(node => node.Node == nodes[1].Name);
        Assert.Equal((null, null), (away.Jobs, away.Check));
    });

    private static CheckRequest RequestOf(string id) => new() { Id = id };

    private static void Run(Func<SimCluster, IReadOnlyList<SimNode>, Task> steps)
    {
        for (ulong seed = 0; seed < 5; seed++)
        {
            World world = new(seed);
            world.Run(async () =>
            {
                SimCluster cluster = new(world, nodes: 3, drivesPerNode: 2, StoreMutation.None);
                await cluster.StartAllAsync(Patience);
                Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Patience), cluster.Condition());
                SimRandom random = SimRandom.Named(seed, "bodies");
                Contents contents = new();
                SimNode client = cluster.Nodes[0];
                Assert.True((await client.CallAsync(store => store.CreateBucketAsync("bucket", default).AsTask())).IsOk);
                for (int number = 0; number < 10; number++)
                {
                    PutRequest request = new() { Bucket = "bucket", Key = $"key{number}" };
                    using SimBody body = new(world, random, contents.Create(30_000), breaks: false);
                    Assert.True((await client.CallAsync(store => store.PutAsync(request, body, default).AsTask())).IsOk);
                }

                await world.DelayAsync(TimeSpan.FromSeconds(5));
                await steps(cluster, cluster.Nodes);
            });
        }
    }

    private static async Task<IReadOnlyList<NodeJobs>> AwaitEndAsync(SimCluster cluster, SimNode node)
    {
        IReadOnlyList<NodeJobs> told;
        do
        {
            await cluster.World.DelayAsync(TimeSpan.FromSeconds(1));
            told = await node.AskJobsAsync(jobs => jobs.AskAsync(default));
        }
        while (told.Any(other => other.Check is { IsRunning: true }));
        return told;
    }

    // Files go behind the back of the first drive.
    private static async Task<int> LoseShardsAsync(SimCluster cluster, SimNode node)
    {
        string[] files = [.. node.Disks[0].Names.Files().Select(file => file.Path).Where(
            path => path.StartsWith("shards/", StringComparison.Ordinal))];
        foreach (string file in files)
        {
            node.Disks[0].Names.Change(new(file, null, null));
        }

        await cluster.World.DelayAsync(TimeSpan.FromSeconds(1));
        Assert.NotEmpty(files);
        return files.Length;
    }
}
