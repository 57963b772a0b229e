using Cairn.Cluster.Transport;
using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>Documents of the system under faults, and beside nodes of a release that knows none.</summary>
[Trait("suite", "sim")]
public sealed class DocumentHistoryTests
{
    private const ulong Seeds = 60;
    private const ulong ElasticSeeds = 15;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    [Fact]
    public void Documents_are_linearizable_and_durable_under_faults() =>
        Sweep.Pass(Seeds, seed => ClusterRun.Run(new World(seed), StoreMutation.None, hasDocuments: true));

    [Fact]
    public void Documents_are_linearizable_while_the_layout_changes() => Sweep.Pass(
        ElasticSeeds, seed => ClusterRun.Run(new World(seed), StoreMutation.None, isElastic: true, hasDocuments: true));

    [Fact]
    public void No_document_is_written_before_every_node_has_reported_its_version()
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimCluster cluster = new(world, nodes: 3, drivesPerNode: 1, StoreMutation.None);
            SimNode absent = cluster.Nodes[1];
            await cluster.StartAllAsync(Patience);
            absent.Kill(losesPower: false);
            DocumentResult refused = await CreateAsync(cluster.Nodes[0]);
            Assert.Equal(ObjectError.NodesOutdated, refused.Error);
            Assert.Equal($"{absent.Name} is not responding and may be running an older version: start it first.", refused.Problem);

            await cluster.StartAllAsync(Patience);
            Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Patience), cluster.Condition());
            Assert.Equal(ObjectError.None, (await CreateAsync(cluster.Nodes[2])).Error);
            Assert.True(await cluster.TryAwaitAsync(
                () => cluster.Nodes.All(node => node.Layout!.LeastVersion == ProtocolRange.WithDocuments), Patience));
        });
    }

    private static Task<DocumentResult> CreateAsync(SimNode node) =>
        node.CallAsync(store => store.Documents.CreateAsync("users/alice", "text"u8.ToArray(), default).AsTask());
}
