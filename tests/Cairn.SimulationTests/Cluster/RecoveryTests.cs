using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Recovery;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>An operator who follows the store's advice after a disaster never makes things worse.</summary>
[Trait("suite", "sim")]
public sealed class RecoveryTests
{
    [Fact]
    public void Every_disaster_ends_well_or_with_a_list_of_losses() =>
        Sweep.Pass(200, seed => RecoveryRun.Run(new World(seed), StoreMutation.None));

    [Theory]
    [InlineData("early-erase", "Destroyed: a version")]
    [InlineData("ack-at-k", "Unreadable after a loss within the claim")]
    [InlineData("trust-snapshot", "Revived without a warning")]
    public void A_mutation_breaks_its_property(string mutation, string finding) =>
        Sweep.Catch(seed => RecoveryRun.Run(new World(seed), StoreMutation.Find(mutation)!), finding);
}
