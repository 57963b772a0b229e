using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Recoding;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Stores;

/// <summary>Random histories of a store whose erasure code changes.</summary>
[Trait("suite", "sim")]
public sealed class RecodeHistoryTests
{
    private const ulong Seeds = 300;
    private const ulong ClusterSeeds = 20;

    [Fact]
    public void Store_whose_code_changes_is_linearizable_and_durable_under_faults() =>
        Sweep.Pass(Seeds, seed => RecodeRun.Run(new World(seed), StoreMutation.None));

    // In this history, a swap and a conditional put outbid each other on slow drives.
    [Fact]
    public void Re_encoding_does_not_starve_a_conditional_put() => RecodeRun.Run(new World(1260642394), StoreMutation.None);

    [Fact]
    public void Cluster_whose_code_changes_is_linearizable_and_durable_under_faults() =>
        Sweep.Pass(ClusterSeeds, seed => ClusterRun.Run(new World(seed), StoreMutation.None, changesCode: true));

    // Quorums that do not overlap let a read miss an acknowledged object, bucket or part.
    [Theory]
    [InlineData("skip-copy", "A value is not on every position")]
    [InlineData("early-quorums", Findings.NotLinearizable + "|answers (NoSuchBucket|InvalidPart)")]
    [InlineData("late-quorums", Findings.NotLinearizable + "|answers (NoSuchBucket|InvalidPart)")]
    [InlineData("no-fence", "A piece was not re-encoded|A value is not on every position")]
    public void Broken_change_of_the_code_is_caught(string mutation, string finding)
    {
        StoreMutation broken = StoreMutation.Find(mutation)!;
        Sweep.Catch(seed => RecodeRun.Run(new World(seed), broken), finding);
    }

    // Runs share their plans, so the first run computes a plan that the second one finds.
    [Fact]
    public void A_seed_replays_exactly() =>
        Sweep.PassInOrder(10, seed =>
        {
            World[] worlds = [new(seed), new(seed)];
            Array.ForEach(worlds, world => RecodeRun.Run(world, StoreMutation.None));
            Assert.Equal(worlds[0].Trace.Hash, worlds[1].Trace.Hash);
        });
}
