using Cairn.Objects.Safety;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>The margins that remain while a drive hangs do not depend on the moment at which it stopped.</summary>
[Trait("suite", "gate")]
public sealed class HangingDriveSafetyTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    [Fact]
    public void A_drive_that_hangs_during_a_write_costs_reads_only_one_drive_of_their_margin() => Sweep.Pass(12, seed =>
    {
        World world = new(seed);
        world.Run(() => HangDuringWriteAsync(world));
    });

    private static async Task HangDuringWriteAsync(World world)
    {
        var random = SimRandom.Named(world.Seed, "test");
        SimCluster cluster = new(world, nodes: 4, drivesPerNode: 1, StoreMutation.None);
        await cluster.StartAllAsync(Timeout);
        Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Timeout), cluster.Condition());
        SimNode client = cluster.Nodes[^1];
        Assert.True((await client.CallAsync(store => store.CreateBucketAsync("bucket", default).AsTask())).IsOk);
        await world.DelayAsync(Timeout);

        // A PUT returns when a quorum has accepted it, so the drive stops either before its accept or before its commit.
        PutRequest request = new() { Bucket = "bucket", Key = "key" };
        using SimBody body = new(world, random, new Contents().Create(100), breaks: false);
        Assert.True((await client.CallAsync(store => store.PutAsync(request, body, default).AsTask())).IsOk);
        random.Pick(cluster.Disks.ToArray()).Faults.Hang();
        await world.DelayAsync(TimeSpan.FromSeconds(15));

        foreach (SimNode node in cluster.Nodes)
        {
            StoreSafety safety = await node.ReadSafetyAsync();
            Assert.Equal((1, 0), (safety.Reads?.Drives, safety.Writes?.Drives));
        }
    }
}
