using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>The traffic that a request causes has bounds that do not depend on the size of the cluster.</summary>
[Trait("suite", "gate")]
public sealed class ScaleTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(4)]
    [InlineData(16)]
    public void A_request_costs_a_bounded_number_of_messages_and_bytes(int nodes) =>
        ScaleScenario.Run(nodes, output, scenario => scenario.CheckRequestsAsync());

    [Fact]
    public void Busy_nodes_share_their_rounds_of_marks() =>
        ScaleScenario.Run(16, output, scenario => scenario.CheckMarksAsync());

    [Fact]
    public void Shared_rounds_cover_every_write_within_a_period() =>
        ScaleScenario.Run(8, output, scenario => scenario.CheckWitnessesAsync());
}
