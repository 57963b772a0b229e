using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Layout;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;

namespace Cairn.TestSupport.Simulation.Recovery;

/// <summary>The faults of the workload "recovery". Each one begins with a healthy cluster that holds data.</summary>
internal sealed class Disasters(SimCluster cluster, LedgerClient client, RecoveryOracle oracle, Complications complications)
{
    /// <summary>After this time, marks cover a write. The store may not detect a younger snapshot.</summary>
    public static readonly TimeSpan MarkDelay = TimeSpan.FromSeconds(2.5);

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(1);

    private readonly World _world = cluster.World;
    private readonly SimRandom _random = SimRandom.Named(cluster.World.Seed, "disasters");
    private readonly DiskDamage _damage = new(cluster, client);

    // The disks that do not know the present, with the time of their state.
    private readonly Dictionary<SimDisk, TimeSpan> _outdated = [];

    /// <summary>The disaster has flipped bits, which the store notices only when it reads them.</summary>
    public bool HasRot { get; private set; }

    /// <summary>Starts the nodes that are down, and waits until the cluster is healthy.</summary>
    public async Task StartAllAsync()
    {
        await cluster.StartAllAsync(StartTimeout);
        if (!await cluster.TryAwaitAsync(() => cluster.IsWhole, StartTimeout))
        {
            throw _world.Fail("The cluster is not healthy after a restart:\n" + cluster.Condition());
        }
    }

    /// <summary>Injects one disaster, and returns its name. The nodes that it has stopped stay down.</summary>
    public async Task<string> StrikeAsync()
    {
        await WriteAsync(share: 0.9);
        await complications.ChangeLayoutAsync(chance: 0.6, mayWait: true);
        ReadOnlySpan<int> weights = cluster.Count == 1 ? [2, 2, 5, 2, 0] : [4, 3, 6, 2, 1];
        (string Name, Func<Task> RunAsync) disaster = _random.PickWeighted(weights) switch
        {
            0 => ("claimed loss", LoseWhatIsClaimedAsync),
            1 => ("lost nodes", LoseNodesAsync),
            2 => ("snapshots", RestoreSnapshotsAsync),
            3 => ("stale files and rot", DamageAsync),
            _ => ("clone", AdmitCloneAsync),
        };
        _world.Record("disaster", disaster.Name);
        await disaster.RunAsync();
        oracle.TakeStock(cluster.Disks.Max(disk => _outdated.GetValueOrDefault(disk, _world.Now)));
        complications.FillDisks(chance: 0.7);
        return disaster.Name;
    }

    // The loss comes at the instant of an acknowledgment, while other writes are under way and one link lags.
    private async Task LoseWhatIsClaimedAsync()
    {
        SimNode[] nodes = Shuffle(cluster.Nodes);
        Margin claim = (await nodes[0].ReadSafetyAsync()).Writes
            ?? throw _world.Fail("A healthy cluster claims no margin for writes.");
        if (nodes.Length > 1 && _random.Chance(0.6))
        {
            cluster.Network.Faults.Cut(nodes[0].Address, nodes[^1].Address);
            TimeSpan lag = TimeSpan.FromMilliseconds(_random.Pick([30, 200, 2_000]));
            cluster.Network.After(lag, cluster.Network.Faults.MendAll);
        }

        Task[] writes = [.. client.Keys.Select(key => client.TryPutAsync(_random.Pick([nodes[0], .. nodes]), key))];
        TimeSpan began = _world.Now;
        await _random.Pick(writes);

        // A coordinator also stops waiting for a node whose probe has failed, which can happen before its patience ends.
        bool hasStalled = _world.Now - began >= SpareShards.Patience / 2;
        SimDisk[] lost = [.. Shuffle(cluster.Disks).Take(claim.Drives)];
        if (claim.Nodes > 0 && _random.Chance(0.75))
        {
            lost = [.. nodes.Take(claim.Nodes).SelectMany(node => node.Disks)];
            Array.ForEach(lost, KillOwner);
        }

        Array.ForEach(lost, disk => disk.Remove());
        cluster.Network.Faults.MendAll();
        await Task.WhenAll(writes);

        // The link that lagged may still be retransmitting, which would be a second failure for the nodes at its ends.
        await oracle.CheckServedAsync(nodes[nodes.Length / 2], "after a loss within the claim", hasStalled);
        if (_random.Chance(0.5))
        {
            Array.ForEach(lost, KillOwner);
        }

        Array.ForEach(lost, Replace);
    }

