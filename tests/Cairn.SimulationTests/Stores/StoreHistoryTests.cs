using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Stores;

/// <summary>Random histories of the whole store: no seed may break a rule, unless a rule of the protocol is broken first.</summary>
[Trait("suite", "sim")]
public sealed class StoreHistoryTests
{
    private const ulong Seeds = 250;
    private const ulong LinkedSeeds = 100;
    private const ulong ElasticSeeds = 40;
    private const ulong OriginSeeds = 60;

    [Fact]
    public void Store_is_linearizable_and_durable_under_faults() =>
        Sweep.Pass(Seeds, seed => StoreRun.Run(new World(seed), StoreMutation.None));

    [Fact]
    public void Store_that_takes_versions_of_another_one_is_linearizable_and_durable_under_faults() =>
        Sweep.Pass(OriginSeeds, seed => StoreRun.Run(new World(seed), StoreMutation.None, hasOrigins: true));

    [Fact]
    public void Store_over_links_is_linearizable_and_durable_under_faults() =>
        Sweep.Pass(LinkedSeeds, seed => StoreRun.Run(new World(seed), StoreMutation.None, isLinked: true));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Store_whose_allocations_fail_is_linearizable_and_durable_under_faults(bool isLinked) =>
        Sweep.Pass(LinkedSeeds, seed => StoreRun.Run(new World(seed), StoreMutation.None, isLinked, hasMemoryFaults: true));

    [Fact]
    public void Store_whose_layout_changes_is_linearizable_and_durable_under_faults() =>
        Sweep.Pass(ElasticSeeds, seed => StoreRun.Run(new World(seed), StoreMutation.None, isElastic: true));

    // In this history, a node outside the layout serves writes just after the store's first follower has registered.
    [Fact]
    public void A_drained_node_notes_changes_for_the_first_follower() =>
        StoreRun.Run(new World(8934344), StoreMutation.None, isElastic: true);

    [Theory]
    [InlineData("ack-early", Findings.LostWrite)]
    [InlineData("drop-old", Findings.LostWrite)]
    [InlineData("trust-pending", Findings.NotLinearizable)]
    [InlineData("no-promise", Findings.NotLinearizable)]
    [InlineData("small-quorum", Findings.NotLinearizable)]
    [InlineData("hasty-recovery", Findings.LostWrite)]
    [InlineData("note-at-accept", "The change log does not lead to what the store holds")]
    [InlineData("trust-snapshot", Findings.LostWrite)]
    public void Broken_commit_order_is_caught(string mutation, string finding)
    {
        StoreMutation broken = StoreMutation.Find(mutation)!;
        Sweep.Catch(seed => StoreRun.Run(new World(seed), broken), finding);
    }

    // Without the fence it takes a coordinator that is held up, in the middle of a write, for as long as a whole move takes:
    // one of some hundred seeds has it. LayoutsApartTests tells it step by step instead.
    [Theory]
    [InlineData("half-joint", Findings.LostWrite + "|The layout does not come to rest")]
    [InlineData("blind-finish", Findings.LostWrite + "|A listed version .* cannot be described")]
    public void Broken_change_of_the_layout_is_caught(string mutation, string finding)
    {
        StoreMutation broken = StoreMutation.Find(mutation)!;
        Sweep.Catch(seed => StoreRun.Run(new World(seed), broken, isElastic: true), finding);
    }
}
