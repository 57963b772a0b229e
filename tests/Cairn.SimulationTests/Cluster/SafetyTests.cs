using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Safety;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>The store survives what its safety model claims, unless the protection against old snapshots is removed.</summary>
[Trait("suite", "sim")]
public sealed class SafetyTests
{
    [Fact]
    public void Every_claimed_margin_holds() => Sweep.Pass(100, seed => SafetyRun.Run(new World(seed), StoreMutation.None));

    [Fact]
    public void Trust_in_an_old_snapshot_breaks_a_claim() =>
        Sweep.Catch(seed => SafetyRun.Run(new World(seed), StoreMutation.Find("trust-snapshot")!), "unavailable|cannot be read");
}
