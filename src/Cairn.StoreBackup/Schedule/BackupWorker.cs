using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Backup.Runs;
using Cairn.Objects;
using Cairn.Objects.Backups;
using Cairn.Objects.Documents;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Scheduling;
using Cairn.StoreBackup.Restoring;
using Cairn.StoreBackup.Saving;

namespace Cairn.StoreBackup.Schedule;

/// <summary>Runs the backup schedule of a store: runs, verification, sample restores and pruning, one at a time.</summary>
/// <remarks>
/// Concurrency: the first online node does the work, and stops when it is no longer the first. If two nodes overlap, only one of them
/// can commit. Failure: a failed task is recorded in the status, which raises the alerts.
/// </remarks>
/// <param name="node">This node.</param>
/// <param name="archive">The backup.</param>
/// <param name="configured">This node's settings, as a status without outcomes.</param>
public sealed class BackupWorker(RecoveryNode node, BucketArchive archive, BackupStatus configured)
{
    public const string JobName = "backup";

    /// <summary>This is the shortest interval of a schedule. A look at the status usually reads only the cache.</summary>
    private static readonly TimeSpan PollPeriod = TimeSpan.FromSeconds(1);

    private long _runNumber;
    private bool _hasStatus;

    /// <summary>Removes the status of a schedule that has been turned off, which ends its alerts.</summary>
    public static async ValueTask<TimeSpan?> RemoveStatusAsync(DocumentCatalog documents, CancellationToken stopping)
    {
        if ((await BackupStatus.FindAsync(documents, stopping)).Demand() is not null)
        {
            (await documents.DeleteAsync(BackupStatus.DocumentName, stopping)).OrNone().Demand();
        }

        return null;
    }

    public async ValueTask<TimeSpan?> TakeStepAsync(CancellationToken stopping)
    {
        bool isWorker = node.Store.Changes.IsWorker;
        if (!isWorker && _hasStatus)
        {
            return PollPeriod;
        }

        // Any node creates the status, so that the backup is reported as overdue if the first node lacks the settings.
        ObjectResult<BackupStatus?> found = await BackupStatus.FindAsync(node.Store.Documents, stopping);
        BackupStatus status = Configure(found.Value);
        bool isOutdated = found.Value is null || (isWorker && found.Value != status);
        _hasStatus = found.IsOk && (!isOutdated || (await UpdateAsync(same => same, stopping)).IsOk);
        if (!_hasStatus || !isWorker || BackupPlan.FindDue(status, node.Now) is not { } task)
        {
            return PollPeriod;
        }

        if (await AttemptAsync(task, status, stopping) is { } outcome)
        {
            DocumentResult written = await UpdateAsync(
                latest => BackupPlan.Apply(latest, task, outcome) with { RunNumber = Math.Max(latest.RunNumber, _runNumber) }, stopping);
            written.OrNone().Demand();
        }

        return TimeSpan.Zero;
    }

    private BackupStatus Configure(BackupStatus? stored) => stored?.Target == configured.Target
        ? stored with { Every = configured.Every, Keep = configured.Keep, VerifyEvery = configured.VerifyEvery }
        : configured;

    private ValueTask<DocumentResult> UpdateAsync(Func<BackupStatus, BackupStatus> change, CancellationToken stopping) =>
        node.Store.Documents.UpdateAsync(BackupStatus.DocumentName, found => change(Configure(BackupStatus.Of(found))).Encode(), stopping);

    /// <summary>Performs, audits and logs a task. Returns null if the node stopped or another node took over.</summary>
    private async Task<BackupOutcome?> AttemptAsync(BackupTask task, BackupStatus status, CancellationToken stopping)
    {
        (DateTimeOffset started, string name) = (node.Now, task.ToString());
        BackupProgress progress = node.CreateProgress();
        using var turn = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task<string?> work = TryPerformAsync(task, status, progress, turn.Token);
        for (long seconds = 1; !await work.EndsWithinAsync(PollPeriod, node.Environment.Time); seconds++)
        {
            if (!node.Store.Changes.IsWorker)
            {
                await turn.CancelAsync();
            }
            else if (seconds % TimeSpan.SecondsPerMinute == 0)
            {
                Log.TaskContinues(node.Logger, name, progress.KeyCount, progress.Bytes);
            }
        }

        BackupOutcome outcome = new(started, node.Now, node.Name)
        {
            Error = await work,
            VersionCount = progress.VersionCount,
            SizeBytes = progress.Bytes,
        };
        node.Audit(name, status.Target, outcome);
        stopping.ThrowIfCancellationRequested();
        if (outcome.Error is null)
        {
            Log.TaskSucceeded(node.Logger, name, outcome.VersionCount, outcome.SizeBytes);
        }
        else if (node.Store.Changes.IsWorker && !turn.IsCancellationRequested)
        {
            Log.TaskFailed(node.Logger, name, outcome.Error);
        }
        else
        {
            return null;
        }

        return outcome;
    }

    /// <summary>Returns the error, or null on success.</summary>
    private async Task<string?> TryPerformAsync(BackupTask task, BackupStatus status, BackupProgress progress, CancellationToken stop)
    {
        archive.MaxWorkers = node.Workers;
        try
        {
            BackupRun run = await TargetCheck.ReadOwnRunAsync(node, archive, status, stop);
            switch (task)
            {
                case BackupTask.BackupRun:
                    run = await new StoreRepair(node, progress).RunAsync(archive, run, stop);
                    CatalogUpdate update = new(node, archive, run, progress);
                    _runNumber = (await new StoreCapture(node, update, progress).RunAsync(stop)).Number;
                    break;
                case BackupTask.BackupVerification:
                    await BackupCheck.RunAsync(archive, run, progress, stop);
                    break;
                case BackupTask.BackupSampleRestore:
                    await SampleRestore.RunAsync(node, archive, progress, stop);
                    break;
                default:
                    // The period counts back from the last complete run, so failing runs do not use up the history.
                    DateTimeOffset end = new[] { status.Run!.LastSuccess!.Value, node.Environment.Time.GetExpiryTime() }.Min();
                    await new BackupPruning(archive, progress) { Now = node.Now }.RunAsync(run, end - status.Keep, stop);
                    break;
            }

            return DescribeFindings(progress);
        }
        catch (Exception failure) when (failure is BackupException or IOException)
        {
            return failure.Message;
        }
        catch (Exception failure)
        {
            if (!stop.IsCancellationRequested)
            {
                string name = task.ToString();
                Log.UnexpectedFailure(node.Logger, failure, name);
            }

            return $"{failure.GetType().Name}: {failure.Message}";
        }
    }

    private string? DescribeFindings(BackupProgress progress)
    {
        if (progress.FailureCount > 0)
        {
            return $"{progress.FailureCount} of the items failed. See the log of {node.Name} for details.";
        }

        return progress.DamagedCopyCount == 0
            ? null
            : $"Redundant copies are damaged ({progress.DamagedCopyCount} in all). Nothing is lost, and the next run repairs them. "
                + $"The log of {node.Name} names each of them.";
    }
}
