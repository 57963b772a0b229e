using Cairn.SystemTests.Harness;
using Cairn.TestRunner;

namespace Cairn.SystemTests.Clusters;

/// <summary>The cases of <see cref="ElasticTests"/> that every change must pass.</summary>
[StartFirst]
[Trait("suite", "system")]
public sealed class ShortElasticTests
{
    [Fact]
    [Nodes(5)]
    public Task A_node_is_added_and_another_is_drained_under_load() =>
        new ElasticTests().Fifth_node_is_taken_in_and_the_first_one_drained_under_load_with_a_stop_half_way();

    [Fact]
    public Task A_single_node_gains_drives_and_a_wider_code() =>
        new ElasticTests().Node_alone_gets_two_more_drives_and_the_code_for_six();
}
