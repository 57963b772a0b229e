using Cairn.Cluster.Agreement;
using Cairn.Drives.Format;
using Cairn.Drives.Local;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>The vote of a node with one drive was damaged before it got a checksum, and still parses.</summary>
[Trait("suite", "gate")]
public sealed class UncheckedVoteTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData(4, "version")]
    [InlineData(3, "deployment")]
    [InlineData(3, "layout")]
    public void Damaged_vote_is_replaced_by_that_of_the_other_nodes(int nodes, string field)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimCluster cluster = new(world, nodes, 1, StoreMutation.None);
            await cluster.StartAllAsync(Timeout);
            Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Timeout), cluster.Condition());
            AcceptorState vote = await ReadAsync(cluster.Nodes[0]);
            AgreedDocument right = vote.Document;
            AgreedDocument wrong = field switch
            {
                "version" => right with { Version = right.Version + 8 },
                "deployment" => right with { Deployment = new DeploymentId(Guid.AllBitsSet) },
                _ => right with { Content = LayoutCodec.Encode(LayoutCodec.Decode(right.Content).Demand(4)) },
            };
            Assert.NotEqual(right, wrong);
            byte[] bytes = AgreementCodec.Encode(vote with { Document = wrong });
            await cluster.Nodes[0].CallAsync(
                _ => DriveOf(cluster.Nodes[0]).WriteDocumentAsync(DriveDocuments.VoteName, bytes, default).AsTask());
            foreach (SimNode node in cluster.Nodes)
            {
                node.Kill(losesPower: false);
            }

            await cluster.StartAllAsync(Timeout);
            foreach (SimNode node in cluster.Nodes)
            {
                Assert.Equal(right, (await ReadAsync(node)).Document);
                Assert.True(right.Content.Span.SequenceEqual(LayoutCodec.Encode(node.Layout!)));
            }
        });
    }

    private static LocalDrive DriveOf(SimNode node) => node.Bays[0].Drive!;

    private static async Task<AcceptorState> ReadAsync(SimNode node) => AgreementCodec.DecodeState(
        (await node.CallAsync(_ => DriveOf(node).ReadDocumentAsync(DriveDocuments.VoteName, default).AsTask())).Value);
}
