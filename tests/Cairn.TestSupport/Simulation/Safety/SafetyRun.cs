using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Rebalance;
using Cairn.Objects.Safety;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Histories;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;

namespace Cairn.TestSupport.Simulation.Safety;

/// <summary>One seeded run that tests the claims of the safety model while faults last and while healing is in progress.</summary>
/// <remarks>
/// What must hold: whenever the model claims a margin, removing that much leaves every key readable or writable. After the faults,
/// every node claims the layout's full margin, so a model that claims nothing fails too. The history must be linearizable.
/// </remarks>
internal sealed class SafetyRun
{
    private const int Rounds = 3;

    /// <summary>The model does not cover younger writes, which may still be on their way to the last drives.</summary>
    private static readonly TimeSpan WriteAge = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan HealingLimit = TimeSpan.FromMinutes(30);

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly SimCluster _cluster;
    private readonly StoreWorkload _workload;
    private readonly StoreAudit _audit;
    private readonly LastingFaults _faults;
    private readonly ClaimCheck _claims;
    private BucketId _bucket;
    private bool _areClientsRunning;

    private SafetyRun(World world, StoreMutation mutation)
    {
        _world = world;
        _random = SimRandom.Named(world.Seed, "run");
        (int nodes, int drives) = _random.Pick([(1, 4), (2, 2), (3, 1), (3, 2), (4, 1), (4, 1), (4, 1), (4, 2), (5, 1)]);
        _cluster = new SimCluster(world, nodes, drives, mutation);
        _workload = new StoreWorkload
        {
            World = world,
            History = new ObjectHistory { OnEvent = text => world.Record("clients", text) },
            Store = new ClusterAccess(_cluster, "all"),
            IsVersioned = _random.Chance(0.3),
            Keys = ["a", "a/b", "b"],
            IsHot = _random.Chance(0.5),
            Sizes = [Contents.SmallestSize, 900, 20_000],
            PartSizes = [Contents.SmallestSize, 10_000],
            PartCounts = [1, 2],
            IsLossExcused = () => _areClientsRunning,
        };
        _audit = new StoreAudit(_workload);
        _faults = new LastingFaults(_cluster);
        _claims = new ClaimCheck(_cluster, _workload, _faults);
    }

    /// <exception cref="SimulationFailure">A rule was broken.</exception>
    public static OutcomeCounts Run(World world, StoreMutation mutation)
    {
        SafetyRun run = new(world, mutation);
        world.RunWorkload(run.RunAsync, isMutated: mutation != StoreMutation.None);
        return run._workload.Outcomes;
    }

    private async Task RunAsync()
    {
        await SetUpAsync();
        if (_random.Chance(0.4))
        {
            await RunClientsAsync("before the snapshot", faults: 0);
            _faults.TakeSnapshot();
        }

        for (int round = 1; round <= Rounds; round++)
        {
            await RunClientsAsync($"round {round}", faults: _random.PickWeighted([1, 4, 2]));
            await _world.DelayAsync(WriteAge);
            bool wereWritesHeldUp = _faults.AreWritesHeldUp;
            _faults.End(chance: 0.5);
            if (Excuse.WritesStillInFlight.UseIf(wereWritesHeldUp))
            {
                await _world.DelayAsync(WriteAge);
            }

            await CheckClaimAsync();
            _faults.End(chance: 1);
            if (_random.Chance(0.4))
            {
                await BecomeWholeAsync();
                await _world.DelayAsync(WriteAge);
                _faults.LoseDrive(await _random.Pick(_cluster.Nodes).ReadSafetyAsync());
                await _cluster.StartAllAsync(HealingLimit);
                await CheckClaimAsync();
            }

            await _cluster.StartAllAsync(HealingLimit);
        }

        await BecomeWholeAsync();
        await _audit.ReadAllAsync("auditor");
        await _audit.RunLastCalmPhaseAsync();
        await _audit.DecideAsync();
        _audit.Conclude();
    }

    private async Task SetUpAsync()
    {
        await BecomeWholeAsync();
        await _audit.CreateBucketAsync();
        SimNode first = _cluster.Nodes[0];
        await first.CallAsync(store => store.CreateBucketAsync(ClaimCheck.Bucket, CancellationToken.None).AsTask());
        ObjectResult<BucketDescription> bucket =
            await first.CallAsync(store => store.GetBucketAsync(StoreWorkload.Bucket, CancellationToken.None).AsTask());
        _bucket = bucket.Value!.Id;

        // With one drive of each node in every partition, zones move no data.
        if (_cluster is { Count: 4, Nodes: [{ Disks.Count: 1 }, ..] } && _random.Chance(0.5))
        {
            LayoutWish wish = new() { Zones = _cluster.Names.ToDictionary(name => name, _ => "zone" + _random.Next(3)) };
            await first.AdministerAsync(administration => administration.ApplyAsync(wish, null, CancellationToken.None));
        }
    }

    private async Task RunClientsAsync(string name, int faults)
    {
        _areClientsRunning = true;
        Task work = Task.WhenAll(Enumerable.Range(1, 2).Select(number => $"{name}, client {number}")
            .Select(client => new StoreClient(_workload, client, new ClusterAccess(_cluster, client)).RunAsync(_random.Between(3, 8))));
        if (faults > 0 && _cluster.Disks.Count() > 4 && _random.Chance(0.05))
        {
            await new ClusterLayout(_cluster).DisturbAsync(work);
        }

        for (int fault = 0; fault < faults; fault++)
        {
            await _world.DelayAsync(TimeSpan.FromMilliseconds(_random.Next(30)));
            _faults.Begin();
        }

        // Clients wait for a node as long as none is up.
        await Task.WhenAny(work, _world.DelayAsync(TimeSpan.FromMinutes(5)));
        if (!work.IsCompleted)
        {
            _faults.End(chance: 1);
        }

        await work;
        _areClientsRunning = false;
    }

    private async Task CheckClaimAsync()
    {
        await _world.DelayAsync(TimeSpan.FromMilliseconds(_random.Pick([0, 50, 500, 3_000, 15_000]) * _random.NextDouble()));
        SimNode[] running = [.. _cluster.Nodes.Where(node => node is { IsUp: true, Process.IsPaused: false })];
        if (running.Length > 0)
        {
            StoreSafety safety = await _random.Pick(running).ReadSafetyAsync();
            await _claims.RunAsync(safety, RegisterNames.OfObject(_bucket, _random.Pick(_workload.Keys)));
        }
    }

    private async Task BecomeWholeAsync()
    {
        await _cluster.StartAllAsync(HealingLimit);
        TimeSpan end = _world.Now + HealingLimit;
        while (await _cluster.TryAwaitAsync(() => _cluster.IsWhole, HealingLimit) && _world.Now < end)
        {
            StoreSafety[] all = await Task.WhenAll(_cluster.Nodes.Select(node => node.ReadSafetyAsync()));
            if (all.All(safety => safety.IsComplete && safety.Reads?.Drives == safety.Layout.StandardParity)
                && all.DistinctBy(safety => (safety.Reads, safety.Writes)).Count() == 1)
            {
                _faults.Disturbed.Clear();
                return;
            }

            await _world.DelayAsync(TimeSpan.FromSeconds(2));
        }

        throw _world.Fail("The nodes do not all claim the full margin after the faults:\n" + _cluster.Condition());
    }
}
