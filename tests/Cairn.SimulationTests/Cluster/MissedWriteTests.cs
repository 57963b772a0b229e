using Cairn.Drives;
using Cairn.Drives.Local;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Rebalance;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>What a cluster reports and repairs after the drive of its last node has missed writes.</summary>
[Trait("suite", "gate")]
public sealed class MissedWriteTests
{
    private const string Bucket = "bucket";
    private const int SizeBytes = 200_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly Contents _contents = new();
    private DriveId? _missing;
    private bool _areCommitsLost;
    private int _listings;

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void After_a_crash_no_node_reports_health_before_the_drive_has_its_shard(int crashed) => Run(4, async cluster =>
    {
        _areCommitsLost = true;
        await PutAsync(cluster, "key");
        SimNode[] nodes = [.. cluster.Nodes.Take(crashed)];
        Array.ForEach(nodes, node => node.Kill(losesPower: false));
        _missing = null;
        _areCommitsLost = false;
        Array.ForEach(nodes, node => node.Start());

        while (CountShardBytes(cluster.Nodes[^1].Disks) == 0)
        {
            bool isWhole = cluster.IsWhole;
            bool isComplete = cluster.Nodes[0].IsUp && (await cluster.Nodes[0].ReadSafetyAsync()).IsComplete;
            Assert.False(isWhole, "Every node is whole.");
            Assert.False(isComplete && CountShardBytes(cluster.Nodes[^1].Disks) == 0, "The verdict is well.");
            Assert.True(cluster.World.Now < 2 * Timeout, cluster.Condition());
            await cluster.World.DelayAsync(TimeSpan.FromMilliseconds(100));
        }

        Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Timeout), cluster.Condition());
    });

    // No drive comes or goes, so the owners of the partitions learn of the extra parity only from the writer.
    [Fact]
    public void Extra_parity_is_given_back_by_the_nodes_that_own_the_partitions() => Run(3, async cluster =>
    {
        const int Count = 6;
        await cluster.World.DelayAsync(TimeSpan.FromMinutes(1));
        for (int key = 0; key < Count; key++)
        {
            await PutAsync(cluster, $"{key}");
        }

        await cluster.World.DelayAsync(TimeSpan.FromSeconds(1));
        Assert.InRange(CountShardBytes(cluster.Disks) / (double)(Count * SizeBytes), 2, 2.1);
        _missing = null;

        Assert.True(await cluster.TryAwaitAsync(() => CountShardBytes(cluster.Disks) < 1.6 * Count * SizeBytes, Timeout));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_start_lists_the_index_only_if_extra_parity_may_be_left(bool crashes) => Run(3, async cluster =>
    {
        DriveId? last = _missing;
        _missing = null;
        await PutAsync(cluster, "healthy");
        await cluster.World.DelayAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(0, await RestartAsync());
        Assert.Equal(0, await RestartAsync());

        // The drive is healed before the restart, so only the stored state remembers the extra parity.
        _missing = last;
        await PutAsync(cluster, "outage");
        _missing = null;
        await cluster.World.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.InRange(CountShardBytes(cluster.Disks) / (double)SizeBytes, 4.5, 4.6);
        Assert.NotEqual(0, await RestartAsync());
        Assert.InRange(CountShardBytes(cluster.Disks) / (double)SizeBytes, 3, 3.1);

        // An older release leaves the document of an earlier run.
        LocalDrive drive = cluster.Nodes[0].Bays[0].Drive!;
        byte[] stale = (await drive.ReadDocumentAsync(ExtraParityState.FileName, default)).Value!;
        Assert.Equal(0, await RestartAsync());
        await cluster.Nodes[0].Bays[0].Drive!.WriteDocumentAsync(ExtraParityState.FileName, stale, default);
        Assert.NotEqual(0, await RestartAsync());

        async Task<int> RestartAsync()
        {
            foreach (SimNode node in cluster.Nodes)
            {
                if (crashes)
                {
                    node.Kill(losesPower: true);
                }
                else
                {
                    await node.StopAsync();
                }
            }

            _listings = 0;
            await cluster.StartAllAsync(Timeout);
            await cluster.World.DelayAsync(TimeSpan.FromMinutes(1));
            return _listings;
        }
    });

    private static long CountShardBytes(IEnumerable<SimDisk> disks) => disks.SelectMany(disk => disk.Names.Files())
        .Where(file => file.Path.StartsWith("shards/", StringComparison.Ordinal))
        .Sum(file => (long)file.Inode.Length);

    private async Task PutAsync(SimCluster cluster, string key)
    {
        using SimBody body = new(cluster.World, SimRandom.Named(1, key), _contents.Create(SizeBytes), breaks: false);
        PutRequest request = new() { Bucket = Bucket, Key = key };
        ObjectResult<PutReceipt> put = await cluster.Nodes[0].CallAsync(store => store.PutAsync(request, body, default).AsTask());
        Assert.Equal(ObjectError.None, put.Error);
    }

    private void Run(int nodes, Func<SimCluster, Task> steps)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimCluster cluster = new(world, nodes, drivesPerNode: 1, StoreMutation.Of(drive => new MissingDrive(drive, this)));
            await cluster.StartAllAsync(Timeout);
            Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Timeout), cluster.Condition());
            ObjectResult<BucketDescription> created =
                await cluster.Nodes[0].CallAsync(store => store.CreateBucketAsync(Bucket, default).AsTask());
            Assert.Equal(ObjectError.None, created.Error);
            await world.DelayAsync(TimeSpan.FromSeconds(1));
            _missing = cluster.Nodes[^1].Bays[0].Id;
            await steps(cluster);
        });
    }

    private sealed class MissingDrive(IDrive inner, MissedWriteTests test) : PassingDrive(inner)
    {
        public override ValueTask<DriveResult<IShardWriter>> CreateShardAsync(
            ShardId shard, long sizeHint, CancellationToken cancellationToken) =>
            test._missing == Id ? new(DriveFault.Io) : Inner.CreateShardAsync(shard, sizeHint, cancellationToken);

        public override ValueTask<DriveResult<ListReply>> ListAsync(ListRequest request, CancellationToken cancellationToken)
        {
            test._listings += request is { Space: RegisterSpace.Objects, Partitions: not null } ? 1 : 0;
            return Inner.ListAsync(request, cancellationToken);
        }

        public override ValueTask<DriveFault> CommitAsync(CommitRequest request, CancellationToken cancellationToken) =>
            test._areCommitsLost ? new(DriveFault.Io) : Inner.CommitAsync(request, cancellationToken);
    }
}