    private async Task LoseNodesAsync()
    {
        complications.FillDisks(chance: 0.5);
        await MissWritesAsync(chance: 0.3);
        Task writes = await BeginWritesAsync();
        SimDisk[][] units = PickUnits();
        int count = _random.Chance(0.6) ? units.Length / 2 : _random.Between(1, units.Length - 1);
        Array.ForEach([.. units.Take(count).SelectMany(unit => unit)], Destroy);
        if (_random.Chance(0.5))
        {
            KillAll();
        }

        await writes;
        Rot(chance: 0.2);
    }

    private async Task RestoreSnapshotsAsync()
    {
        SimDisk[][] units = PickUnits();
        int count = _random.Pick([1, units.Length / 2, units.Length, units.Length, _random.Between(1, units.Length)]);
        List<(SimDisk Disk, SimSnapshot Snapshot, TimeSpan Taken)> snapshots = [];
        for (int unit = 0; unit < count; unit++)
        {
            snapshots.AddRange(units[unit].Select(disk => (disk, disk.TakeSnapshot(), GetTimeOfState(disk))));
            if (unit == count - 1 || _random.Chance(2.5 / units.Length))
            {
                Excuse.SnapshotTooRecent.Use();
                await complications.ChangeLayoutAsync(chance: 0.6, mayWait: true);
                await complications.ChangeLayoutAsync(chance: 0.3, mayWait: true);
                complications.FillDisks(chance: 0.2);
                await WriteAsync(share: 0.4);
            }
        }

        await MissWritesAsync(chance: 0.15);
        if (_random.Chance(0.5))
        {
            KillAll();
        }

        foreach (SimDisk disk in cluster.Disks.Where(disk => disk.FrozenSince is not null))
        {
            _outdated.TryAdd(disk, GetTimeOfState(disk));
        }

        foreach ((SimDisk disk, SimSnapshot snapshot, TimeSpan taken) in snapshots)
        {
            KillOwner(disk);
            SimDisk newer = disk.Copy();
            snapshot.Restore();
            _outdated[disk] = taken;
            if (_random.Chance(0.15))
            {
                DiskDamage.AddStaleFiles(disk, newer);
            }
        }

        if (_random.Chance(0.15))
        {
            Array.ForEach(_random.Pick(units), Destroy);
        }

        Rot(chance: 0.5);
    }

    // A disk that can record nothing is no witness of later writes. Its last marks cover those that are MarkDelay older.
    private TimeSpan GetTimeOfState(SimDisk disk) => disk.FrozenSince - MarkDelay ?? _world.Now;

    private async Task DamageAsync()
    {
        SimDisk[] copies = [.. cluster.Disks.Select(disk => disk.Copy())];
        await complications.ChangeLayoutAsync(chance: 0.6, mayWait: true);
        complications.FillDisks(chance: 0.5);
        await WriteAsync(share: 0.6);
        await MissWritesAsync(chance: 0.3);
        Task writes = await BeginWritesAsync();
        KillAll();
        await writes;
        foreach ((SimDisk disk, SimDisk copy) in cluster.Disks.Zip(copies))
        {
            DiskDamage.AddStaleFiles(disk, copy);
        }

        Rot(chance: 1);
    }

