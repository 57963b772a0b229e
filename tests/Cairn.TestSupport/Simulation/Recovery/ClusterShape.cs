using Cairn.Objects.Layout;
using Cairn.Objects.Records;
using Cairn.Objects.Store;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores.Mutations;

namespace Cairn.TestSupport.Simulation.Recovery;

/// <summary>The size and the erasure code of a cluster.</summary>
/// <remarks>
/// Planning a layout costs more than the rest of a run. Each shape is therefore formed only once, in a world of its
/// own, and every run starts from a copy of those disks.
/// </remarks>
internal sealed class ClusterShape
{
    public const string PlainBucket = "plain";
    public const string VersionedBucket = "versioned";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private static readonly (ClusterShape Shape, int Weight)[] All =
    [
        (new(nodes: 3, drives: 1, new ErasureCode(2, 1)), 5),
        (new(nodes: 4, drives: 1, new ErasureCode(2, 2)), 6),
        (new(nodes: 1, drives: 4, new ErasureCode(2, 2)), 2),
        (new(nodes: 4, drives: 1, new ErasureCode(3, 1)), 3),
        (new(nodes: 4, drives: 2, new ErasureCode(4, 4)), 2),
        (new(nodes: 4, drives: 4, new ErasureCode(12, 4)), 2),
        (new(nodes: 5, drives: 1, new ErasureCode(2, 2)), 4),
        (new(nodes: 4, drives: 2, new ErasureCode(2, 2)), 3),
    ];

    private readonly int _nodes;
    private readonly int _drives;
    private readonly ErasureCode _code;
    private readonly Lazy<SimCluster> _formed;

    private ClusterShape(int nodes, int drives, ErasureCode code)
    {
        _nodes = nodes;
        _drives = drives;
        _code = code;
        _formed = new Lazy<SimCluster>(Form);
    }

    /// <summary>The time that a run must let pass first, so that no stored ballot lies in its future.</summary>
    public TimeSpan Age => _formed.Value.World.Now;

    /// <summary>Whether the code is narrower than the cluster, so that partitions can move.</summary>
    public bool HasSpareDrives => _nodes * _drives > _code.Total;

    public static ClusterShape Pick(SimRandom random) =>
        All[random.PickWeighted([.. All.Select(choice => choice.Weight)])].Shape;

    /// <summary>Creates a stopped cluster with two empty buckets. Call this before the world runs.</summary>
    public SimCluster Create(World world, StoreMutation mutation)
    {
        SimCluster cluster = new(world, _nodes, _drives, mutation);
        foreach ((SimDisk disk, SimDisk formed) in cluster.Disks.Zip(_formed.Value.Disks))
        {
            disk.Names.Take(formed.Names);
            disk.Tables.Take(formed.Tables);
        }

        return cluster;
    }

    public override string ToString() => $"{_code.DataShards}+{_code.ParityShards} on {_nodes}x{_drives}";

    private SimCluster Form()
    {
        World world = new(ulong.MaxValue);

        // A store with a chosen parity takes the widest code.
        SimCluster cluster = new(world, _nodes, _drives, StoreMutation.None) { Parity = HasSpareDrives ? null : _code.ParityShards };
        world.Run(async () =>
        {
            await cluster.StartAllAsync(Timeout);
            await cluster.TryAwaitAsync(() => cluster.IsWhole, Timeout);
            SimNode first = cluster.Nodes[0];
            if (first.Layout!.Standard != _code || !await first.CallAsync(TryCreateBucketsAsync))
            {
                throw world.Fail($"{this} cannot be set up. Its code is {first.Layout.Standard}.");
            }

            await world.DelayAsync(Disasters.MarkDelay);
            foreach (SimNode node in cluster.Nodes)
            {
                await node.StopAsync();
            }
        });
        return cluster;
    }

    private static async Task<bool> TryCreateBucketsAsync(ObjectStore store) =>
        (await store.CreateBucketAsync(PlainBucket, default)).IsOk
        && (await store.CreateBucketAsync(VersionedBucket, default)).IsOk
        && (await store.UpdateBucketAsync(
            VersionedBucket, bucket => bucket with { Versioning = BucketVersioning.Enabled }, default)).IsOk;
}
