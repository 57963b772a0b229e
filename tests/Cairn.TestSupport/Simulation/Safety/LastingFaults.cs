using Cairn.Objects.Safety;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;

namespace Cairn.TestSupport.Simulation.Safety;

/// <summary>Injects faults that last until they are ended, so that a claim can be tested in the state in which it was made.</summary>
/// <remarks>
/// Not here: random I/O errors, lossy links, and disks so slow that some calls time out. They can fail any request, whatever was
/// known a moment before.
/// </remarks>
internal sealed class LastingFaults(SimCluster cluster)
{
    private readonly World _world = cluster.World;
    private readonly SimRandom _random = SimRandom.Named(cluster.World.Seed, "lasting faults");
    private readonly List<(SimNode Node, Action End)> _active = [];
    private (SimNode Node, SimSnapshot Contents)? _snapshot;

    /// <summary>The nodes that have had a fault since the cluster was last whole. Their drives may lack data.</summary>
    public HashSet<SimNode> Disturbed { get; } = [];

    /// <summary>A paused node or a hanging disk will continue its writes when the fault ends.</summary>
    public bool AreWritesHeldUp => cluster.Nodes.Any(node => node.Process.IsPaused) || cluster.Disks.Any(disk => disk.Faults.IsHanging);

    public void Begin()
    {
        SimNode node = _random.Pick(cluster.Nodes);
        if (!node.IsUp || (cluster.Count > 1 && _active.Exists(fault => fault.Node == node)))
        {
            return;
        }

        SimDisk disk = _random.Pick(node.Disks.ToArray());
        Action end = _random.Next(cluster.Count > 1 ? 9 : 5) switch
        {
            0 => Remove(disk),
            1 => Hang(disk),
            2 => Fill(disk),
            3 => UseUpInodes(disk),
            4 => SlowDown(disk),
            5 or 6 => Kill(node),
            7 => Pause(node),
            _ => Cut(node),
        };
        _active.Add((node, end));
        Disturbed.Add(node);
    }

    /// <summary>Ends each fault with the given probability.</summary>
    public void End(double chance)
    {
        foreach ((SimNode Node, Action End) fault in _active.Where(_ => _random.Chance(chance)).ToArray())
        {
            _active.Remove(fault);
            fault.End();
        }
    }

    /// <summary>Takes a snapshot of a disk, to which <see cref="LoseDrive"/> may return it later.</summary>
    public void TakeSnapshot()
    {
        SimNode node = _random.Pick(cluster.Nodes);
        _snapshot = (node, _random.Pick(node.Disks.ToArray()).TakeSnapshot());
    }

    /// <summary>Replaces a disk by its old snapshot or by an empty disk, if the store claims to survive the loss of a drive.</summary>
    public void LoseDrive(StoreSafety safety)
    {
        SimNode node = _snapshot?.Node ?? _random.Pick(cluster.Nodes);
        if (safety.Reads is not { Drives: > 0 } || safety.Writes is not { Drives: > 0 } || _active.Count > 0 || !node.IsUp)
        {
            return;
        }

        node.Kill(losesPower: _random.Chance(0.5));
        if (_snapshot is { } snapshot)
        {
            snapshot.Contents.Restore();
        }
        else
        {
            node.Replace(_random.Next(node.Disks.Count));
        }

        _snapshot = null;
        Disturbed.Add(node);
        node.Start();
    }

    private static Action Remove(SimDisk disk)
    {
        disk.Remove();
        return () =>
        {
            if (!disk.IsPresent)
            {
                disk.Return();
            }
        };
    }

    private Action Hang(SimDisk disk)
    {
        _world.Record(disk.Name, "hangs");
        disk.Faults.Hang();
        return disk.Faults.Release;
    }

    private Action Fill(SimDisk disk)
    {
        _world.Record(disk.Name, "runs full");

        // The free space is within the reserve. The model says nothing about an object that is larger than the free space.
        disk.CapacityBytes = disk.UsedBytes + _random.Next(64 << 10);
        return () => disk.CapacityBytes = SimDisk.Unlimited;
    }

    private Action UseUpInodes(SimDisk disk)
    {
        disk.LeaveInodes(_random.Pick([0, 10]));
        return () => disk.Faults.InodeLimit = 0;
    }

    private Action SlowDown(SimDisk disk)
    {
        _world.Record(disk.Name, "slow");
        disk.Faults.Slowness = _random.Pick([5, 50]);
        return () => disk.Faults.Slowness = 1;
    }

    private Action Kill(SimNode node)
    {
        node.Kill(losesPower: _random.Chance(0.5));
        return node.Start;
    }

    private static Action Pause(SimNode node)
    {
        node.Process.Pause();
        return node.Process.Resume;
    }

    private Action Cut(SimNode node)
    {
        string[] others = [.. cluster.Nodes.Where(other => other != node).Select(other => other.Address.Host)];
        string[] cut = _random.Chance(0.5) ? others : [_random.Pick(others)];
        (string From, string To)[] links =
        [
            .. cut.SelectMany(other => new[] { (From: node.Address.Host, To: other), (From: other, To: node.Address.Host) })
                .Where(link => !cluster.Network.Faults.IsCut(link.From, link.To)),
        ];
        Array.ForEach(links, link => cluster.Network.Faults.Cut(link.From, link.To));
        return () => Array.ForEach(links, link => cluster.Network.Faults.Mend(link.From, link.To));
    }
}
