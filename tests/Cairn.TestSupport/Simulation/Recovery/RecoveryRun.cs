using Cairn.Drives.Bays;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;

namespace Cairn.TestSupport.Simulation.Recovery;

/// <summary>One seeded run in which an operator recovers a cluster from a disaster by the store's own advice.</summary>
/// <remarks>
/// What must hold: (1) neither the store nor its advice loses a version that had k intact shards; (2) an older state
/// returns only after a warning; (3) the run ends with a healthy store, or with a list of what is lost; (4) a write
/// that was acknowledged is readable at once after any loss that writes were claimed to survive.
/// Not checked: the log and the files of RocksDB, which the simulation lacks, and nodes that join or leave.
/// </remarks>
internal sealed class RecoveryRun
{
    private const string Salvage = "ends with salvage";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    /// <summary>Connections to a node that lost its power look alive until a deadline ends them.</summary>
    private static readonly TimeSpan SilenceEnd = TimeSpan.FromSeconds(12);

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly ClusterShape _shape;
    private readonly SimCluster _cluster;
    private readonly Dictionary<DriveId, SimDisk> _originals = [];
    private readonly LedgerClient _client;
    private readonly RecoveryOracle _oracle;
    private readonly SimOperator _operator;
    private readonly Complications _complications;
    private readonly OutcomeCounts _outcomes = new();
    private TimeSpan _lastStart;

    private RecoveryRun(World world, StoreMutation mutation)
    {
        _world = world;
        _random = SimRandom.Named(world.Seed, "run");
        _shape = ClusterShape.Pick(_random);
        _cluster = _shape.Create(world, mutation);
        _client = new LedgerClient(_cluster);
        _oracle = new RecoveryOracle(_cluster, _client);
        _operator = new SimOperator(_cluster, _client, _outcomes);
        _complications = new Complications(_cluster, _shape);
    }

    /// <exception cref="SimulationFailure">A rule was broken.</exception>
    public static OutcomeCounts Run(World world, StoreMutation mutation)
    {
        RecoveryRun run = new(world, mutation);
        world.RunWorkload(run.RunAsync, isMutated: mutation != StoreMutation.None);
        return run._outcomes;
    }

    private async Task RunAsync()
    {
        _world.Record("disaster", "awaits", _shape.ToString());
        await _world.DelayAsync(_shape.Age);
        Disasters disasters = new(_cluster, _client, _oracle, _complications);
        await disasters.StartAllAsync();
        foreach ((DriveBay bay, SimDisk disk) in _cluster.Nodes.SelectMany(node => node.Bays.Zip(node.Disks)))
        {
            _originals[bay.Id] = disk;
        }

        _world.NeedsOperator = true;
        _world.ExpectsFailure = failure => Excuse.JobRetries.UseIf(failure is HealInterruptedException
            || failure.Message.StartsWith("Cannot list the ", StringComparison.Ordinal));
        string disaster = await disasters.StrikeAsync();
        if (_cluster.Mutation.ErasesEarly)
        {
            _world.Root.Work.Start(() => EarlyErase.RunAsync(_cluster));
        }

        foreach (SimNode node in _cluster.Nodes.Where(node => !node.IsStarted).OrderBy(_ => _random.NextUInt64()))
        {
            await _world.DelayAsync(TimeSpan.FromMilliseconds(_random.Next(200)));
            node.Start();
        }

        _lastStart = _world.Now;
        string outcome = await RecoverAsync(disaster, disasters.HasRot);
        _outcomes.Count(disaster, outcome);
        _outcomes.Count(_complications.Describe(), outcome);
        _outcomes.Count("code", _shape.ToString());
        _oracle.CheckShards();
        await _world.DelayAsync(_lastStart + SilenceEnd - _world.Now);
        await _world.Excuses.RunCalmPhaseAsync(outcome == Salvage ? DemandAdviceAsync : _client.RunCalmAsync);
        _oracle.CheckShards();
    }

    // If the cluster has more drives than its code is wide, k drives can survive although some partition has fewer.
    private bool IsAnyPartitionLost()
    {
        StoreLayout layout = _cluster.Nodes.Select(node => node.LastLayout).MaxBy(known => known?.Epoch)!;
        bool[] hasSurvived = [.. layout.Drives.Select(drive => _cluster.Disks.Contains(_originals.GetValueOrDefault(drive.Id)))];
        return MarginNeeds.GetCodesInUse(layout, StorageClasses.Standard).Any(code => Enumerable.Range(0, StoreLayout.PartitionCount).Any(
            partition => layout.DrivesOf(partition)[..code.Total].ToArray().Count(drive => hasSurvived[drive]) < code.DataShards));
    }

    // A store that cannot be re-formed serves no requests. The nodes must still respond to the operator.
    private async Task DemandAdviceAsync()
    {
        if (!await _operator.HasAdviceAsync())
        {
            throw _world.Fail("A store that needs a salvage offers no remedy:\n" + _cluster.Condition());
        }
    }

    private async Task<string> RecoverAsync(string disaster, bool hasRot)
    {
        TimeSpan end = _world.Now + Timeout;
        int crashes = _random.PickWeighted([3, 1]);
        while (_world.Now < end)
        {
            await _world.DelayAsync(_random.Between(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(4)));
            _oracle.CheckShards();
            SimNode node = _random.Pick(_cluster.Nodes);
            if (crashes > 0 && node.IsUp && _random.Chance(0.3))
            {
                crashes--;
                node.Kill(losesPower: true);
                node.Start();
                _lastStart = _world.Now;
            }

            if (node.IsUp && _random.Chance(0.3))
            {
                await _oracle.ReadAllAsync(node);
            }

            if (node.IsUp && _random.Chance(0.1))
            {
                await _oracle.WriteAsync();
            }

            await _complications.ChangeLayoutAsync(chance: 0.05, mayWait: false);
            _complications.FreeDisks();
            bool hasActed = await _operator.TryActAsync();
            if (_complications.HasFullDisks)
            {
                continue;
            }

            if (_operator.IsSentToSalvage && IsAnyPartitionLost())
            {
                return Salvage;
            }

            if (!hasActed && await _operator.IsSatisfiedAsync(node, hasRot))
            {
                await _oracle.CheckEndAsync(node, _operator.Lost);
                if (!await _client.TryPutAsync(node, _random.Pick(_client.Keys)))
                {
                    throw _world.Fail("A write fails after the recovery.");
                }

                return _client.Slots.Exists(slot => slot.WasListedAsLost) ? "ends with a list" : "ends well";
            }
        }

        IEnumerable<string> problems = _cluster.Nodes.SelectMany(node => node.Bays).Select(bay =>
            $"{bay.Name}: damaged {bay.IsIndexDamaged} accepted {bay.Drive?.Marks.IsAccepted} {bay.Problem}");
        throw _world.Fail(
            $"No way out of {disaster} with {_shape}:\n{_cluster.Condition()}\n{string.Join('\n', problems)}");
    }
}
