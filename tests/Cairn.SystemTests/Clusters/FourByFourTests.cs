using Cairn.SystemTests.Faults;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clusters;

/// <summary>
/// Four nodes with four drives each: sixteen drives, four of which hold an object, one in each node. Method: every pair of
/// nodes is killed in turn and everything is read through the other two.
/// </summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class FourByFourTests
{
    [Fact]
    public async Task Any_two_nodes_may_be_killed_and_everything_reads()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartNewAsync(nodes: 4, drivesPerNode: 4);
        ProcessNode[] nodes = [.. cluster.Nodes];
        var objects = new StoredObjects(nodes[0]);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("all", 1);
        for (int first = 0; first < nodes.Length; first++)
        {
            for (int second = first + 1; second < nodes.Length; second++)
            {
                ProcessNode[] gone = [nodes[first], nodes[second]];
                await Task.WhenAll(gone.Select(node => node.KillAsync()));
                foreach (ProcessNode survivor in nodes.Except(gone))
                {
                    objects.Via = survivor;
                    await objects.VerifyAsync();
                }

                await Task.WhenAll(gone.Select(node => node.StartAsync()));
                foreach (ProcessNode node in nodes)
                {
                    await Healing.WaitAsync(node);
                }
            }
        }
    }
}
