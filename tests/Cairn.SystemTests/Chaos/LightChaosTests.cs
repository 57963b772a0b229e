using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Chaos;

/// <summary>Single nodes and links fail.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class LightChaosTests
{
    [Fact]
    public Task Four_nodes_act_as_one_store_and_survive_what_their_verdict_claims() =>
        new ChaosRun(FaultWeight.Light).RunAsync();
}
