using Cairn.Cluster.Transport;
using Cairn.Objects;
using Cairn.Objects.Listing;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>A whole node of a cluster goes back in time.</summary>
[Trait("suite", "gate")]
public sealed class RestoredNodeTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private readonly World _world = new(1);

    [Theory]
    [InlineData(3, 2, false)]
    [InlineData(4, 1, true)]
    public void Restored_node_is_rebuilt_although_all_others_have_restarted(int nodes, int drives, bool hasOlderNode) =>
        _world.Run(async () =>
        {
            SimCluster cluster = new(_world, nodes, drives, StoreMutation.None);
            cluster.Nodes[1].Versions = hasOlderNode ? new ProtocolRange(1, ProtocolRange.OldestSupported) : ProtocolRange.Current;
            await cluster.StartAllAsync(Timeout);
            Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Timeout), cluster.Condition());
            (SimNode client, SimNode restored) = (cluster.Nodes[0], cluster.Nodes[^1]);
            Assert.True((await client.CallAsync(store => store.CreateBucketAsync("bucket", default).AsTask())).IsOk);
            await PutAsync(client, "old");
            SimSnapshot[] snapshots = [.. restored.Disks.Select(disk => disk.TakeSnapshot())];
            Assert.True((await client.CallAsync(store => store.DeleteAsync("bucket", "old", null, null, default).AsTask())).IsOk);
            await PutAsync(client, "new");

            foreach (SimNode node in cluster.Nodes)
            {
                node.Kill(losesPower: true);
            }

            Array.ForEach(snapshots, snapshot => snapshot.Restore());
            await cluster.StartAllAsync(Timeout);
            await _world.DelayAsync(TimeSpan.FromSeconds(3));
            Assert.DoesNotContain(cluster.Nodes, node => node.IsWhole);
            Assert.Equal(["new"], await ListAsync(restored));
            Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Timeout), cluster.Condition());
            client.Kill(losesPower: false);
            Assert.Equal(["new"], await ListAsync(restored));
        });

    private static async Task<string[]> ListAsync(SimNode node)
    {
        ObjectResult<ObjectPage> page = await node.CallAsync(
            store => store.ListAsync(new ObjectQuery { Bucket = "bucket" }, default).AsTask());
        Assert.Equal(ObjectError.None, page.Error);
        return [.. page.Value!.Objects.Select(listed => listed.Key)];
    }

    // Returns once the write is outside the window in which a restore goes undetected.
    private async Task PutAsync(SimNode client, string key)
    {
        using SimBody body = new(_world, _world.Random, new Contents().Create(20_000), breaks: false);
        PutRequest request = new() { Bucket = "bucket", Key = key };
        Assert.True((await client.CallAsync(store => store.PutAsync(request, body, default).AsTask())).IsOk);
        await _world.DelayAsync(TimeSpan.FromSeconds(4));
    }
}
