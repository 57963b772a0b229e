using Cairn.SystemTests.Faults;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clusters;

/// <summary>One of four processes starts on an old copy of its drive, as after the restore of a virtual machine.</summary>
[Nodes(4)]
[Trait("suite", "soak")]
public sealed class RestoredNodeTests
{
    [Fact]
    public async Task Node_restored_from_a_snapshot_is_rebuilt_and_deleted_objects_stay_deleted()
    {
        await using ProcessCluster cluster = ProcessCluster.Prepare(nodes: 4, drivesPerNode: 1, _ => ProcessNodeOptions.ShortWaits);
        await cluster.StartAsync();
        ProcessNode[] nodes = [.. cluster.Nodes];
        ProcessNode restored = nodes[3];
        var objects = new StoredObjects(nodes[0]);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("old", 1);
        Assert.Equal(0, await restored.StopAsync());
        string snapshot = DriveSurgery.TakeSnapshot(restored, 0);
        await restored.StartAsync();
        await objects.DeleteAsync("old/");
        await objects.WriteAsync("new", 1);
        await Healing.WaitAsync(restored);

        Assert.Equal(0, await restored.StopAsync());
        DriveSurgery.Destroy(restored, 0);
        Directory.Move(snapshot, restored.DriveFolders[0]);
        await restored.StartAsync();
        await Eventually.HoldsAsync(() => restored.CountInLog("keeps its shards and is rebuilt") > 0);
        objects.Via = restored;
        await objects.VerifyAsync();

        await Healing.WaitAsync(restored);
        await nodes[0].KillAsync();
        await nodes[1].KillAsync();
        await objects.VerifyAsync();
    }
}