    // A copy of the cluster runs as a rehearsal. Later, one of its machines replaces the original for a while.
    private async Task AdmitCloneAsync()
    {
        SimNode[] nodes = Shuffle(cluster.Nodes);
        SimSnapshot[] production = StopAndCopy(cluster.Disks);
        await StartAllAsync();
        for (int round = _random.Between(1, 3); round > 0; round--)
        {
            LedgerSlot slot = _random.Pick(client.Slots);
            await nodes[0].CallAsync(
                store => store.DeleteAsync(client.Bucket, slot.Key, slot.Version, null, default).AsTask());
            await _world.DelayAsync(MarkDelay);
        }

        KillAll();
        SimSnapshot[] clone = StopAndCopy(nodes[0].Disks);
        Array.ForEach(production, snapshot => snapshot.Restore());
        await StartAllAsync();
        await WriteAsync(share: 0.4);

        SimSnapshot[] original = StopAndCopy(nodes[0].Disks);
        Array.ForEach(clone, snapshot => snapshot.Restore());
        _world.Record("disaster", "starts the clone of", nodes[0].Name);
        nodes[0].Start();
        await _world.DelayAsync(_random.Between(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(15)));
        await oracle.CheckServedAsync(nodes[1], "beside a clone");
        if (!await client.TryPutAsync(nodes[1], client.Keys[0]))
        {
            throw _world.Fail("A write fails beside a clone.");
        }

        KillOwner(nodes[0].Disks[0]);
        Array.ForEach(original, snapshot => snapshot.Restore());
    }

    private async Task WriteAsync(double share)
    {
        await client.ChangeAsync(share);
        await _world.DelayAsync(MarkDelay);
    }

    // Returns at a moment at which the writes have reached only some drives.
    private async Task<Task> BeginWritesAsync()
    {
        Task writes = client.ChangeAsync(share: 0.5);
        await _world.DelayAsync(_random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(15)));
        return writes;
    }

    private async Task MissWritesAsync(double chance)
    {
        if (cluster.Count > 1 && _random.Chance(chance))
        {
            SimNode node = _random.Pick(cluster.Nodes);
            node.Kill(losesPower: false);
            foreach (SimDisk disk in node.Disks)
            {
                _outdated[disk] = _world.Now;
            }

            await WriteAsync(share: 0.5);
        }
    }

    private void Rot(double chance)
    {
        if (_random.Chance(chance))
        {
            HasRot = true;
            _damage.RotShards();
        }

        if (_random.Chance(chance / 4))
        {
            HasRot = true;
            _damage.RotIndex();
        }
    }

    // Disks fail or are restored either node by node or one by one.
    private SimDisk[][] PickUnits() => cluster.Count > 1 && _random.Chance(0.8)
        ? Shuffle(cluster.Nodes.Select(node => node.Disks.ToArray()))
        : Shuffle(cluster.Disks.Chunk(1));

    private SimSnapshot[] StopAndCopy(IEnumerable<SimDisk> disks)
    {
        SimDisk[] copied = [.. disks];
        Array.ForEach(copied, KillOwner);
        return [.. copied.Select(disk => disk.TakeSnapshot())];
    }

    private void Destroy(SimDisk disk)
    {
        KillOwner(disk);
        Replace(disk);
    }

    private void Replace(SimDisk disk)
    {
        SimNode node = GetOwner(disk);
        int place = node.Disks.IndexOf(disk);
        node.Replace(place);
        _outdated[node.Disks[place]] = TimeSpan.Zero;
    }

    private void KillAll() => Array.ForEach([.. cluster.Disks], KillOwner);

    private void KillOwner(SimDisk disk)
    {
        if (GetOwner(disk) is { IsStarted: true } node)
        {
            node.Kill(losesPower: _random.Chance(0.5));
        }
    }

    private SimNode GetOwner(SimDisk disk) => cluster.Nodes.First(node => node.Disks.Contains(disk));

    private T[] Shuffle<T>(IEnumerable<T> items) => [.. items.OrderBy(_ => _random.NextUInt64())];
}
