using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Rebalance;

/// <summary>Takes the store from its layout to the target, step by step, while it is used.</summary>
/// <remarks>
/// Steps, each from what the agreed layout says, so that any node can go on after any crash: (1) all nodes that answer have
/// come along; (2) older epochs are shut out, where something waits for that; (3) positions on their way are filled, and
/// those whose floor is in force on a write quorum of positions go over to their new drives; (4) former drives drop what
/// they no longer hold; (5) the next positions begin to move. (6) Nodes that have joined get a vote on the layout,
/// and those that have left lose it. (7) While nothing moves, CodeMover continues a change of the erasure code.
/// Invariants: of LayoutSteps; what a step asks for is checked against the layout that it is made from.
/// Concurrency: one turn at a time a node. Each node does (3) and (4) for its own drives. The node with the lowest name that answers leads:
/// it does the rest, and (3) and (4) for nodes that do not answer or do not know their part. Two that do the same are
/// harmless.
/// Failure: see steps; the work depends on nothing but the layout.
/// See: docs/design/elastic-layout.md.
/// </remarks>
internal sealed class LayoutMover
{
    // Several nodes write down at the same time what they have done.
    private const int MostAttempts = 10;

    private readonly StoreEngine _engine;
    private readonly ILayoutRegister _register;
    private readonly string _node;
    private readonly MoveOptions _options;
    private readonly MoveProgress _progress;
    private readonly ChangeForecast _forecast;
    private readonly PartitionFill _fill;
    private readonly PartitionDrop _drop;
    private readonly RecodeProgress _recoding;
    private readonly CodeMover _code;
    private long _heldUpSince;
    private long _heldUpAt;
    private StoreLayout? _restingAt;
    private StoreLayout? _stuckAt;
    private long _stuckSince;

    /// <param name="engine">The store.</param>
    /// <param name="register">The layout.</param>
    /// <param name="node">This node, as the layout calls it.</param>
    /// <param name="options">The batch sizes and the polling intervals.</param>
    /// <param name="bays">The drives on which the node can keep its counts.</param>
    public LayoutMover(
        StoreEngine engine,
        ILayoutRegister register,
        string node,
        MoveOptions options,
        IReadOnlyList<DriveBay>? bays = null)
    {
        _engine = engine;
        _register = register;
        _node = node;
        _options = options;
        _progress = new MoveProgress(engine.Environment.Time, new MoveNote(bays ?? []));
        _forecast = new ChangeForecast(engine.Environment.Time);
        _fill = new PartitionFill(engine, _progress, _forecast);
        _drop = new PartitionDrop(engine);
        _recoding = new RecodeProgress(engine.Jobs.Logger);
        _code = new CodeMover(engine, register, node, options, _recoding);
    }

    public MoveCounts Counts => _progress.Counts with { Recoding = _recoding.Counts };

    public JobProgress Measure() => _forecast.Measure();

    /// <summary>Does what can be done next, if there is anything to do.</summary>
    /// <returns>The pause before the next turn.</returns>
    public async ValueTask<TimeSpan?> TakeTurnAsync(CancellationToken stopping)
    {
        // Looking costs nothing while the layout of this node is at rest.
        StoreLayout known = _engine.Layout;
        _recoding.Follow(known);
        _forecast.Follow(known);
        if (!known.IsChanging)
        {
            await _progress.FinishAsync(stopping);
        }

        if (known == _stuckAt && _engine.Environment.Time.GetElapsedTime(_stuckSince) < _options.Rest)
        {
            return _options.Pause;
        }

        bool hasWork = known != _restingAt
            && (known.IsChanging || LayoutSteps.NextVoters(known, static _ => true) is not null);
        _restingAt = hasWork ? null : known;
        MoveStep step = hasWork ? await StepAsync(stopping) : MoveStep.Idle;
        if (step == MoveStep.Idle)
        {
            _progress.Pause();
        }

        // Another node's step may be what this one waits for. To learn of it costs nothing; to ask all nodes does.
        _stuckAt = step == MoveStep.Stuck ? known : null;
        _stuckSince = _engine.Environment.Time.GetTimestamp();
        return step == MoveStep.Idle ? _options.Rest : _options.Pause;
    }

