using Cairn.TestSupport.Histories;
using Cairn.TestSupport.Simulation.Stores.Mutations;

namespace Cairn.TestSupport.Simulation.Stores;

/// <summary>One run of the store by seed: set up, clients against a nemesis, quiescence, checks.</summary>
/// <remarks>
/// What must hold: every answer fits an order of the operations (per key); every acknowledged byte is there at the end,
/// also after a loss of power, also with as many drives missing as parity covers; nobody wrote what is shown.
/// </remarks>
internal sealed class StoreRun
{
    private readonly World _world;
    private readonly SimRandom _random;
    private readonly SimStore _store;
    private readonly FaultPlan _plan;
    private readonly StoreWorkload _workload;
    private readonly Nemesis _nemesis;
    private readonly StoreAudit _audit;
    private readonly ChangeAudit _changes;
    private readonly bool _hasMemoryFaults;

    private StoreRun(World world, StoreMutation mutation, bool isLinked, bool isElastic, bool hasOrigins, bool hasMemoryFaults)
    {
        _world = world;
        _hasMemoryFaults = hasMemoryFaults;
        _random = SimRandom.Named(world.Seed, "run");
        bool isHunt = mutation != StoreMutation.None;
        // With one drive there is no order to break between drives.
        int[] shapes = isHunt ? [2, 3, 4, 4, 4, 4, 4, 6] : [1, 2, 3, 4, 4, 4, 4, 6];
        StoreShape shape = StoreShape.Of(_random.Pick(shapes), isElastic ? _random.Between(1, 3) : 0);
        _plan = FaultPlan.Draw(_random);
        _plan = _plan with { InodeShortages = !_plan.IsCalm && SimRandom.Named(world.Seed, "inodes").Chance(0.15) };
        if (isHunt)
        {
            // A broken commit order shows in writes of which only a part was done.
            _plan = _plan with { Kills = true, PowerLosses = true };
        }

        if (isElastic)
        {
            // A coordinator does not tell the others of drives that take the places of others: that is another layout.
            _plan = _plan with { Replacements = false, Swaps = false, Rot = false };
        }

        // Drawn apart: the other runs do not depend on it.
        bool hasLateReads = SimRandom.Named(world.Seed, "late reads").Chance(0.3);
        _plan = _plan with { LateReads = hasLateReads || mutation.NeedsLateReads };

        bool hasSnapshots = mutation.NeedsSnapshots || (!isHunt && SimRandom.Named(world.Seed, "snapshots").Chance(0.3));
        _plan = _plan with { Snapshots = hasSnapshots && !isElastic && !_plan.ExceedsParity };

        _store = new SimStore(world, shape, mutation)
        {
            HasLateReads = _plan.LateReads,
            Links = isLinked ? new SimLinks(world) : null,
            Elasticity = isElastic ? new SimElasticity(world, shape, mutation) : null,
        };
        _nemesis = new Nemesis(_store, _plan);
        // Hot: everybody at the same keys without a pause. The rest leaves time for repairs and timeouts in between.
        bool isHot = _random.Chance(isElastic ? 0.2 : isHunt ? 0.75 : 0.5);
        _workload = new StoreWorkload
        {
            World = world,
            History = new ObjectHistory { OnEvent = text => world.Record("clients", text) },
            Store = _store,
            IsVersioned = _random.Chance(0.4) || hasOrigins,
            HasOrigins = hasOrigins,
            Keys = [.. new[] { "a", "a/b", "a/c", "b", "b/", "zz" }.Take(isHot ? _random.Between(1, 2) : _random.Between(1, 6))],
            IsHot = isHot,
            // Where the layout changes, the first one may be refused for want of votes.
            HasAcls = !isElastic,
            // The largest body takes several batches, so that a rent can fail while others are being written.
            Sizes = [0, Contents.SmallestSize, 100, 900, 2_000, hasMemoryFaults ? 1_200_000 : 20_000],
            PartSizes = [Contents.SmallestSize, 500, 3_000, 10_000],
            PartCounts = [1, 1, 2, 3],
            IsLossExcused = () => _store.Links is { IsQuiet: false }
                || world.OnRent is not null
                || (isElastic && !_nemesis.IsOver)
                || (_plan.ExceedsParity && !_nemesis.IsOver) || _nemesis.IsBeyondFreshParity,
        };
        _audit = new StoreAudit(_workload);
        _changes = new ChangeAudit(_workload, _store);
    }

    /// <param name="world">Its seed decides the run.</param>
    /// <param name="mutation">A fault of the protocol, or none.</param>
    /// <param name="isLinked">The drives are behind links, over a network with faults.</param>
    /// <param name="isElastic">Several coordinators, and a layout that changes under them.</param>
    /// <param name="hasOrigins">Another store hands over versions.</param>
    /// <param name="hasMemoryFaults">Rents of pooled buffers fail, or cancel the requests in flight.</param>
    /// <exception cref="SimulationFailure">A rule was broken.</exception>
    public static OutcomeCounts Run(
        World world,
        StoreMutation mutation,
        bool isLinked = false,
        bool isElastic = false,
        bool hasOrigins = false,
        bool hasMemoryFaults = false)
    {
        var run = new StoreRun(world, mutation, isLinked, isElastic, hasOrigins, hasMemoryFaults);
        world.RunWorkload(run.RunAsync, isMutated: mutation != StoreMutation.None);
        return run._workload.Outcomes;
    }

    // Layouts take seconds to change, and histories are to last as long.
    private int DrawOperations() => _store.Elasticity is null ? _random.Between(5, 25) : _random.Between(10, 30);

    private async Task RunAsync()
    {
        await _store.StartAsync();
        await _audit.CreateBucketAsync();
        await _changes.FollowAsync();
        // What coordinators remember of a bucket they remember for a while.
        await _world.DelayAsync(_store.Elasticity is null ? TimeSpan.Zero : TimeSpan.FromSeconds(5));
        if (_hasMemoryFaults)
        {
            _world.Memory.Start();
        }

        int clients = _random.Between(1, 5);
        Task work = Task.WhenAll(Enumerable.Range(1, clients).Select(
            i => new StoreClient(_workload, "client " + i).RunAsync(DrawOperations())));
        Task cuts = _store.Links?.DisturbAsync(_store.Disks.Count) ?? Task.CompletedTask;
        Task following = _changes.RunAsync(work);
        Task changes = _store.Elasticity?.DisturbAsync(work) ?? Task.CompletedTask;
        await _nemesis.RunAsync(work);
        await work;
        _world.Memory.Stop();
        await changes;
        await following;
        _store.Links?.Quieten();
        await cuts;
        await _nemesis.HealAsync();
        if (_store.Elasticity is { } elasticity && !await elasticity.TrySettleAsync(TimeSpan.FromHours(1)))
        {
            throw _world.Fail("The layout does not come to rest: " + elasticity.Condition);
        }

        FinalChecks checks = new(_store, _nemesis, _audit, _changes, _random);
        await checks.AwaitQuiescenceAsync();
        await checks.RunAsync();
        await checks.ConcludeAsync();
    }
}
