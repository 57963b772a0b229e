using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Rebalance;

/// <summary>Takes a change of the erasure code through its stages, while no position is moving.</summary>
/// <remarks>
/// Steps: (1) Wait until every drive that holds a position enforces a floor at the stage's first epoch. (2) Work on
/// this node's share of the partitions, in batches. (3) In the joint stage, copy the closed buckets and the notes for
/// the change log. (4) Record the complete partitions in the layout, and begin the next stage if they were the last.
/// Concurrency: the partitions are dealt out to the nodes by name. The leader also takes the share of a node that does
/// not take part or that is held up. Two nodes that work on one partition only waste effort.
/// Failure: nothing is stored but the layout, so any node can continue after any crash.
/// See: docs/design/code-change.md.
/// </remarks>
/// <param name="engine">The store.</param>
/// <param name="register">The agreed layout.</param>
/// <param name="node">The name of this node in the layout.</param>
/// <param name="options">The batch size and the polling intervals.</param>
/// <param name="progress">Receives the counts, and the reason for waiting.</param>
internal sealed class CodeMover(
    StoreEngine engine, ILayoutRegister register, string node, MoveOptions options, RecodeProgress progress)
{
    /// <summary>Several nodes record their work at the same time.</summary>
    private const int MaxAttempts = 10;

    /// <summary>Each retry scans the drives, so the backoff grows to this multiple of MoveOptions.Rest.</summary>
    private const int MaxRests = 16;

    /// <summary>The time that a batch should take. Each batch costs a scan, and each record costs an epoch.</summary>
    private static readonly TimeSpan BatchTime = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _time = engine.Environment.Time;
    private readonly Backoff _retries = new(options.Rest, MaxRests * options.Rest);
    private CodePass? _pass;
    private int _batchSize = options.CodeBatch;
    private int _nextPartition;
    private int _failures;
    private long _failedAt;
    private long _stageEpoch;
    private long _stageSeenAt;

    /// <summary>Does what can be done next.</summary>
    /// <param name="layout">The agreed layout. Its code is changing, and its floor has reached the stage.</param>
    /// <param name="standings">The nodes that respond.</param>
    /// <param name="isLeading">Whether this node leads.</param>
    /// <param name="stopping">Ends the step.</param>
    public async ValueTask<MoveStep> StepAsync(
        StoreLayout layout, IReadOnlyList<NodeStanding> standings, bool isLeading, CancellationToken stopping)
    {
        StorePlacement placement = engine.Placement;
        if (!AllowsWork(placement.Layout, layout))
        {
            return MoveStep.Waiting;
        }

        if (_stageEpoch != layout.CodeChange!.Since)
        {
            _stageEpoch = layout.CodeChange.Since;
            _stageSeenAt = _time.GetTimestamp();
            _failures = 0;
        }

        CodeObstacles obstacles = new(placement);
        if (obstacles.FindSilentNode(standings) is { } silent) // (1)
        {
            return Wait(silent);
        }

        if (obstacles.FindUnfencedNode(standings) is { } unfenced)
        {
            // A floor normally takes effect within moments, which is not worth reporting.
            return _time.GetElapsedTime(_stageSeenAt) > options.Patience ? Wait(unfenced) : MoveStep.Waiting;
        }

        // Added drives are rebuilt if their node restarts right after the change begins. The new code needs them.
        if (layout.CodeChange.Stage == CodeChangeStage.Announced && obstacles.FindUnusableDrive() is { } unusable)
        {
            return Wait(unusable);
        }

        if (CodeSteps.CanAdvance(layout))
        {
            progress.Wait(null);
            return isLeading ? await RecordAsync(layout, [], stopping) : MoveStep.Stuck;
        }

        List<int> share = FindShare(layout, obstacles.Nodes, standings, isLeading);
        if (share.Count == 0)
        {
            _failures = 0;
            return Wait(null);
        }

        if (await FindObstacleAsync(obstacles) is { } obstacle)
        {
            return Wait(obstacle);
        }

        if (_failures > 0 && _time.GetElapsedTime(_failedAt) < _retries.After(_failures))
        {
            return MoveStep.Stuck;
        }

        return await WorkAsync(placement, obstacles, share, stopping);
    }

    /// <summary>Whether work that began under one layout may go on under another.</summary>
    private static bool AllowsWork(StoreLayout present, StoreLayout begun) =>
        !present.IsStopped && IsSameStage(present, begun);

    // A drive that has taken over a position was filled by the move, which may have run before the work reached the
    // drive that left.
    private static bool IsSameStage(StoreLayout present, StoreLayout begun) =>
        present.CodeChange?.Since == begun.CodeChange!.Since
        && !present.IsMoving
        && present.Table.Span.SequenceEqual(begun.Table.Span);

    private MoveStep Wait(string? obstacle)
    {
        progress.Wait(obstacle);
        return MoveStep.Stuck;
    }

    // Free space matters only after a failure, because there may be nothing left to write.
    private async ValueTask<string?> FindObstacleAsync(CodeObstacles obstacles)
    {
        string? unusable = obstacles.FindUnusableDrive();
        if (unusable is not null || _failures == 0)
        {
            return unusable;
        }

        return await obstacles.FindFullDriveAsync();
    }

    /// <summary>Lists the partitions to work on. Those that were tried most recently come last.</summary>
    private List<int> FindShare(
        StoreLayout layout, IReadOnlyList<string> nodes, IReadOnlyList<NodeStanding> standings, bool isLeading)
    {
        HashSet<string> working =
        [
            .. standings.Where(other => other is { IsMoving: true, Progress.Recoding.WaitsFor: null })
                .Select(other => other.Node),
        ];
        bool[] isOwn = [.. nodes.Select(owner => owner == node || (isLeading && !working.Contains(owner)))];
        return
        [
            .. Enumerable.Range(_nextPartition, StoreLayout.PartitionCount)
                .Select(index => index % StoreLayout.PartitionCount)
                .Where(index => isOwn[index % isOwn.Length] && !layout.CodeChange!.Done.Contains(index)),
        ];
    }

    private async ValueTask<MoveStep> WorkAsync(
        StorePlacement placement, CodeObstacles obstacles, List<int> share, CancellationToken stopping)
    {
        StoreLayout layout = placement.Layout;
        using CancellationTokenSource work = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        if (_failures == 0)
        {
            progress.Wait(null);
        }

        Task<(List<int> Done, string? Problem)> running = RunBatchesAsync(placement, obstacles, share, work.Token);
        await WatchAsync(running, layout, work);
        List<int> done;
        string? problem;
        try
        {
            (done, problem) = await running;
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested && work.IsCancellationRequested)
        {
            // The change was paused, a move began, or other nodes ended the stage.
            return MoveStep.Waiting;
        }

        _failures = done.Count > 0 ? 0 : _failures + 1;
        _failedAt = _time.GetTimestamp();
        if (done.Count == 0)
        {
            return Wait(await FindObstacleAsync(obstacles) ?? $"another attempt, because {problem}");
        }

        progress.Wait(null);
        return await RecordAsync(layout, done, stopping);
    }

    /// <summary>Waits for the work, and cancels it when this node's layout no longer allows it.</summary>
    private async ValueTask WatchAsync(Task running, StoreLayout begun, CancellationTokenSource work)
    {
        Task ended = Task.WhenAny(running);
        while (!running.IsCompleted && AllowsWork(engine.Layout, begun))
        {
            await ended.EndsWithinAsync(options.Pause, _time);
        }

#pragma warning disable CA1849 // CancelAsync uses the thread pool, which the simulator does not control.
        work.Cancel();
#pragma warning restore CA1849
    }

    // (2)
    private async Task<(List<int> Done, string? Problem)> RunBatchesAsync(
        StorePlacement placement, CodeObstacles obstacles, List<int> share, CancellationToken cancellationToken)
    {
        _pass ??= new CodePass(engine, progress);
        List<int> done = [];
        string? problem = null;
        long started = _time.GetTimestamp();
        while (share.Count > 0 && problem is null && _time.GetElapsedTime(started) < BatchTime / 2)
        {
            int[] batch = [.. share.Take(_batchSize)];
            share.RemoveRange(0, batch.Length);
            _nextPartition = batch[^1] + 1;
            long batchStarted = _time.GetTimestamp();
            (IReadOnlyList<int> complete, problem) = await _pass.RunAsync(placement, batch, cancellationToken);
            done.AddRange(complete);
            if (problem is null)
            {
                double fitting = batch.Length * (BatchTime / _time.GetElapsedTime(batchStarted));
                _batchSize = (int)Math.Max(Math.Min(fitting, StoreLayout.PartitionCount), options.CodeBatch);
            }
        }

        if (done.Count > 0
            && placement.Layout.CodeChange!.Stage == CodeChangeStage.Joint
            && !await TryCopyGatesAndNotesAsync(placement, obstacles.Drives, done, cancellationToken))
        {
            return ([], "the list of deleted buckets or the notes for the change log could not be copied");
        }

        return (done, problem);
    }

    // (3) The notes come after the values, because committing a value may add one.
    private async ValueTask<bool> TryCopyGatesAndNotesAsync(
        StorePlacement placement,
        IReadOnlyList<DriveHandle> drives,
        List<int> done,
        CancellationToken cancellationToken)
    {
        // One drive collects the gates and passes them on, which takes 3n listings instead of n times n.
        DriveHandle collector = drives[0];
        if (!await BucketGateCopy.TryBringAsync(drives.Skip(1), collector))
        {
            return false;
        }

        bool[] isCopied = await Task.WhenAll(
            drives.Skip(1).Select(drive => BucketGateCopy.TryBringAsync([collector], drive).AsTask()));
        return !isCopied.Contains(false)
            && await ChangeNoteCopy.TrySpreadAsync(
                engine, done.ToDictionary(index => index, index => placement.Partitions[index]), cancellationToken);
    }

    // (4)
    private async ValueTask<MoveStep> RecordAsync(StoreLayout begun, List<int> done, CancellationToken stopping)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            await engine.Quorum.Settler.PauseAsync(attempt, stopping);
            if (await register.ReadAsync(stopping) is not { } present || !IsSameStage(present, begun))
            {
                break;
            }

            StoreLayout next = done.Count > 0 ? CodeSteps.MarkDone(present, done) : present;
            next = CodeSteps.CanAdvance(next) ? CodeSteps.Advance(next) : next;
            if (next == present)
            {
                break;
            }

            if (await register.TryChangeAsync(present, next, stopping))
            {
                return MoveStep.Done;
            }
        }

        return MoveStep.Waiting;
    }
}
