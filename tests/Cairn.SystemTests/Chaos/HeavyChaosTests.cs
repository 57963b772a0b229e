using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Chaos;

/// <summary>Drives are wiped or restored, and the layout changes.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class HeavyChaosTests
{
    [Fact]
    public Task Four_nodes_act_as_one_store_and_survive_what_their_verdict_claims() =>
        new ChaosRun(FaultWeight.Heavy).RunAsync();
}
