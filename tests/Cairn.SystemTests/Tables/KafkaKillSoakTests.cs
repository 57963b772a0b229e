using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class KafkaKillSoakTests
{
    [Fact]
    public Task A_million_messages_arrive_exactly_once_through_50_kills_with_takeovers_and_outages() =>
        KafkaKillRun.RunAsync(kills: 50, takeovers: [10, 25, 40], outages: [5, 20, 35]);
}
