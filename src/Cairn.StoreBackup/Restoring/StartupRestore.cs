using Cairn.Backup;
using Cairn.Objects;
using Cairn.Objects.Backups;
using Cairn.Objects.Documents;
using Cairn.Primitives.Scheduling;
using Cairn.StoreBackup.Format;

namespace Cairn.StoreBackup.Restoring;

/// <summary>Restores a whole store while its nodes start, before any of them serves a client or applies a rule.</summary>
/// <remarks>
/// Steps: (1) each node checks that the store is empty and installs the master keys; (2) it adds its name to the checkpoint; (3) when
/// all have done so, the first node by name marks the restore as started; (4) that node writes the data and marks the restore as done.
/// Failure: a killed restore continues at the next start. Between steps 3 and 4, <see cref="RestoreGuard"/> refuses any other start.
/// </remarks>
public sealed class StartupRestore(RecoveryNode node, RestoreRequest request)
{
    private const string Operation = "RestoreStore";

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(5);
    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));

    private readonly string _worker = request.Nodes.Min(StringComparer.Ordinal)!;
    private SavedStore? _saved;
    private string? _waitingFor;

    /// <summary>Returns when the store is restored. While too few drives work, it logs the reason and retries.</summary>
    /// <exception cref="BackupException">The restore cannot continue without the operator.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        for (int failures = 1; ; failures++)
        {
            try
            {
                while (!await TakeStepAsync(stop))
                {
                    await node.DelayAsync(PollPeriod, stop);
                }

                return;
            }
            catch (IOException failure)
            {
                Log.TaskFailed(node.Logger, Operation, failure.Message);
                await node.DelayAsync(Retries.After(failures), stop);
            }
        }
    }

    private async Task<bool> TakeStepAsync(CancellationToken stop)
    {
        Document? seen = (await node.Store.Documents.ReadAsync(RestoreCheckpoint.DocumentName, stop)).OrNone().Demand();
        var state = RestoreCheckpoint.Of(seen);
        if (state is not null && state.Requested != request.Time)
        {
            throw new BackupException($"This store's restore to {state.Point.Name} was started with a different --restore-at. "
                + "Use the same value on all nodes and at every start, or start again with empty drives.");
        }

        if (state is { IsDone: true })
        {
            Report(state);
            return true;
        }

        SavedStore saved = _saved ??= await PrepareAsync(state, stop); // (1)
        state ??= new RestoreCheckpoint(saved.Run.Store!, saved.Point, []) { Requested = request.Time, LatestRun = saved.Run.Time };
        CheckSamePoint(state, saved);
        if (!state.Nodes.Contains(node.Name))
        {
            await TryWriteAsync(seen, state with { Nodes = [.. state.Nodes, node.Name] }, stop); // (2)
        }
        else if (request.Nodes.Except(state.Nodes).ToArray() is [_, ..] absent)
        {
            WaitFor($"these nodes to start with --restore-from: {string.Join(", ", absent)}");
        }
        else if (node.Name != _worker)
        {
            WaitFor($"{_worker}, which writes the data and logs the progress");
        }
        else if (!state.IsStarted)
        {
            await CheckEmptyAsync(stop);
            await TryWriteAsync(seen, state with { IsStarted = true }, stop); // (3)
        }
        else
        {
            await TryWriteAsync(seen, state with { FailureCount = await RestoreAsync(saved, stop), IsDone = true }, stop); // (4)
        }

        return false;
    }

    private static void CheckSamePoint(RestoreCheckpoint state, SavedStore saved)
    {
        if (state.Point != saved.Point)
        {
            throw new BackupException($"This store is being restored to {state.Point.Name}, but this node found the restore point "
                + $"{saved.Point.Name}. Start it again with the same backup as before, or start all nodes with empty drives.");
        }
    }

    private async Task<SavedStore> PrepareAsync(RestoreCheckpoint? state, CancellationToken stop)
    {
        // Once this node is in the checkpoint, the first node may begin to write at any moment.
        if (state?.Nodes.Contains(node.Name) != true)
        {
            await CheckEmptyAsync(stop);
        }

        SavedStore saved = await SavedStore.OpenAsync(request.Archive, state?.Point.Ended ?? request.Time, stop);
        if (await request.Archive.FindLaterRunWarningAsync(saved.Run, stop) is { } warning)
        {
            Log.LaterRunMayBeLost(node.Logger, warning);
        }

        if (saved.Point.FailureCount > 0 && !request.IsPartialAllowed)
        {
            throw new BackupException(
                $"The restore point {saved.Point.Name} lacks items that could not be saved ({saved.Point.FailureCount} in all). "
                + "Choose an earlier point with --restore-at, or pass '--restore-partial on' to restore everything else.");
        }

        request.InstallKeys(await saved.ReadManifestAsync(stop));
        return saved;
    }

    private async Task CheckEmptyAsync(CancellationToken stop)
    {
        if ((await node.Store.ListBucketsAsync("", "", 1, stop)).Demand().Buckets.Count > 0
            || (await node.Store.Documents.ListAsync("identities", "", 1, stop)).Demand().Documents.Count > 0
            || (await node.Store.Documents.ListAsync("site", "", 1, stop)).Demand().Documents.Count > 0)
        {
            throw new BackupException("This store is not empty: it has buckets or identities, or it is a site. Nothing was restored. "
                + "Restore onto empty drives, or start without --restore-from.");
        }
    }

    /// <summary>Writes the data and logs the progress. Returns the number of items that are missing.</summary>
    private async Task<long> RestoreAsync(SavedStore saved, CancellationToken stop)
    {
        (DateTimeOffset started, string point) = (node.Now, saved.Point.Name);
        BackupProgress progress = node.CreateProgress();
        await using ITimer ticker = node.Environment.Time.CreateTimer(
            _ => Log.Restoring(node.Logger, point, progress.VersionCount, progress.Bytes >> 20), null, TimeSpan.Zero, ProgressPeriod);
        StoreRestore restore = new(node, saved, progress);
        await restore.RestoreObjectsAsync(stop);
        RefuseLosses(progress);
        await restore.RestoreDocumentsAsync(stop);
        RefuseLosses(progress);
        node.Audit(Operation, request.Location, new BackupOutcome(started, node.Now, node.Name) { SizeBytes = progress.Bytes });
        Log.TaskSucceeded(node.Logger, Operation, progress.VersionCount, progress.Bytes);
        return Math.Max(progress.FailureCount, saved.Point.FailureCount);
    }

    private void RefuseLosses(BackupProgress progress)
    {
        if (progress.FailureCount > 0 && !request.IsPartialAllowed)
        {
            throw new BackupException(
                $"Versions are damaged or missing in the backup ({progress.FailureCount} in all); the log names them. "
                + "Start again with an intact copy of the backup, or pass '--restore-partial on' to use the store without them.");
        }
    }

    /// <summary>Writes the checkpoint unless another node has changed it. The next step reads it again in either case.</summary>
    private async Task TryWriteAsync(Document? seen, RestoreCheckpoint state, CancellationToken stop)
    {
        DocumentResult written = await node.Store.Documents.UpdateAsync(
            RestoreCheckpoint.DocumentName, present => present?.Version == seen?.Version ? state.Encode() : null, stop);
        if (written.Problem is { } problem)
        {
            WaitFor($"another node: {problem}");
        }
        else if (written.Error != ObjectError.Conflict)
        {
            written.OrNone().Demand();
        }
    }

    private void WaitFor(string reason)
    {
        if (reason != _waitingFor)
        {
            _waitingFor = reason;
            Log.RestoreWaits(node.Logger, reason);
        }
    }

    private void Report(RestoreCheckpoint state)
    {
        Log.Restored(node.Logger, state.Point.Name);
        if (state.FailureCount > 0)
        {
            Log.RestoredPartly(node.Logger, state.FailureCount);
        }
    }
}
