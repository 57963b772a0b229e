using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Fencing;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Cairn.Objects.Store;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Stores.Mutations;

namespace Cairn.TestSupport.Simulation.Stores;

/// <summary>The layout that all agree on, and nodes that learn of it each at its own time.</summary>
/// <remarks>
/// Purpose: several coordinators over the same drives, one layout apart or more, some asleep with calls on their way. Each
/// drive is a node of its own with its own fence; the first nodes are coordinators too, with a mover each.
/// What it leaves out: the agreement itself, which is one variable here, and the network between nodes.
/// </remarks>
internal sealed class SimElasticity : ILayoutRegister
{
    private const int Coordinators = 3;

    // Each plan costs some ten milliseconds, which is much for a run.
    private const int UsualPlans = 4;
    private const int DensePlans = 40;
    private const double DenseChance = 0.25;

    private readonly World _world;
    private readonly StoreShape _shape;
    private readonly StoreMutation _mutation;
    private readonly SimRandom _random;
    private readonly int _mostPlans;
    private readonly SimSignal _changed = new();
    private List<SimLayoutNode> _nodes = [];
    private IReadOnlyList<DriveId> _ids = [];

    /// <param name="world">Its seed decides the run.</param>
    /// <param name="shape">The drives and the first layout.</param>
    /// <param name="mutation">A fault of the protocol, or none.</param>
    /// <param name="timing">If null, the timing is drawn.</param>
    public SimElasticity(World world, StoreShape shape, StoreMutation mutation, LayoutTiming? timing = null)
    {
        _world = world;
        _shape = shape;
        _mutation = mutation;
        _random = SimRandom.Named(world.Seed, "elasticity");
        Agreed = shape.FirstLayout;
        // Layouts that hardly ever rest: a hundred epochs and more in a run, many of them while one client waits. Drawn
        // apart, so that the other runs do not depend on it.
        bool isDense = SimRandom.Named(world.Seed, "density").Chance(DenseChance);
        _mostPlans = isDense ? DensePlans : UsualPlans;
        Timing = timing ?? new LayoutTiming(
            TimeSpan.FromMilliseconds(_random.Pick<int>(isDense ? [5, 20, 50] : [50, 200, 1_000])),
            TimeSpan.FromMilliseconds(_random.Pick([300, 4_000, 25_000])),
            TimeSpan.FromSeconds(_random.Pick([5, 30])));
    }

    public LayoutTiming Timing { get; }

    /// <summary>No node begins to sleep or to lag.</summary>
    public bool IsCalm { get; set; } = true;

    /// <summary>Completes when the next layout is agreed.</summary>
    public Task NextChange => _changed.Next;

    /// <summary>Sees the calls of all coordinators to the drives.</summary>
    public CallWatch Calls { get; } = new();

    /// <summary>The nodes that coordinate requests, in the process that was started last.</summary>
    public IEnumerable<SimLayoutNode> CoordinatingNodes => _nodes.Where(node => node.Store is not null);

    public StoreLayout Agreed { get; private set; }

    /// <summary>For a failure report.</summary>
    public string Condition => $"epoch {Agreed.Epoch}, floor {Agreed.Progress.Floor}, {Agreed.Progress.Joints.Count} joint, "
        + $"{Agreed.Progress.Leftovers.Count} left over{DescribeCode(Agreed)}; "
        + string.Join(", ", _nodes.Select(node => $"{node.Name}: {node.Epoch}/{node.Floor}{(node.IsAsleep ? " asleep" : "")}"));

    /// <summary>Opens the coordinators, which learn the agreed layout first, as nodes that start do.</summary>
    public async Task<IReadOnlyList<ObjectStore>> OpenAsync(
        SimProcess process, IReadOnlyList<IDrive> drives, Func<StoreLayout, IReadOnlyList<IDrive>, ObjectStore> open)
    {
        _ids = [.. drives.Select(drive => drive.Id)];
        TakeReplacements();
        _nodes = [.. drives.Select((_, index) =>
            new SimLayoutNode(StoreShape.NodeAt(index), new EpochFence(), Agreed.Epoch))];
        foreach (SimLayoutNode node in _nodes)
        {
            node.Fence.Know(Agreed.CallEpoch);
            await node.Fence.RaiseAsync(FloorOf(Agreed), CancellationToken.None);
            node.Floor = Agreed.Progress.Floor;
        }

        List<ObjectStore> stores = [];
        for (int index = 0; index < Math.Min(Coordinators, _nodes.Count); index++)
        {
            SimLayoutNode node = _nodes[index];
            node.Reached = [.. drives.Select((drive, other) =>
                new SimCall(new FencedDrive(drive, _nodes[other].Fence), node, Calls, process, _random))];
            node.Store = open(SeenBy(index, Agreed), ThoseIn(Agreed, node.Reached));
            Start(process, index);
            stores.Add(node.Store);
        }

        for (int index = 0; index < _nodes.Count; index++)
        {
            int number = index;
            process.Work.Start(() => FollowAsync(process, number));
            if (Timing.DoAllSleep || index < Coordinators)
            {
                process.Work.Start(() => DozeAsync(process, _nodes[number]));
            }
        }

        return stores;
    }

