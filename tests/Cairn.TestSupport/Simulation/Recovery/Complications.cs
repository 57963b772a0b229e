using Cairn.Objects.Layout;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Drives;

namespace Cairn.TestSupport.Simulation.Recovery;

/// <summary>Changes the layout and fills disks before, during and after a disaster.</summary>
/// <remarks>Neither destroys a shard, so the oracle demands as much with them as without them.</remarks>
internal sealed class Complications
{
    // Two changes can return a partition to a drive at another position. Each one needs an expensive plan.
    private const int MaxChanges = 3;

    private static readonly TimeSpan MoveTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MaxFullTime = TimeSpan.FromSeconds(40);

    private readonly SimCluster _cluster;
    private readonly World _world;
    private readonly SimRandom _random;
    private readonly ClusterLayout? _layout;
    private readonly bool _fillsDisks;
    private int _changes;
    private TimeSpan _fullUntil;

    public Complications(SimCluster cluster, ClusterShape shape)
    {
        _cluster = cluster;
        _world = cluster.World;
        _random = SimRandom.Named(_world.Seed, "complications");
        _fillsDisks = _random.Chance(0.25);
        if (shape.HasSpareDrives)
        {
            int drives = cluster.Disks.Count();
            ErasureCode wide = new((byte)(drives - (drives / 2)), (byte)(drives / 2));
            _layout = new ClusterLayout(cluster) { Code = _random.Chance(0.2) ? wide : null };
        }
    }

    public bool HasFullDisks => _cluster.Disks.Any(disk => disk.CapacityBytes < SimDisk.Unlimited);

    /// <summary>Names what this run has met, for the statistics of a sweep.</summary>
    public string Describe() =>
        (_changes > 0 ? "layout changes" : "one layout") + (_fullUntil > TimeSpan.Zero ? " and full disks" : "");

    /// <summary>May begin a change of the layout, and may wait for its end.</summary>
    public async Task ChangeLayoutAsync(double chance, bool mayWait)
    {
        if (_layout is null || _changes == MaxChanges || !_random.Chance(chance))
        {
            return;
        }

        _changes++;
        if (Excuse.LayoutRequestFails.UseIf(!await _layout.TryChangeAsync()))
        {
            return;
        }

        await _world.DelayAsync(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(3)));
        if (mayWait && _random.Chance(0.6))
        {
            await _cluster.TryAwaitAsync(_layout.IsAtRest, MoveTimeout);
        }
    }

    /// <summary>May let another application take the free space of some disks, and part or all of their reserve.</summary>
    public void FillDisks(double chance)
    {
        if (!_fillsDisks || !_random.Chance(chance))
        {
            return;
        }

        SimDisk[] disks = [.. _cluster.Disks.OrderBy(_ => _random.NextUInt64())];
        long reserve = SimDrive.Options.ReserveBytes;
        foreach (SimDisk disk in disks.Take(_random.Pick([1, 1, disks.Length / 2, disks.Length])))
        {
            disk.CapacityBytes = disk.UsedBytes + _random.Pick([0, 4_000, reserve / 2, reserve, reserve + 4_000]);
            _world.Record(disk.Name, "runs full", "", disk.FreeBytes);
        }

        _fullUntil = _world.Now + _random.Between(TimeSpan.Zero, MaxFullTime);
    }

    /// <summary>Gives the disks their space back once their time is over.</summary>
    public void FreeDisks()
    {
        foreach (SimDisk disk in _cluster.Disks.Where(disk => disk.CapacityBytes < SimDisk.Unlimited && _world.Now >= _fullUntil))
        {
            disk.CapacityBytes = SimDisk.Unlimited;
            _world.Record(disk.Name, "has space again");
        }
    }
}
