using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>Large clusters keep the bounds of <see cref="ScaleTests"/>.</summary>
[Trait("suite", "sim")]
public sealed class LargeScaleTests(ITestOutputHelper output)
{
    [Fact]
    public void Requests_keep_their_bounds_with_64_nodes() =>
        ScaleScenario.Run(64, output, scenario => scenario.CheckRequestsAsync());

    [Fact]
    public void Marks_keep_their_bounds_with_64_nodes() =>
        ScaleScenario.Run(64, output, scenario => scenario.CheckMarksAsync());

    [Fact]
    public void Requests_keep_their_bounds_with_256_nodes() =>
        ScaleScenario.Run(256, output, scenario => scenario.CheckRequestsAsync());
}