    public ValueTask<StoreLayout?> ReadAsync(CancellationToken cancellationToken) => new(Agreed);

    public async ValueTask<bool> TryChangeAsync(
        StoreLayout present, StoreLayout successor, CancellationToken cancellationToken)
    {
        await _world.DelayAsync(_random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(50)));

        // A spare disk may have been replaced since the change was planned.
        if (present.Epoch != Agreed.Epoch
            || successor.Drives.Skip(present.Drives.Count).Any(added => !_ids.Contains(added.Id)))
        {
            return false;
        }

        LayoutInvariants.CheckSuccessor(present, successor);
        Agreed = _mutation.SkipWork(LayoutCodec.Decode(LayoutCodec.Encode(successor)));
        _world.Record("layout", $"epoch {successor.Epoch}, floor {successor.Progress.Floor}, {successor.Progress.Joints.Count} joint, "
            + $"{successor.Progress.Leftovers.Count} left over, {(successor.Progress.Target.IsEmpty ? "at rest" : "moving")}"
            + DescribeCode(successor));
        _changed.Raise();
        return true;
    }

    public async ValueTask<IReadOnlyList<NodeStanding>> AskAsync(CancellationToken cancellationToken)
    {
        await _world.DelayAsync(_random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(50)));
        return [.. _nodes.Where(node => !node.IsAsleep)
            .Select(node => new NodeStanding(node.Name, node.Epoch, node.Floor)
            {
                Version = ProtocolRange.Current.Newest,
                IsMoving = node.HasMover,
            })];
    }

    public ValueTask<bool> HasEnteredAsync(string node, CancellationToken cancellationToken) => new(true);

    /// <summary>An administrator wants something; nothing happens when it cannot be had now.</summary>
    public async Task<bool> TryApplyAsync(Func<StoreLayout, StoreLayout> change)
    {
        StoreLayout present = Agreed;
        try
        {
            return await TryChangeAsync(present, change(present), CancellationToken.None);
        }
        catch (ArgumentException)
        {
            Excuse.LayoutRequestFails.Use();
            return false;
        }
    }

    /// <summary>Adds a spare, drains a drive, or changes weights, by chance; stops and resumes in between.</summary>
    public async Task DisturbAsync(Task work)
    {
        IsCalm = false;
        int plans = _random.Between(1, _mostPlans);
        while (!work.IsCompleted)
        {
            bool isPlan = plans > 0 && _random.Chance(0.6);
            plans -= isPlan ? 1 : 0;
            await TryApplyAsync(layout => isPlan
                ? ChangePlanner.Plan(layout, DrawChange(layout)).Layout
                : LayoutSteps.Stop(layout, !layout.Progress.IsStopped));
            await Task.WhenAny(work, _world.DelayAsync(_random.Between(TimeSpan.Zero, 20 * Timing.Slowest)));
        }
    }

    /// <summary>Nobody sleeps any more, and what was begun comes to its end.</summary>
    public async Task<bool> TrySettleAsync(TimeSpan limit)
    {
        IsCalm = true;
        TimeSpan end = _world.Now + limit;
        while (Agreed.Progress.IsStopped)
        {
            await TryApplyAsync(layout => LayoutSteps.Stop(layout, false));
        }

        while (Agreed.IsChanging && _world.Now < end)
        {
            await _world.DelayAsync(TimeSpan.FromSeconds(1));
        }

        return !Agreed.IsChanging;
    }

    /// <summary>The drive was drained, and never comes back under its id.</summary>
    public bool HasLeft(DriveId drive) =>
        Agreed.Drives.Any(known => known.Id == drive && known.Duty == LayoutDuty.Left);

    /// <summary>Returns the ID of the drive that a node has now.</summary>
    public DriveId GetDriveOf(string node) => _ids[_nodes.FindIndex(known => known.Name == node)];

    private static string DescribeCode(StoreLayout layout) => layout.CodeChange is { } change
        ? $", {change.OldStandard} to {layout.Standard} {change.Stage}, {change.Done.Count} done"
        : "";

    // All coordinators are down while a disk is replaced, so they all start with the layout that has the new drive.
    private void TakeReplacements()
    {
        for (int place = 0; place < _ids.Count; place++)
        {
            LayoutDrive? known = Agreed.Drives.FirstOrDefault(drive => drive.Node == StoreShape.NodeAt(place));
            if (known is { Duty: not LayoutDuty.Left } && known.Id != _ids[place])
            {
                Agreed = Agreed.ReplaceDrive(known.Id, known with { Id = _ids[place] });
            }
        }
    }

    private void Start(SimProcess process, int coordinator)
    {
        SimLayoutNode node = _nodes[coordinator];
        if (Timing.HasStraggler && coordinator == Coordinators - 1)
        {
            process.Work.Start(() => StraggleAsync(coordinator));
            return;
        }

        node.HasMover = true;
        node.Store!.Layouts.StartMoving(node.Name, new MoveOptions
        {
            Batch = _random.Pick(Timing.Batches),
            CodeBatch = _random.Pick(Timing.Batches),
            Pause = Timing.Slowest,
            Rest = Timing.Rest,
        });
    }

    private async Task StraggleAsync(int number)
    {
        SimLayoutNode node = _nodes[number];
        ObjectStore store = node.Store!;
        SimSignal refused = new();
        store.Layouts.Outdated = refused.Raise;
        while (true)
        {
            if (store.Layout.Epoch == Agreed.Epoch)
            {
                await NextChange;
            }

            TimeSpan longest = Timing.Slowest * (IsCalm ? 1 : _random.Pick([1, 5, 20, 60]));
            await Task.WhenAny(refused.Next, _world.DelayAsync(_random.Between(TimeSpan.Zero, longest)));
            await _world.DelayAsync(_random.Between(TimeSpan.Zero, Timing.Slowest));
            await node.AwakeAsync();
            await store.Layouts.TakeLayoutAsync(SeenBy(number, Agreed), node.Reached);
        }
    }

    private LayoutChange DrawChange(StoreLayout layout)
    {
        LayoutDrive[] unknown = [.. _shape.Spares.Where(spare => layout.Drives.All(drive => drive.Id != spare.Id))];
        LayoutDrive[] known = [.. layout.Drives.Where(drive => drive.Duty != LayoutDuty.Left)];
        return _random.Next(4) switch
        {
            0 => new LayoutChange { Drained = [_random.Pick(known).Id] },
            1 => new LayoutChange { Kept = [_random.Pick(known).Id] },
            2 => new LayoutChange { Weights = known.ToDictionary(drive => drive.Id, _ => _random.Between(1, 4)) },
            _ => new LayoutChange { Added = [.. unknown.Take(1)] },
        };
    }

    private async Task FollowAsync(SimProcess process, int number)
    {
        SimLayoutNode node = _nodes[number];
        while (true)
        {
            if (node.Epoch == Agreed.Epoch)
            {
                await NextChange;
            }

            await Task.Delay(_random.Between(TimeSpan.Zero, Timing.Slowest), process.Time);
            await node.AwakeAsync();
            StoreLayout next = Agreed;
            if (node is { HasMover: true, Store: { } store })
            {
                await store.Layouts.TakeLayoutAsync(SeenBy(number, next), node.Reached);
            }

            await node.AwakeAsync();
            node.Fence.Know(next.CallEpoch);
            await node.Fence.RaiseAsync(FloorOf(next), CancellationToken.None);
            (node.Epoch, node.Floor) = (next.Epoch, next.Progress.Floor);
        }
    }

    private async Task DozeAsync(SimProcess process, SimLayoutNode node)
    {
        while (true)
        {
            await Task.Delay(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(4)), process.Time);
            if (!IsCalm && _random.Chance(0.3))
            {
                node.Sleep();
                await Task.Delay(_random.Between(TimeSpan.Zero, Timing.LongestNap), process.Time);
                node.Wake();
            }
        }
    }

    private long FloorOf(StoreLayout layout) => _mutation.HasNoFence ? 0 : layout.Progress.Floor;

    private StoreLayout SeenBy(int coordinator, StoreLayout layout)
    {
        LayoutProgress seen = _mutation.Distort(coordinator, layout.Progress);
        if (ReferenceEquals(seen, layout.Progress))
        {
            return layout;
        }

        ushort[] table = [.. layout.Table.Span];
        return new(layout.Epoch, layout.Drives, layout.Width, layout.StandardParity, layout.ReducedParity, table)
        {
            LeastVersion = layout.LeastVersion,
            Progress = seen,
        };
    }

    private static IDrive[] ThoseIn(StoreLayout layout, IReadOnlyList<IDrive> drives) =>
        [.. drives.Where(drive => layout.Drives.Any(known => known.Id == drive.Id && known.Duty != LayoutDuty.Left))];
}
