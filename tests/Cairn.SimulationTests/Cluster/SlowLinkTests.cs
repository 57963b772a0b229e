using Cairn.Objects.Engine.Quorum;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Network;
using Cairn.TestSupport.Simulation.Stores;
using Xunit;
using static Cairn.SimulationTests.Cluster.LinkedCluster;

namespace Cairn.SimulationTests.Cluster;

/// <summary>What a cluster does when its links are full, or when one node is far away.</summary>
[Trait("suite", "gate")]
public sealed class SlowLinkTests
{
    private static readonly TimeSpan Trickle = TimeSpan.FromMilliseconds(2);
    private static readonly LinkQuality Narrow = new() { BytesPerSecond = 400_000, ShardBytesInFlight = 0 };
    private static readonly LinkQuality Distant = new() { Delay = TimeSpan.FromMilliseconds(50) };

    [Fact]
    public void Full_links_quarantine_no_drive() => Sweep.Pass(3, seed => Run(drivesPerNode: 1, seed, async cluster =>
    {
        List<Content> contents = [];
        for (int key = 0; key < 2; key++)
        {
            contents.Add(await cluster.PutAsync($"{key}", MiB));
        }

        cluster.Cluster.Network.Faults.Quality = Narrow with { BytesPerSecond = 250_000 };
        await Task.WhenAll(contents.Select(async (content, key) =>
        {
            await cluster.World.DelayAsync(TimeSpan.FromMilliseconds(150 * key));
            await cluster.GetAsync($"{key}", content);
        }));
        Assert.Empty(cluster.Quarantines);
    }));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_drive_that_hangs_is_quarantined_within_a_second_although_its_lane_moves(bool isPaused) =>
        Run(drivesPerNode: 4, seed: 1, async cluster =>
        {
            SimNode last = cluster.Cluster.Nodes[^1];
            (isPaused ? last.Process.Pause : (Action)last.Disks[0].Faults.Hang)();
            Task upload = cluster.PutAsync("key", 20 * MiB);
            await cluster.World.DelayAsync(TimeSpan.FromSeconds(1.1));
            Assert.Equal(isPaused ? 4 : 1, cluster.Quarantines.Count(seen => seen == (cluster.Client.Name, AsideReason.Lagging)));
            await upload;
        });

