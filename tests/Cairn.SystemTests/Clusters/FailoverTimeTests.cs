using Cairn.SystemTests.Faults;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clusters;

/// <summary>One of four nodes with four drives each is killed under load.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class FailoverTimeTests
{
    private static readonly TimeSpan FirstSecond = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task Writes_go_on_within_a_second_of_a_killed_node()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartNewAsync(nodes: 4, drivesPerNode: 4);
        await using SteadyLoad load = await SteadyLoad.StartAsync([.. cluster.Endpoints.Take(3)], workers: 6, size: 200_000);
        await Task.Delay(2 * FirstSecond);
        TimeSpan killed = load.Now;
        await cluster.Nodes[3].KillAsync();
        await Task.Delay(4 * FirstSecond);
        await load.StopAsync();
        LoadSummary after = load.Between(killed + FirstSecond, TimeSpan.MaxValue);
        Measured.Write($"killed node: first second  {load.Between(killed, killed + FirstSecond)}");
        Measured.Write($"killed node: after  {after}");
        Assert.True(after.Percentile(isWrite: true, 0.5) > TimeSpan.Zero, "Nothing was written after the first second.");
        load.Everything().AssertNoFailure();

        await cluster.Nodes[3].StartAsync();
        foreach (ProcessNode node in cluster.Nodes)
        {
            await Healing.WaitAsync(node);
        }
    }
}
