using Cairn.Client.Admin;
using Cairn.SystemTests.Faults;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Smoke;

/// <summary>Four real nodes form one store.</summary>
[Trait("suite", "gate")]
public sealed class ClusterSmokeTests
{
    [Fact]
    public async Task Four_nodes_serve_while_one_is_killed_and_heal_it_when_it_returns()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartNewAsync(nodes: 4, drivesPerNode: 1);
        (ProcessNode writer, ProcessNode victim) = (cluster.Nodes[0], cluster.Nodes[3]);
        StoredObjects objects = new(writer);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("before", 1);

        // A new store tracks usage without being asked to.
        using AdminClient admin = new(TestEndpoint.Of(writer).ToOptions());
        await Eventually.HoldsAsync(async () => (await admin.ListFollowersAsync(default)).Any(follower => follower.Name == "cairn:usage"));

        await victim.KillAsync();
        await objects.WriteAsync("meanwhile", 1);

        await victim.StartAsync();
        await Task.WhenAll(cluster.Nodes.Select(Healing.WaitAsync));
        await writer.KillAsync();
        objects.Via = victim;
        await objects.VerifyAsync();
    }
}