    [Fact]
    public void A_short_upload_does_not_wait_for_long_ones() => Run(drivesPerNode: 1, seed: 1, async cluster =>
    {
        cluster.Cluster.Network.Faults.Quality = Narrow with { BytesPerSecond = 4_000_000 };
        Task[] uploads = [.. Enumerable.Range(0, 8).Select(key => cluster.PutAsync($"{key}", 6 * MiB))];
        await cluster.World.DelayAsync(TimeSpan.FromSeconds(3));
        Assert.InRange((await cluster.TimeAsync(() => cluster.PutAsync("short", 256 * KiB))).TotalSeconds, 0.03, 0.25);
        Assert.DoesNotContain(uploads, upload => upload.IsCompleted);
        await Task.WhenAll(uploads);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_body_that_arrives_slowly_is_passed_on_in_short_batches(bool isEncrypted) => Run(1, seed: 1, async cluster =>
    {
        const int Size = (3 * MiB) + 1;

        // The first encrypted object changes the layout, which also sends many bytes.
        await cluster.PutAsync("first", KiB, isEncrypted: isEncrypted);
        await cluster.World.DelayAsync(TimeSpan.FromSeconds(5));
        long before = cluster.Cluster.Network.DeliveredBytes;
        Task<Content> upload = cluster.PutAsync("key", Size, pause: Trickle, isEncrypted: isEncrypted);
        await cluster.World.DelayAsync(Trickle * 45);
        Assert.InRange(cluster.Cluster.Network.DeliveredBytes - before, 256 * KiB, 450 * KiB);
        await cluster.GetAsync("key", await upload);
    });

    [Fact]
    public void Uploads_do_not_wait_for_a_distant_node_which_gets_its_shards_without_healing() => Run(1, seed: 1, async cluster =>
    {
        const int Uploads = 20;
        cluster.SetLastNodesLinks(Distant);
        long before = cluster.Cluster.Network.DeliveredBytes;
        List<TimeSpan> times = [];
        for (int key = 0; key < Uploads; key++)
        {
            times.Add(await cluster.TimeAsync(() => cluster.PutAsync($"{key}", MiB)));
        }

        await cluster.World.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.InRange(times.Count(time => time < 2 * Distant.Delay), Uploads * 3 / 4, Uploads);
        Assert.Equal(Uploads, CountShards(cluster.Cluster.Nodes[^1]));
        Assert.InRange((cluster.Cluster.Network.DeliveredBytes - before) / (double)(Uploads * MiB), 1.5, 1.52);
        Assert.True(cluster.Cluster.IsWhole, cluster.Cluster.Condition());
    });

    [Fact]
    public void A_node_that_cannot_keep_up_does_not_fall_ever_further_behind() => Run(drivesPerNode: 1, seed: 1, async cluster =>
    {
        cluster.SetLastNodesLinks(Narrow);
        for (int key = 1; key <= 20; key++)
        {
            await cluster.PutAsync($"{key}", MiB);
            Assert.InRange(CountShards(cluster.Cluster.Nodes[^1]), key - 2, key);
        }

        Assert.True(await cluster.Cluster.TryAwaitAsync(() => cluster.Cluster.IsWhole, MaxWait), cluster.Cluster.Condition());
        Assert.Empty(cluster.Quarantines);
    });

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void A_shard_that_was_left_behind_is_healed_if_nodes_lose_power_right_after_the_response(int crashed) =>
        Run(drivesPerNode: 1, seed: 1, async cluster =>
        {
            cluster.SetLastNodesLinks(Narrow);
            Content content = null!;
            Assert.InRange((await cluster.TimeAsync(async () => content = await cluster.PutAsync("key", MiB))).TotalSeconds, 0, 0.2);
            SimNode[] nodes = [.. cluster.Cluster.Nodes.Take(crashed)];
            Array.ForEach(nodes, node => node.Kill(losesPower: true));
            cluster.Cluster.Network.Faults.Clear();
            await cluster.Cluster.StartAllAsync(MaxWait);
            Assert.True(await cluster.Cluster.TryAwaitAsync(() => cluster.Cluster.IsWhole, MaxWait), cluster.Cluster.Condition());

            // Only the client's node and the slow one remain, so the object needs the shard that was left behind.
            cluster.Cluster.Nodes[1].Kill(losesPower: false);
            cluster.Cluster.Nodes[2].Kill(losesPower: false);
            await cluster.GetAsync("key", content);
        });

    [Fact]
    public void A_part_waits_for_a_distant_node_because_its_completion_follows_at_once() => Run(1, seed: 1, async cluster =>
    {
        cluster.SetLastNodesLinks(Narrow);
        await cluster.UploadAsync("key", parts: 1, MiB);
        Assert.Equal(1, CountShards(cluster.Cluster.Nodes[^1]));
    });

    [Fact]
    public void A_wide_code_waits_for_all_its_spare_shards() => Run(drivesPerNode: 4, seed: 1, async cluster =>
    {
        cluster.SetLastNodesLinks(Distant);
        Assert.True(await cluster.TimeAsync(() => cluster.PutAsync("key", MiB)) > 2 * Distant.Delay);
        Assert.Equal(4, CountShards(cluster.Cluster.Nodes[^1]));
    });

    private static int CountShards(SimNode node) => node.Disks.SelectMany(disk => disk.Names.Files())
        .Count(file => file.Path.StartsWith("shards/", StringComparison.Ordinal) && file.Inode.Length > 64 * KiB);
}
