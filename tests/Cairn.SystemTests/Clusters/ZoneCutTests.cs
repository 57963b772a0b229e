using Cairn.Client.Admin;
using Cairn.SystemTests.Chaos;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clusters;

/// <summary>Six nodes in three zones, each in its own network namespace. Nodes that are cut off keep running.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "interop")]
public sealed class ZoneCutTests
{
    private const int NodeCount = 6;
    private const int NodesPerZone = 2;

    [Fact]
    public async Task Six_nodes_keep_reading_and_writing_when_a_zone_is_cut_off()
    {
        Assert.SkipWhen(NodeNetwork.WhyNot() is not null, NodeNetwork.WhyNot() ?? "");
        using NodeNetwork network = NodeNetwork.Create(NodeCount);
        ProcessNode[] nodes = [.. Enumerable.Range(0, NodeCount).Select(node => Prepare(network, node))];
        try
        {
            string[] drives = [.. nodes.Select(node => $"http://{node.Endpoint.Authority}{node.DriveFolders[0]}")];
            Array.ForEach(nodes, node => node.DriveArguments = drives);
            await Task.WhenAll(nodes.Select(node => node.StartAsync()));
            await CutFirstZoneAsync(network, nodes);
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        }
    }

    // The first zone has the node that formed the store and that leads changes of the layout.
    private static async Task CutFirstZoneAsync(NodeNetwork network, ProcessNode[] nodes)
    {
        ProcessNode[] others = nodes[NodesPerZone..];
        using AdminClient inside = new(TestEndpoint.Of(nodes[0]).ToOptions());
        using AdminClient outside = new(TestEndpoint.Of(others[0]).ToOptions());
        LayoutReport layout = await outside.GetLayoutAsync(default);
        Assert.Equal(
            ["zone0", "zone0", "zone1", "zone1", "zone2", "zone2"],
            layout.Drives.OrderBy(drive => drive.Node, StringComparer.Ordinal).Select(drive => drive.Zone));
        await Task.WhenAll(nodes.Select(node => Faults.Healing.WaitAsync(node)));
        StoredObjects objects = new(nodes[0]);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("before", 1);
        await using SteadyLoad load = await SteadyLoad.StartAsync(
            [.. others.Select(TestEndpoint.Of)], workers: 4, size: 16_000);

        ChangeLinks(network.Cut);
        objects.Via = others[0];
        await objects.WriteAsync("during", 1);
        await objects.VerifyAsync();
        await Eventually.HoldsAsync(async () => !(await inside.GetReadinessAsync(default)).IsReady);
        await outside.StopLayoutAsync(default);
        await outside.ResumeLayoutAsync(default);
        await load.StopAsync();
        load.Everything().AssertNoFailure();
        await others[^1].KillAsync();
        await others[^1].StartAsync();

        ChangeLinks(network.Mend);
        await Eventually.HoldsAsync(async () => (await inside.GetReadinessAsync(default)).CanWrite);
        objects.Via = nodes[0];
        await objects.VerifyAsync();
    }

    private static void ChangeLinks(Action<int, int> change)
    {
        for (int inside = 0; inside < NodesPerZone; inside++)
        {
            for (int outside = NodesPerZone; outside < NodeCount; outside++)
            {
                change(inside, outside);
                change(outside, inside);
            }
        }
    }

    private static ProcessNode Prepare(NodeNetwork network, int node) => ProcessNode.Prepare(new ProcessNodeOptions
    {
        DriveCount = 1,
        Host = network.HostOf(node),
        NetworkNamespace = network.NamespaceOf(node),
        Arguments = ["--zone", $"zone{node / NodesPerZone}"],
        Environment = new Dictionary<string, string>
        {
            ["CAIRN_CLUSTER_SECRET"] = "a secret of three zones",
            ["DOTNET_gcServer"] = "0",
        },
    });
}