    /// <summary>Does what can be done next.</summary>
    public async ValueTask<MoveStep> StepAsync(CancellationToken cancellationToken)
    {
        if (await _register.ReadAsync(cancellationToken) is not { } layout)
        {
            return MoveStep.Idle;
        }

        IReadOnlyList<NodeStanding> standings = await _register.AskAsync(cancellationToken);
        bool isLeading = IsLeading(layout, standings);
        if (!isLeading && (!layout.IsChanging || !standings.Any(standing => standing.Node == _node)))
        {
            return MoveStep.Idle;
        }

        // (6) A change may take days, which is too long to depend on the few voters of a store that has grown.
        MoveStep election = isLeading ? await ElectAsync(layout, standings, cancellationToken) : MoveStep.Idle;
        if (election != MoveStep.Idle || !layout.IsChanging)
        {
            return election;
        }

        await _progress.BeginAsync(layout, cancellationToken);
        if (layout is { CodeChange: { } change, IsMoving: false, IsStopped: false }
            && layout.Progress.Floor >= change.Since) // (7)
        {
            return await _code.StepAsync(layout, standings, isLeading, cancellationToken);
        }

        _recoding.Wait(null);
        if (_engine.Layout.Epoch != layout.Epoch || (isLeading && !HaveComeAlong(layout, standings))) // (1)
        {
            return MoveStep.Waiting;
        }

        if (isLeading && NeedsFloor(layout)) // (2)
        {
            return await TryChangeAsync(layout, LayoutSteps.RaiseFloor(layout, layout.Epoch), cancellationToken);
        }

        StorePlacement placement = _engine.Placement;
        if (placement.Layout.Epoch != layout.Epoch)
        {
            return MoveStep.Waiting;
        }

        Dictionary<string, long> floors = standings.ToDictionary(standing => standing.Node, standing => standing.Floor);
        HashSet<string> others = [.. standings.Where(standing => standing.IsMoving).Select(standing => standing.Node)];
        bool IsOwnShare(int drive) => layout.Drives[drive] is { Duty: not LayoutDuty.Left, Node: var node }
            ? node == _node || (isLeading && !others.Contains(node))
            : isLeading;
        IReadOnlyList<int> arrived = await FillAsync(placement, floors, IsOwnShare, cancellationToken); // (3)
        IReadOnlyList<Leftover> dropped = await DropAsync(placement, floors, IsOwnShare, cancellationToken); // (4)
        int most = isLeading ? Math.Min(_options.Batch * Math.Max(1, others.Count), StoreLayout.PartitionCount) : 0;
        return await GoOnAsync(layout, arrived, dropped, most, cancellationToken);
    }

    /// <summary>
    /// Writes down what was done, and begins (5). Others may have changed the layout meanwhile: what was done for a position holds
    /// as long as that is still on its way to the same drive.
    /// </summary>
    private async ValueTask<MoveStep> GoOnAsync(
        StoreLayout layout, IReadOnlyList<int> arrived, IReadOnlyList<Leftover> dropped, int most, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < MostAttempts; attempt++)
        {
            StoreLayout? present = attempt == 0 ? layout : await _register.ReadAsync(cancellationToken);
            if (present is null)
            {
                return MoveStep.Waiting;
            }

            int[] there = [.. arrived.Where(index => present.Progress.Joints.TryGetValue(index, out JointPosition joint)
                && joint == layout.Progress.Joints[index])];
            Leftover[] gone = [.. dropped.Where(left => present.Progress.Leftovers.TryGetValue(left, out Leftover known)
                && known == left)];
            StoreLayout next = gone.Length > 0 ? LayoutSteps.Drop(present, gone) : present;
            next = there.Length > 0 ? LayoutSteps.Finish(next, there) : next;

            // Each batch costs a look through all that its drives hold: few large ones, though some nodes wait for others.
            int free = most - next.Progress.Joints.Count;
            IReadOnlyList<PartitionMove> moves = free >= (most + 1) / 2 ? LayoutSteps.NextMoves(next, free) : [];
            next = moves.Count > 0 ? LayoutSteps.Begin(next, moves) : next; // (5)
            if (next == present)
            {
                return present.Progress.IsStopped && present.Progress.Joints.Count == 0 ? MoveStep.Idle : MoveStep.Stuck;
            }

            if (await _register.TryChangeAsync(present, next, cancellationToken))
            {
                await _progress.CountPositionsAsync(there.Length, cancellationToken);
                return MoveStep.Done;
            }
        }

