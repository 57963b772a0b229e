using Cairn.SystemTests.Crash;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Smoke;

/// <summary>A short run of the crash loop: kill -9 while clients write.</summary>
[Trait("suite", "gate")]
public sealed class CrashSmokeTests
{
    [Fact]
    public async Task Nothing_acknowledged_is_lost_when_a_node_is_killed_under_load()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync();

        await new CrashLoop(node, seed: 1, node.KillAsync).RunAsync(2);

        Assert.Equal(0, await node.StopAsync());
        await DriveInspection.AssertWholeAsync(node);
    }
}
