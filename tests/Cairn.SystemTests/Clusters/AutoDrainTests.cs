using Cairn.Client.Admin;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clusters;

/// <summary>The drives are in memory, because nothing is drained onto a disk that other files have nearly filled.</summary>
[Trait("suite", "soak")]
public sealed class AutoDrainTests
{
    [Fact]
    public async Task A_failed_node_is_drained_without_an_administrator_while_enough_drives_remain()
    {
        await using var cluster = ProcessCluster.Prepare(
            nodes: 5, drivesPerNode: 1, _ => new Dictionary<string, string> { ["CAIRN_AUTO_DRAIN_SECONDS"] = "10" }, "/dev/shm");
        await cluster.StartAsync();
        ProcessNode[] nodes = [.. cluster.Nodes];
        using AdminClient admin = new(TestEndpoint.Of(nodes[1]).ToOptions());
        var objects = new StoredObjects(nodes[1]);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("before", 1);

        await nodes[0].KillAsync();
        await Eventually.HoldsAsync(async () => (await ListAsync("left")).Length > 0);
        Assert.Equal([nodes[0].Endpoint.Authority], await ListAsync("left"));

        await nodes[2].KillAsync();
        await Eventually.HoldsAsync(() => nodes[1].CountInLog($"{nodes[2].Endpoint.Authority} cannot be drained") > 0);
        Assert.Equal(4, (await ListAsync("active")).Length);
        await objects.VerifyAsync();

        async Task<string[]> ListAsync(string duty) =>
            [.. (await admin.GetLayoutAsync(default)).Drives.Where(drive => drive.Duty == duty).Select(drive => drive.Node)];
    }
}
