using Cairn.Drives.Bays;
using Cairn.Objects;
using Cairn.Objects.Listing;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Remedies;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>Drives are replaced while their nodes run.</summary>
[Trait("suite", "gate")]
public sealed class DriveReplacementTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private readonly World _world = new(1);

    [Fact]
    public void Store_keeps_its_objects_and_its_layout_when_every_drive_is_replaced_in_turn() => _world.Run(async () =>
    {
        SimCluster cluster = await StartAsync();
        foreach (SimNode node in cluster.Nodes)
        {
            await ReplaceAsync(cluster, node);
        }

        cluster.Nodes.ToList().ForEach(node => node.Kill(losesPower: true));
        await cluster.StartAllAsync(Timeout);
        await AwaitWholeAsync(cluster);
        Assert.Equal(1, await CountAsync(cluster.Nodes[0]));
    });

    [Fact]
    public void Old_drive_that_is_put_back_does_not_revive_a_deleted_object() => _world.Run(async () =>
    {
        SimCluster cluster = await StartAsync();
        SimNode node = cluster.Nodes[0];
        SimDisk old = node.Disks[0];
        await ReplaceAsync(cluster, node);
        Assert.True((await node.CallAsync(store => store.DeleteAsync("bucket", "key", null, null, default).AsTask())).IsOk);
        await _world.DelayAsync(TimeSpan.FromSeconds(10));

        _world.HasRestoredDisk = true;
        node.Disks[0].Remove();
        node.Disks[0] = old;
        old.Return();
        await _world.DelayAsync(TimeSpan.FromSeconds(3));
        Assert.False(node.IsWhole);
        await AwaitWholeAsync(cluster);
        Assert.Equal(0, await CountAsync(node));
    });

    [Fact]
    public void Drive_that_is_in_use_or_cannot_be_rebuilt_is_not_replaced() => _world.Run(async () =>
    {
        SimCluster cluster = await StartAsync();
        SimNode node = cluster.Nodes[0];
        Assert.Contains("still holds", await node.ReplaceDriveAsync(DriveOf(node)), StringComparison.Ordinal);

        node.Replace(0);
        cluster.Nodes[1].Disks[0].Remove();
        await _world.DelayAsync(TimeSpan.FromSeconds(5));
        Assert.Null(RemedyOf(node));
        Assert.Contains("too few other", await node.ReplaceDriveAsync(DriveOf(node)), StringComparison.Ordinal);
        Assert.Equal(0, node.Disks[0].UsedBytes);
    });

    // Two drives of the code 3+1 are a read quorum, but cannot decode anything.
    [Fact]
    public void Replacement_with_too_few_shards_online_is_rebuilt_when_they_return() => _world.Run(async () =>
    {
        SimCluster cluster = await StartAsync(nodes: 4);
        SimNode node = cluster.Nodes[0];
        node.Replace(0);
        cluster.Nodes[1].Disks[0].Remove();
        await _world.DelayAsync(TimeSpan.FromSeconds(5));
        Assert.Null(await node.ReplaceDriveAsync(DriveOf(node)));
        await _world.DelayAsync(TimeSpan.FromMinutes(2));

        cluster.Nodes[1].Disks[0].Return();
        await AwaitWholeAsync(cluster);
        Assert.Single(node.Disks[0].Names.Files(), file => file.Path.StartsWith("shards/", StringComparison.Ordinal));
    });

    private static DriveId DriveOf(SimNode node) => node.Layout!.Drives.Single(drive => drive.Node == node.Name).Id;

    private static Remedy? RemedyOf(SimNode node) => node.Store!.Healing.GetOwnDrives()[0].Remedy;

    private static async Task AwaitWholeAsync(SimCluster cluster) =>
        Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Timeout), cluster.Condition());

    private static async Task ReplaceAsync(SimCluster cluster, SimNode node)
    {
        node.Replace(0);
        Assert.True(await cluster.TryAwaitAsync(() => RemedyOf(node) is not null, Timeout));
        Assert.Equal($"cairn {DriveBay.ReplaceCommand} {DriveOf(node)}", RemedyOf(node)!.CommandLine);
        Assert.Null(await node.ReplaceDriveAsync(DriveOf(node)));
        await AwaitWholeAsync(cluster);
    }

    private static async Task<int> CountAsync(SimNode node)
    {
        ObjectQuery all = new() { Bucket = "bucket" };
        ObjectResult<ObjectPage> page = await node.CallAsync(store => store.ListAsync(all, default).AsTask());
        return page.Value!.Objects.Count;
    }

    private async Task<SimCluster> StartAsync(int nodes = 3)
    {
        SimCluster cluster = new(_world, nodes, 1, StoreMutation.None) { Parity = 1 };
        await cluster.StartAllAsync(Timeout);
        await AwaitWholeAsync(cluster);
        using SimBody body = new(_world, _world.Random, new Contents().Create(20_000), breaks: false);
        PutRequest request = new() { Bucket = "bucket", Key = "key" };
        Assert.True((await cluster.Nodes[0].CallAsync(store => store.CreateBucketAsync("bucket", default).AsTask())).IsOk);
        Assert.True((await cluster.Nodes[0].CallAsync(store => store.PutAsync(request, body, default).AsTask())).IsOk);
        await _world.DelayAsync(TimeSpan.FromSeconds(4));
        return cluster;
    }
}
