using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Chaos;

/// <summary>Power, clocks, resources or half of the network fail.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class MediumChaosTests
{
    [Fact]
    public Task Four_nodes_act_as_one_store_and_survive_what_their_verdict_claims() =>
        new ChaosRun(FaultWeight.Medium).RunAsync();
}
