using Cairn.Cluster.Transport;
using Cairn.Objects;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>All clocks of a cluster are wrong for a while. Afterward, every node writes every key, with true dates.</summary>
[Trait("suite", "gate")]
public sealed class CorrectedClockTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly string[] Buckets = ["plain", "versioned"];

    [Theory]
    [InlineData(365 * 24, true)]
    [InlineData(365 * 24, false)]
    [InlineData(2, true)]
    [InlineData(-365 * 24, true)]
    public void Writes_work_and_get_true_dates_once_the_clocks_are_right(int hours, bool restarts) => Sweep.Pass(2, seed =>
    {
        World world = new(seed);
        world.Run(async () =>
        {
            SimCluster cluster = new(world, nodes: 3, drivesPerNode: 1, StoreMutation.None);
            Contents contents = new();
            await SetClocksAsync(cluster, TimeSpan.Zero, restarts: true);
            foreach (string bucket in Buckets)
            {
                (await cluster.Nodes[0].CallAsync(store => store.CreateBucketAsync(bucket, default).AsTask())).Demand();
            }

            (await cluster.Nodes[0].CallAsync(store => store.UpdateBucketAsync(
                Buckets[1], found => found with { Versioning = BucketVersioning.Enabled }, default).AsTask())).Demand();
            await WriteAllAsync(cluster, contents, "before", "scrap");

            await SetClocksAsync(cluster, TimeSpan.FromHours(hours), restarts);
            await WriteAllAsync(cluster, contents, "meanwhile");

            // The collection of this tombstone raises the floors of the drives.
            (await cluster.Nodes[1].CallAsync(store => store.DeleteAsync(Buckets[0], "scrap", null, null, default).AsTask())).Demand();
            await world.DelayAsync(TimeSpan.FromSeconds(10));

            await SetClocksAsync(cluster, TimeSpan.Zero, restarts);
            Assert.All(
                await WriteAllAsync(cluster, contents, "new", "before", "meanwhile", "scrap"),
                age => Assert.InRange(age, -Patience, Patience));

            // Older releases would refuse the ballots of a large error, so they must not return.
            await world.DelayAsync(TimeSpan.FromSeconds(10));
            Assert.Equal(Math.Abs(hours) > 24, cluster.Nodes[0].Layout!.LeastVersion >= ProtocolRange.WithIntegrity);
        });
    });

    [Fact]
    public void Future_ballots_spread_only_after_the_layout_excludes_older_releases() => Sweep.Pass(1, seed =>
    {
        World world = new(seed) { ExpectsFailure = failure => failure is IOException };
        world.Run(async () =>
        {
            SimCluster cluster = new(world, nodes: 3, drivesPerNode: 1, StoreMutation.None);
            cluster.Nodes[2].Versions = ProtocolRange.Current with { Newest = ProtocolRange.WithRecovery };
            await SetClocksAsync(cluster, TimeSpan.Zero, restarts: true);
            (await cluster.Nodes[0].CallAsync(store => store.CreateBucketAsync(Buckets[0], default).AsTask())).Demand();
            await SetClocksAsync(cluster, TimeSpan.FromDays(365), restarts: true);
            (await PutAsync("meanwhile")).Demand();

            // The commit follows the response. Without it, the cluster could not become whole until the older node is gone.
            await world.DelayAsync(TimeSpan.FromSeconds(1));
            await SetClocksAsync(cluster, TimeSpan.Zero, restarts: true);
            Assert.False((await PutAsync("meanwhile")).IsOk);
            (await PutAsync("new")).Demand();
            ObjectDescription written = (await cluster.Nodes[2].CallAsync(
                store => store.DescribeAsync(Buckets[0], "new", null, default).AsTask())).Demand();
            Assert.Equal(written.LastModified, written.Birth.Time);
            Assert.False(IsExcluded());

            cluster.Nodes[2].Versions = ProtocolRange.Current;
            await SetClocksAsync(cluster, TimeSpan.Zero, restarts: true);
            (await PutAsync("meanwhile")).Demand();
            Assert.True(await cluster.TryAwaitAsync(IsExcluded, Patience));

            bool IsExcluded() => cluster.Nodes[1].Layout!.LeastVersion >= ProtocolRange.WithIntegrity;

            async Task<ObjectResult<PutReceipt>> PutAsync(string key)
            {
                using SimBody body = new(world, SimRandom.Named(seed, key), new Contents().Create(100), breaks: false);
                PutRequest request = new() { Bucket = Buckets[0], Key = key };
                return await cluster.Nodes[0].CallAsync(store => store.PutAsync(request, body, default).AsTask());
            }
        });
    });

    private static async Task SetClocksAsync(SimCluster cluster, TimeSpan skew, bool restarts)
    {
        foreach (SimNode node in cluster.Nodes)
        {
            if (restarts && node.IsUp)
            {
                node.Kill(losesPower: false);
            }

            node.Skew = skew;
        }

        await cluster.StartAllAsync(Patience);
        Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Patience), cluster.Condition());
    }

    /// <summary>Writes each key through each node, reads it through the next one, and returns the ages that were read.</summary>
    private static async Task<List<TimeSpan>> WriteAllAsync(SimCluster cluster, Contents contents, params string[] keys)
    {
        SimRandom random = SimRandom.Named(cluster.World.Seed, "bodies");
        List<TimeSpan> ages = [];
        foreach ((string bucket, string key, int node) in
            from bucket in Buckets from key in keys from node in Enumerable.Range(0, cluster.Count) select (bucket, key, node))
        {
            using SimBody body = new(cluster.World, random, contents.Create(random.Pick([100, 200_000])), breaks: false);
            PutRequest request = new() { Bucket = bucket, Key = key };
            PutReceipt put = (await cluster.Nodes[node].CallAsync(store => store.PutAsync(request, body, default).AsTask())).Demand();
            ObjectDescription read = (await cluster.Nodes[(node + 1) % cluster.Count].CallAsync(
                store => store.DescribeAsync(bucket, key, null, default).AsTask())).Demand();
            Assert.Equal((put.ETag, put.LastModified), (read.ETag, read.LastModified));
            ages.Add(cluster.World.Root.Time.GetUtcNow() - read.LastModified);
        }

        return ages;
    }
}
