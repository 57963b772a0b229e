using Cairn.Objects.Lifecycle;
using Cairn.Objects.Versions;
using Cairn.Primitives.Scheduling;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Members;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>An idle cluster leaves its drives alone. Metrics, tables and RocksDB are not part of these simulations.</summary>
[Trait("suite", "gate")]
public sealed class IdleClusterTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    // This is longer than an hour, so that hourly work falls into it.
    private static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(62);

    private readonly World _world = new(1);

    [Fact]
    public void A_cluster_with_followers_writes_nothing_and_sends_little_for_an_idle_hour() => _world.Run(async () =>
    {
        SimCluster cluster = new(_world, nodes: 4, drivesPerNode: 1, StoreMutation.None);
        await cluster.StartAllAsync(Timeout);
        Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Timeout), cluster.Condition());
        SimEventTarget target = new();
        foreach (SimNode node in cluster.Nodes)
        {
            target.Attach(node.Store!);
            node.Store!.Jobs.StartLifecycle(new LifecycleParts(_ => null));
        }

        SimNode client = cluster.Nodes[^1];
        Assert.True((await client.CallAsync(store => store.CreateBucketAsync("bucket", default).AsTask())).IsOk);
        Assert.Null(await client.CallAsync(store => store.Usage.KeepAsync(default).AsTask()));
        Assert.Null(await client.CallAsync(store => store.Events.EnsureQueueAsync(target.Name, default).AsTask()));
        await PutAsync(client, "before");
        await _world.DelayAsync(TimeSpan.FromMinutes(1));

        (long writes, long bytes) = (cluster.Disks.Sum(disk => disk.WriteCount), cluster.Network.DeliveredBytes);
        (long wakeUps, long messages) = (cluster.Nodes[0].Process.Time.WakeUps, cluster.Network.Delivered);
        await _world.DelayAsync(IdleTime);
        Assert.InRange((cluster.Nodes[0].Process.Time.WakeUps - wakeUps) / IdleTime.TotalSeconds, 4, 6);
        Assert.InRange((cluster.Network.Delivered - messages) / IdleTime.TotalSeconds / cluster.Count, 1, 19);
        Assert.InRange((cluster.Network.DeliveredBytes - bytes) / IdleTime.TotalSeconds / cluster.Count, 1, 3000);
        Assert.Equal(writes, cluster.Disks.Sum(disk => disk.WriteCount));

        // The write comes just after the followers' periodic check, so only the merger's notification can wake them in time.
        await _world.DelayAsync(client.Process.Time.GetAlignedDelay(TimeSpan.FromSeconds(1)));
        TimeSpan beforeNextCheck = _world.Now + TimeSpan.FromMilliseconds(950);
        await PutAsync(client, "after");
        await _world.DelayAsync(beforeNextCheck - _world.Now);
        Assert.Contains(target.Received, told => told.Change.Key == "after");
        Assert.NotEqual(writes, cluster.Disks.Sum(disk => disk.WriteCount));
    });

    [Fact]
    public void Membership_wakes_a_node_only_for_probes_and_heartbeats() => SimMembers.Run(1, 4, async members =>
    {
        await members.StartAllAsync();
        await members.World.DelayAsync(TimeSpan.FromSeconds(30));
        long wakeUps = members[0].Process.Time.WakeUps;
        await members.World.DelayAsync(TimeSpan.FromSeconds(100));
        Assert.InRange(members[0].Process.Time.WakeUps - wakeUps, 400, 425);
    });

    private async Task PutAsync(SimNode client, string key)
    {
        using SimBody body = new(_world, _world.Random, new Contents().Create(100), breaks: false);
        PutRequest request = new() { Bucket = "bucket", Key = key };
        Assert.True((await client.CallAsync(store => store.PutAsync(request, body, default).AsTask())).IsOk);
    }
}