        return MoveStep.Waiting;
    }

    private async ValueTask<MoveStep> ElectAsync(
        StoreLayout layout, IReadOnlyList<NodeStanding> standings, CancellationToken cancellationToken)
    {
        if (LayoutSteps.NextVoters(layout, static _ => true) is null)
        {
            return MoveStep.Idle;
        }

        HashSet<string> ready = [];
        foreach (NodeStanding standing in standings.Where(standing => standing.Epoch >= layout.Epoch))
        {
            _ = await _register.HasEnteredAsync(standing.Node, cancellationToken) && ready.Add(standing.Node);
        }

        StoreLayout? elected = LayoutSteps.NextVoters(layout, ready.Contains);
        return elected is null ? MoveStep.Idle : await TryChangeAsync(layout, elected, cancellationToken);
    }

    // The lowest of those that can work: a node without a drive in the layout is none of it yet.
    private bool IsLeading(StoreLayout layout, IReadOnlyList<NodeStanding> standings)
    {
        HashSet<string> members =
            [.. layout.Drives.Where(drive => drive.Duty != LayoutDuty.Left).Select(drive => drive.Node)];
        return standings.Select(standing => standing.Node).Where(members.Contains).Min(StringComparer.Ordinal) == _node;
    }

    // Without waiting for them, requests of those that are behind would fail. That is no reason to wait for ever.
    private bool HaveComeAlong(StoreLayout layout, IReadOnlyList<NodeStanding> standings)
    {
        if (standings.All(standing => standing.Epoch >= layout.Epoch && standing.Floor >= layout.Progress.Floor))
        {
            return true;
        }

        if (_heldUpAt != layout.Epoch)
        {
            _heldUpAt = layout.Epoch;
            _heldUpSince = _engine.Environment.Time.GetTimestamp();
        }

        return _engine.Environment.Time.GetElapsedTime(_heldUpSince) > _options.Patience;
    }

    private static bool NeedsFloor(StoreLayout layout) =>
        layout.Progress.Joints.Values.Any(joint => joint.Since > layout.Progress.Floor)
        || layout.Progress.Leftovers.Any(left => left.Since > layout.Progress.Floor)
        || layout.CodeChange?.Since > layout.Progress.Floor;

    /// <returns>Indexes of the positions that may go over.</returns>
    private async ValueTask<IReadOnlyList<int>> FillAsync(
        StorePlacement placement,
        Dictionary<string, long> floors,
        Func<int, bool> isOwnShare,
        CancellationToken cancellationToken)
    {
        StoreLayout layout = placement.Layout;
        List<Partition> ready = [];
        foreach ((int index, JointPosition joint) in layout.Progress.Joints)
        {
            Partition partition = placement.Partitions[index / layout.Width];
            PositionSet shut = partition.Find(replica => replica.Members.All(member =>
                floors.GetValueOrDefault(layout.Drives[member.Drive.Index].Node) >= joint.Since));

            // In force on so many that what is left cannot decide anything in the name of an older epoch. And on the new drive:
            // it may have had the partition before, and somebody who slept since then may still drop it there.
            if (isOwnShare(joint.Arriving)
                && partition.Quorums.CanWrite(shut)
                && floors.GetValueOrDefault(layout.Drives[joint.Arriving].Node) >= joint.Since
                && PartitionFill.ArrivingOf(partition).State == DriveState.Online)
            {
                ready.Add(partition);
            }
        }

        if (ready.Count == 0)
        {
            return [];
        }

        _forecast.Follow(layout);
        IReadOnlyList<Partition> filled = await _fill.RunAsync(ready, cancellationToken);
        return
        [
            .. filled.Select(partition => (partition.Index * layout.Width)
                + Array.FindIndex(partition.Drives, replica => replica.IsJoint)),
        ];
    }

    /// <returns>What nobody can ask for, or bring back, any more.</returns>
    private async ValueTask<IReadOnlyList<Leftover>> DropAsync(
        StorePlacement placement,
        Dictionary<string, long> floors,
        Func<int, bool> isOwnShare,
        CancellationToken cancellationToken)
    {
        StoreLayout layout = placement.Layout;
        List<Leftover> dropped = [];
        List<Leftover> droppable = [];
        foreach (Leftover left in layout.Progress.Leftovers.Where(left => isOwnShare(left.Drive)))
        {
            if (layout.Drives[left.Drive].Duty != LayoutDuty.Left)
            {
                // Before that, an accept of an older epoch could come to it after it was dropped, and lie there until the
                // partition comes back to the drive.
                if (IsShut(left.Drive))
                {
                    droppable.Add(left);
                }
            }
            else if (placement.Partitions[left.Partition].Drives.All(
                replica => replica.Members.All(member => IsShut(member.Drive.Index))))
            {
                // Its node may be gone for good. Who counts it asks its successor too.
                dropped.Add(left);
            }

            bool IsShut(int drive) => floors.GetValueOrDefault(layout.Drives[drive].Node, -1) >= left.Since;
        }

        dropped.AddRange(await _drop.RunAsync(droppable, layout.CallEpoch, cancellationToken));
        return dropped;
    }

    private async ValueTask<MoveStep> TryChangeAsync(
        StoreLayout present, StoreLayout next, CancellationToken cancellationToken) =>
        await _register.TryChangeAsync(present, next, cancellationToken) ? MoveStep.Done : MoveStep.Waiting;
}
