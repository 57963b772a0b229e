using Cairn.Client.Admin;
using Cairn.SystemTests.Faults;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clusters;

/// <summary>A node that began with plain paths grows by one restart and one change of the layout.</summary>
[Trait("suite", "soak")]
public sealed class FirstGrowthTests
{
    [Fact]
    public async Task One_drive_becomes_four_and_the_first_one_can_then_be_lost()
    {
        await using ProcessNode node = ProcessNode.Prepare(new ProcessNodeOptions
        {
            Environment = new Dictionary<string, string> { ["CAIRN_STORAGE_CLASS_STANDARD"] = "EC:0" },
        });
        StoredObjects objects = await FillAloneAsync(node);
        node.DriveArguments = node.DriveFolders;
        await node.StartAsync();
        using AdminClient admin = new(TestEndpoint.Of(node).ToOptions());
        await GrowAsync(admin, candidates: 1, new LayoutChangeRequest { Code = "2+2" });

        await node.KillAsync();
        Directory.Delete(node.DriveFolders[0], recursive: true);
        await node.StartAsync();
        Assert.Equal(1, node.CountInLog("EC:0 has no effect, because the erasure code was changed to 2+2"));
        await objects.WriteAsync("after", 1);
        await objects.VerifyAsync();
    }

    [Fact]
    public async Task The_code_grows_from_2_plus_2_to_4_plus_4_under_load_and_the_old_drives_can_then_be_lost()
    {
        await using ProcessNode node = ProcessNode.Prepare(new ProcessNodeOptions { DriveCount = 8 });
        StoredObjects objects = await FillAloneAsync(node, drives: 4);
        node.DriveArguments = node.DriveFolders;
        await node.StartAsync();
        using AdminClient admin = new(TestEndpoint.Of(node).ToOptions());
        Assert.Equal("2+2", (await admin.GetLayoutAsync(default)).Code);

        await using SteadyLoad load = await SteadyLoad.StartAsync([TestEndpoint.Of(node)], workers: 1, size: 16_000);
        await GrowAsync(admin, candidates: 1, new LayoutChangeRequest());
        await load.StopAsync();
        load.Everything().AssertNoFailure();
        Assert.Equal("4+4", (await admin.GetLayoutAsync(default)).Code);

        await Healing.WaitAsync(node);
        await node.KillAsync();
        foreach (string folder in node.DriveFolders.Take(4))
        {
            Directory.Delete(folder, recursive: true);
        }

        await node.StartAsync();
        await objects.VerifyAsync();
    }

    [Fact]
    [Nodes(4)]
    public async Task Single_node_becomes_a_cluster_and_can_then_be_lost()
    {
        await using ProcessCluster cluster = ProcessCluster.Prepare(
            nodes: 4, drivesPerNode: 1, node => new Dictionary<string, string> { ["CAIRN_ZONE"] = $"rack{node}" });
        ProcessNode[] nodes = [.. cluster.Nodes.OrderBy(node => node.Endpoint.Authority, StringComparer.Ordinal)];

        // The first node by name forms a new store, so that must be one of the empty ones.
        ProcessNode old = nodes[^1];
        StoredObjects objects = await FillAloneAsync(old);
        old.DriveArguments = nodes[0].DriveArguments;
        Array.ForEach(nodes[..^1], node => node.Launch());
        await Eventually.HoldsAsync(() => nodes[0].CountInLog($"Waiting for {old.Endpoint.Authority}") > 0);
        await old.StartAsync();
        await objects.VerifyAsync();
        using AdminClient admin = new(TestEndpoint.Of(old).ToOptions());
        await GrowAsync(admin, candidates: 3, new LayoutChangeRequest());
        await Eventually.HoldsAsync(async () => (await admin.GetLayoutAsync(default)).Voters.Count == nodes.Length);
        LayoutReport grown = await admin.GetLayoutAsync(default);
        Assert.Equal(["rack0", "rack1", "rack2", "rack3"], grown.Drives.Select(drive => drive.Zone).Order());

        await old.KillAsync();
        await nodes[0].KillAsync();
        await nodes[0].StartAsync();
        objects.Via = nodes[0];
        using AdminClient survivor = new(TestEndpoint.Of(nodes[0]).ToOptions());
        await Eventually.HoldsAsync(async () => (await survivor.GetReadinessAsync(default)).CanWrite);
        await objects.WriteAsync("after", 1);
        await objects.VerifyAsync();

        old.DriveArguments = old.DriveFolders;
        old.Launch();
        Assert.NotEqual(0, await old.WaitForExitAsync());
        Assert.Equal(1, old.CountInLog($"These drives belong to node {old.Endpoint.Authority}"));
    }

    private static async Task<StoredObjects> FillAloneAsync(ProcessNode node, int drives = 1)
    {
        node.DriveArguments = [.. node.DriveFolders.Take(drives)];
        await node.StartAsync();
        StoredObjects objects = new(node);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("before", 1);
        await node.StopAsync();
        return objects;
    }

    private static async Task GrowAsync(AdminClient admin, int candidates, LayoutChangeRequest request)
    {
        await Eventually.HoldsAsync(async () => (await admin.GetLayoutAsync(default)).Candidates.Count == candidates);
        await admin.ApplyLayoutAsync(request, default);
        await Eventually.HoldsAsync(async () => (await admin.GetLayoutAsync(default)).State == "at rest");
    }
}
