using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.Clients;
using Cairn.SystemTests.Faults;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Recovery;

/// <summary>Causes each failure of docs/operate/recovery.md, and recovers with the page's commands alone.</summary>
/// <remarks>A test has the name of its section.</remarks>
[Trait("suite", "interop")]
public sealed class RunbookTests : IAsyncDisposable
{
    private static readonly IReadOnlyList<PageStep> Steps = PageStep.ReadAll("docs/operate/recovery.md");

    private ProcessCluster? _cluster;
    private StoredObjects _objects = null!;

    private ProcessNode[] Nodes => [.. _cluster!.Nodes];

    [Fact]
    public void Every_section_has_a_test() =>
        Assert.All(Steps, step => Assert.NotNull(GetType().GetMethod(step.Section.Replace(' ', '_'))));

    [Fact]
    public async Task A_drive_has_failed()
    {
        await StartAsync();
        DriveSurgery.Destroy(Nodes[1], 0);
        await RecoverAsync();
    }

    [Fact]
    public async Task A_drive_is_damaged()
    {
        await StartAsync();
        await File.WriteAllTextAsync($"{Nodes[1].DriveFolders[0]}/index/CURRENT", "", TestContext.Current.CancellationToken);
        await RecoverAsync();
    }

    [Fact]
    public async Task A_node_is_lost()
    {
        await StartAsync();
        await DestroyAsync(Nodes[3..]);
        await RecoverAsync();
    }

    [Fact]
    public async Task Most_nodes_are_lost()
    {
        await StartAsync();
        await DestroyAsync(Nodes[2..]);
        await StopAsync(Nodes[..2]);
        Array.ForEach(Nodes[..2], node => node.Launch());
        await RecoverAsync();
    }

    [Fact]
    public async Task A_zone_is_lost()
    {
        await StartAsync(hasZones: true);
        await DestroyAsync(Nodes[4..]);
        await RecoverAsync();
    }

    [Fact]
    public async Task Drives_were_restored_from_snapshots()
    {
        await StartAsync();
        await StopAsync(Nodes);
        string[] snapshots = [.. Nodes[..3].Select(node => DriveSurgery.TakeSnapshot(node, 0))];
        await _cluster!.StartAsync();
        await Task.WhenAll(Nodes.Select(Healing.WaitAsync));
        await new StoredObjects(TestEndpoint.Of(Nodes[3]), "later").CreateBucketAsync();

        // The last node must learn the progress of the others, which they report when they stop.
        foreach (ProcessNode node in Nodes)
        {
            await node.StopAsync();
        }

        foreach ((ProcessNode node, string snapshot) in Nodes.Zip(snapshots))
        {
            DriveSurgery.Destroy(node, 0);
            Directory.Move(snapshot, node.DriveFolders[0]);
        }

        // The older snapshots must not form a majority before they hear from the newest one.
        Array.ForEach(Nodes[1..], node => node.Launch());
        await Eventually.HoldsAsync(() => Nodes[1..3].All(node => node.CountInLog("went back in time") > 0));
        Nodes[0].Launch();
        await Eventually.HoldsAsync(() => Nodes[0].CountInLog("went back in time") > 0);
        await RecoverAsync();
    }

    [Fact]
    public async Task Move_drives_to_new_disks()
    {
        await StartAsync();
        await RecoverAsync();
    }

    [Fact]
    public async Task Objects_are_unreadable()
    {
        await StartAsync();
        string[] others = ListShards();
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(Nodes[0]));
        PutObjectRequest put = new() { BucketName = "photos", Key = "cat.jpg", ContentBody = new string('x', 1 << 20) };
        await client.PutObjectAsync(put, TestContext.Current.CancellationToken);
        await CompleteShardsAsync();
        Array.ForEach([.. ListShards().Except(others)], File.Delete);
        await RecoverAsync();

        string[] ListShards() =>
        [
            .. Nodes.SelectMany(node => Directory.GetDirectories($"{node.DriveFolders[0]}/shards"))
                .SelectMany(Directory.GetFiles),
        ];
    }

    [Fact]
    public async Task The_store_cannot_be_brought_back()
    {
        await StartAsync();
        await StopAsync(Nodes);
        Directory.Move(Nodes[1].DriveFolders[0], Path.Combine(Nodes[0].HomeFolder, "old1"));
        Directory.Move(Nodes[3].DriveFolders[0], Path.Combine(Nodes[0].HomeFolder, "old2"));

        await FollowAsync();

        Assert.Equal(_objects.Count, Payload.HashTree($"{Nodes[0].HomeFolder}/rescued/current/photos").Count);
    }

    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static async Task StopAsync(ProcessNode[] nodes) =>
        await Task.WhenAll(nodes.Select(node => node.StopAsync()));

    private static async Task DestroyAsync(ProcessNode[] nodes)
    {
        foreach (ProcessNode node in nodes)
        {
            await node.KillAsync();
            Directory.Delete(node.HomeFolder, recursive: true);
            Directory.CreateDirectory(node.HomeFolder);
        }
    }

    private async Task StartAsync(bool hasZones = false)
    {
        _cluster = ProcessCluster.Prepare(hasZones ? 6 : 4, drivesPerNode: 1, number =>
            new Dictionary<string, string>(ProcessNodeOptions.ShortWaits)
            {
                ["CAIRN_ZONE"] = hasZones ? $"rack{(number / 2) + 1}" : "",
                ["CAIRN_MASTER_KEY"] = $"first:{Convert.ToBase64String(Payload.Create(seed: 0, size: 32))}",
            });
        await _cluster.StartAsync();
        await Task.WhenAll(Nodes.Select(Healing.WaitAsync));
        _objects = new StoredObjects(TestEndpoint.Of(Nodes[0]), "photos");
        await _objects.CreateBucketAsync();
        await _objects.WriteAsync("before", rounds: 1);
        await CompleteShardsAsync();
    }

    // A write is acknowledged before the last drive has its shard.
    private Task CompleteShardsAsync() => Eventually.HoldsAsync(async () =>
        (await Runbook.RunAsync(Nodes[0], $"cairn admin heal --endpoint {Nodes[0].Endpoint}")).ExitCode == 0);

    private Task FollowAsync() =>
        new Runbook(Nodes, Steps).FollowAsync(TestContext.Current.TestMethod!.MethodName.Replace('_', ' '));

    private async Task RecoverAsync()
    {
        await FollowAsync();
        await _objects.WriteAsync("after", rounds: 1);
        _objects.Via = Nodes[^1];
        await _objects.VerifyAsync();
    }
}
