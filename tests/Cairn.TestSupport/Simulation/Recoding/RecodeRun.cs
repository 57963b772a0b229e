using Cairn.Cluster.Transport;
using Cairn.Objects.Changes;
using Cairn.Objects.Layout;
using Cairn.Objects.Store;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Encryption;
using Cairn.TestSupport.Histories;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;

namespace Cairn.TestSupport.Simulation.Recoding;

/// <summary>Changes the erasure code once or twice, under three coordinators, clients and faults.</summary>
/// <remarks>
/// What must hold: everything that StoreRun checks, with as many drives missing as the last code covers. The change
/// ends, and leaves every value on every position with the new code. Archived versions stay as they were. In a run
/// without faults, every request is served, and the change log reports nothing about the archive.
/// See: docs/design/code-change.md.
/// </remarks>
internal sealed class RecodeRun
{
    private static readonly TimeSpan ChangeLimit = TimeSpan.FromMinutes(20);
    private static readonly TimeSpan LongestStall = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RepairDelay = TimeSpan.FromSeconds(2);

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly RunKind _kind;
    private readonly SimElasticity _layouts;
    private readonly SimStore _store;
    private readonly CodeAdministrator _administrator;
    private readonly CriticalMoments _moments;
    private readonly Nemesis _nemesis;
    private readonly StoreWorkload _workload;
    private Task _change = Task.CompletedTask;
    private Ballot? _archived;

    private RecodeRun(World world, StoreMutation mutation)
    {
        _world = world;
        _random = SimRandom.Named(world.Seed, "run");
        _kind = mutation == StoreMutation.None ? (RunKind)_random.PickWeighted([15, 10, 75]) : RunKind.Faults;
        CodeScript script = CodeScript.Draw(_random);
        _layouts = new SimElasticity(world, script.Shape, mutation, DrawTiming());
        _store = new SimStore(world, script.Shape, mutation)
        {
            Elasticity = _layouts,
            HasLateReads = HasFaults && _random.Chance(0.2),
            MasterKeys = new TestMasterKeys("simulation", "key"),
        };
        _administrator = new CodeAdministrator(_store, script);
        _moments = new CriticalMoments(world, _layouts);
        _nemesis = new Nemesis(_store, DrawFaults()) { GetCodes = () => _administrator.CodesLeft };
        _workload = new StoreWorkload
        {
            World = world,
            History = new ObjectHistory { OnEvent = text => world.Record("clients", text) },
            Store = _store,
            IsVersioned = _random.Chance(0.4),
            Keys = [.. new[] { "a", "a/b", "b" }.Take(IsCalm ? 3 : _random.Between(1, 3))],
            IsHot = true,
            HasEncryption = true,
            MustServe = IsCalm,
            StallAsync = StallAsync,

            // The shards of 3,000 bytes move from files into records, or back, in most changes.
            Sizes = [0, Contents.SmallestSize, 900, 3_000, 14_000],
            PartSizes = [Contents.SmallestSize, 3_000, 14_000],
            PartCounts = [1, 2, 2],
            IsLossExcused = () => !IsCalm && !_nemesis.IsOver,
        };
        _workload.Outcomes.Count("runs", script.ToString());
        world.Record("run", script.ToString(), _kind.ToString());
    }

    private enum RunKind
    {
        Calm,
        InterruptedSwap,
        Faults,
    }

    private bool IsCalm => _kind == RunKind.Calm;

    private bool HasFaults => _kind == RunKind.Faults;

    /// <param name="world">Its seed decides the run.</param>
    /// <param name="mutation">A fault of the protocol, or none.</param>
    /// <exception cref="SimulationFailure">A rule was broken.</exception>
    public static OutcomeCounts Run(World world, StoreMutation mutation)
    {
        RecodeRun run = new(world, mutation);
        world.RunWorkload(run.RunAsync, isMutated: mutation != StoreMutation.None);
        return run._workload.Outcomes;
    }

    private LayoutTiming DrawTiming() => new(
        TimeSpan.FromMilliseconds(_random.Pick([50, 100, 300])),
        TimeSpan.FromMilliseconds(_random.Pick([300, 1_000, 4_000])),
        TimeSpan.FromSeconds(_random.Pick([5, 30])))
    {
        Batches = [StoreLayout.PartitionCount / 2, StoreLayout.PartitionCount],
        Rest = TimeSpan.FromSeconds(1),
        DoAllSleep = false,
        HasStraggler = HasFaults,
    };

    // A swap needs a layout that the coordinators agree on, and the final scrub covers only a single coordinator.
    private FaultPlan DrawFaults() => !HasFaults
        ? new FaultPlan()
        : FaultPlan.Draw(_random) with { Swaps = false, Rot = false, SpaceShortages = _random.Chance(0.25) };

