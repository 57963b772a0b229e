using Cairn.Drives;
using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Drives.Scrub;
using Cairn.Objects.Rebalance;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Drives;
using Cairn.TestSupport.Simulation.Recovery;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>Drives of a 2+1 cluster lose their entries, but keep their shards.</summary>
[Trait("suite", "gate")]
public sealed class RetentionTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private readonly World _world = new(1);
    private SimCluster _cluster = null!;

    [Theory]
    [InlineData(100)]
    [InlineData(20_000)]
    public void Retained_shard_of_another_position_is_not_adopted(int size) => Run(async () =>
    {
        SimNode node = _cluster.Nodes[0];
        LayoutWish wish = new() { Weights = node.Layout!.Drives.ToDictionary(drive => $"{drive.Id}", _ => 2) };
        await node.AdministerAsync(layout => layout.ApplyAsync(wish, null, default));
        await _world.DelayAsync(Disasters.MarkDelay);
        SimDisk disk = node.Disks[0];
        SimSnapshot snapshot = disk.TakeSnapshot();
        await PutAsync(node, size);
        string[] expected = ReadShards(disk);
        SimDisk other = _cluster.Nodes[1].Disks[0];
        Assert.NotEqual(expected, ReadShards(other));

        node.Kill(losesPower: false);
        snapshot.Restore();
        DiskDamage.AddStaleFiles(disk, other.Copy());
        disk.Tables.Apply(SimDriveSet.RetainInlineShards(other).Changes);
        node.Start();

        await AwaitWholeAsync();
        Assert.Equal(expected, ReadShards(disk));
    });

    [Fact]
    public void Two_nodes_repair_their_damaged_indexes_without_a_rebuild() => Run(async () =>
    {
        await PutAsync(_cluster.Nodes[0], 100);
        SimNode[] damaged = [.. _cluster.Nodes.Take(2)];
        foreach (SimNode node in damaged)
        {
            Rot(node.Disks[0], IndexFamily.Shards);
        }

        // Each node learns late that the other has closed its drive.
        _cluster.Network.Faults.Cut(damaged[0].Address, damaged[1].Address);
        _cluster.Network.Faults.Cut(damaged[1].Address, damaged[0].Address);
        _cluster.Network.After(TimeSpan.FromMilliseconds(200), _cluster.Network.Faults.MendAll);
        ScrubCheckpoint shards = new(IndexFamily.Shards, default);
        await Task.WhenAll(damaged.Select(node => node.CallAsync(
            _ => node.Bays[0].Drive!.ScrubAsync(shards, long.MaxValue, default).AsTask())));
        Assert.True(await _cluster.TryAwaitAsync(IsRenewed, Timeout), _cluster.Condition());

        bool IsRenewed()
        {
            Assert.All(damaged, node => Assert.NotEqual(DriveState.Recovering, node.Bays[0].State));
            return damaged.All(node => node.Bays[0] is { State: DriveState.Online, IsIndexDamaged: false });
        }
    });

    [Fact]
    public void Missed_write_is_healed_although_another_drive_has_lost_its_row() => Run(async () =>
    {
        _cluster.Nodes[0].Kill(losesPower: false);
        await PutAsync(_cluster.Nodes[1], 100);
        SimNode damaged = _cluster.Nodes[2];
        damaged.Kill(losesPower: false);
        Rot(damaged.Disks[0], IndexFamily.Heads);
        await _cluster.StartAllAsync(Timeout);

        await AwaitWholeAsync();
        Assert.All(_cluster.Disks, disk => Assert.Single(ReadShards(disk)));
    });

    private static void Rot(SimDisk disk, IndexFamily family)
    {
        IndexRow row = disk.Tables.Table(family)
            .Single(found => family == IndexFamily.Shards || found.Key[0] == (byte)RegisterSpace.Objects);
        disk.Tables.Replace(family, row, row with { IsRotten = true });
    }

    private static string[] ReadShards(SimDisk disk)
    {
        List<byte[]> shards = [.. disk.Tables.Table(IndexFamily.Shards).Select(row => row.Value)];
        foreach (var (path, file) in disk.Names.Files())
        {
            if (path.StartsWith("shards/", StringComparison.Ordinal))
            {
                shards.Add(new byte[file.Length]);
                file.Read(0, shards[^1]);
            }
        }

        return [.. shards.Select(bytes => Convert.ToHexString(bytes))];
    }

    private void Run(Func<Task> steps) => _world.Run(async () =>
    {
        _cluster = new SimCluster(_world, 3, 1, StoreMutation.None);
        await _cluster.StartAllAsync(Timeout);
        await AwaitWholeAsync();
        await _cluster.Nodes[0].CallAsync(store => store.CreateBucketAsync("bucket", default).AsTask());
        await _world.DelayAsync(Disasters.MarkDelay);
        await steps();
    });

    private async Task AwaitWholeAsync() =>
        Assert.True(await _cluster.TryAwaitAsync(() => _cluster.IsWhole, Timeout), _cluster.Condition());

    private async Task PutAsync(SimNode node, int size)
    {
        using SimBody body = new(_world, _world.Random, new Contents().Create(size), breaks: false);
        PutRequest request = new() { Bucket = "bucket", Key = "key" };
        Assert.True((await node.CallAsync(store => store.PutAsync(request, body, default).AsTask())).IsOk);
        await _world.DelayAsync(Disasters.MarkDelay);
    }
}
