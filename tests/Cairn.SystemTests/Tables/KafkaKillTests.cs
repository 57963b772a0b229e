using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class KafkaKillTests
{
    [Fact]
    public Task Each_message_becomes_one_row_although_nodes_are_killed_and_the_broker_fails() =>
        KafkaKillRun.RunAsync(kills: 4, takeovers: [], outages: [2]);
}