    private async Task RunAsync()
    {
        PieceAudit pieces = new(_store);
        StoreAudit audit = new(_workload);
        Archive archive = new(_workload);
        ChangeAudit changes = new(_workload, _store) { OtherChange = OnArchiveChange };
        _layouts.Calls.AreLate = false;
        await _store.StartAsync();
        await audit.CreateBucketAsync();

        // Features are enabled first, because a node that confirms one must use it at once, and the straggler does not.
        const StoreFeature All = (StoreFeature)ProtocolRange.WithCodeChanges;
        await _store.CallAsync(store => store.RequireAsync(All, CancellationToken.None));
        await changes.FollowAsync();
        await archive.FillAsync();
        await _world.DelayAsync(TimeSpan.FromSeconds(5));
        _archived = pieces.HighestBallot;

        await ChangeCodeAsync(changes, archive);
        FinalChecks checks = new(_store, _nemesis, audit, changes, _random)
        {
            ReadMoreAsync = archive.CheckAsync,
            ShortestWait = TimeSpan.FromSeconds(5),
        };
        await checks.AwaitQuiescenceAsync();
        await _store.TryAwaitAsync(() => _store.IsEveryoneIdle, ChangeLimit);
        await pieces.CheckAsync(_workload.Outcomes);
        await archive.CompleteUploadAsync();
        await checks.RunAsync();
        await pieces.CheckSpaceAsync();
        await checks.ConcludeAsync();
    }

    private async Task ChangeCodeAsync(ChangeAudit changes, Archive archive)
    {
        _world.Root.Work.Start(_moments.WatchAsync);
        _layouts.IsCalm = !HasFaults;
        _layouts.Calls.AreLate = _random.Chance(0.5);
        _change = Task.WhenAny(ChangeLaterAsync(), _world.DelayAsync(ChangeLimit)).Unwrap();
        int clients = IsCalm ? _workload.Keys.Count : _random.Between(2, 4);
        Task work = Task.WhenAll(Enumerable.Range(0, clients).Select(RunClientAsync));
        Task faults = _kind == RunKind.InterruptedSwap
            ? new SwapInterruption(_store, archive, _administrator.CodesLeft).RunAsync(_archived!.Value, _change)
            : StrikeAsync();
        await Task.WhenAll(work, changes.RunAsync(work), faults, CutAsync(), _change);
        _layouts.IsCalm = true;
        _layouts.Calls.AreLate = false;
        await _nemesis.HealAsync();
        if (_administrator.CodesLeft.Count() > 1)
        {
            throw _world.Fail("The change of the code does not end: " + _layouts.Condition);
        }
    }

    // The clients write something first.
    private async Task ChangeLaterAsync()
    {
        await _world.DelayAsync(_random.Between(TimeSpan.Zero, 2 * _layouts.Timing.Slowest));
        await _administrator.RunAsync();
    }

    private async Task RunClientAsync(int number)
    {
        StoreClient client = new(_workload, "client " + number)
        {
            Keys = IsCalm ? [_workload.Keys[number]] : _workload.Keys,
        };
        Task moment = Task.CompletedTask;
        while (moment.IsCompleted)
        {
            moment = _moments.Next;
            await _moments.ScatterAsync(_random);
            for (int count = _random.Between(1, 2); count > 0; count--)
            {
                string began = DescribeStage();
                await client.RunAsync(1);
                _workload.Outcomes.Count("operations that begin", began);
                _workload.Outcomes.Count("operations that span", "two stages", began == DescribeStage() ? 0 : 1);
            }

            await Task.WhenAny(moment, _change);
        }
    }

    private string DescribeStage() =>
        _layouts.Agreed.CodeChange?.Stage.ToString()
        ?? (_layouts.Agreed.Progress.CodeEpoch == 0 ? "Before" : "Complete");

    private async Task StallAsync()
    {
        if (_change.IsCompleted || !_random.Chance(0.15))
        {
            return;
        }

        Task limit = Task.WhenAny(_change, _world.DelayAsync(LongestStall));
        for (int moments = _random.Between(1, 6); moments > 0; moments--)
        {
            await Task.WhenAny(_moments.Next, limit);
        }

        await _moments.ScatterAsync(_random);
    }

    // The change needs every drive, so a drive that holds it up is put back.
    private async Task StrikeAsync()
    {
        while (!_change.IsCompleted)
        {
            Task moment = _moments.Next;
            await Task.WhenAny(moment, _change, _world.DelayAsync(RepairDelay));
            if (!moment.IsCompleted)
            {
                _nemesis.Repair();
            }
            else if (_random.Chance(0.4))
            {
                await _moments.ScatterAsync(_random);
                await _nemesis.StrikeOnceAsync();
            }
        }
    }

    private async Task CutAsync()
    {
        LinkCuts cuts = new(_store);
        double chance = !HasFaults ? 0 : _random.Pick([0, 0.3, 0.7]);
        while (!_change.IsCompleted)
        {
            await Task.WhenAny(_moments.Next, _change);
            if (_random.Chance(chance))
            {
                await cuts.CutOnceAsync();
            }
        }
    }

    // After a fault, a value may be settled again, and the change log then reports it once more.
    private void OnArchiveChange(ObjectChange change)
    {
        if (change.Key == Archive.OpenKey || !(change.Ballot > _archived))
        {
            return;
        }

        if (!Excuse.ChangeReportedAgain.UseIf(!IsCalm))
        {
            throw _world.Fail($"The change log reports {change.Key} {change.Version}, which no client has changed.");
        }
    }
}
