using Cairn.Objects.Backups;

namespace Cairn.StoreBackup.Schedule;

/// <summary>Decides from the shared status which task is due, so that any node can continue the schedule.</summary>
internal static class BackupPlan
{
    /// <summary>Pruning rewrites the catalog and deletes the earlier run files, so it is not done after every run.</summary>
    private static readonly TimeSpan Daily = TimeSpan.FromDays(1);

    private static readonly TimeSpan RunRetry = TimeSpan.FromMinutes(5);

    /// <summary>The other tasks read much of the backup, so they are retried less often.</summary>
    private static readonly TimeSpan OtherRetry = TimeSpan.FromHours(6);

    /// <summary>An outcome that is dated further in the future came from a wrong clock, and must not suspend the schedule.</summary>
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(1);

    /// <summary>Returns the task that has been due for the longest time, so that slow runs cannot starve the other tasks.</summary>
    public static BackupTask? FindDue(BackupStatus status, DateTimeOffset now)
    {
        List<(BackupTask Task, DateTimeOffset Due)> tasks = [(BackupTask.BackupRun, ComputeDue(status.Run, status.Every, RunRetry))];
        if (status.RunNumber > 0)
        {
            tasks.Add((BackupTask.BackupVerification, ComputeDue(status.Verification, status.VerifyEvery, OtherRetry)));
            tasks.Add((BackupTask.BackupSampleRestore, ComputeDue(status.SampleRestore, Daily, OtherRetry)));
        }

        // If the backup is damaged, its older data may be the only intact copy.
        if (status is { Run.LastSuccess: not null, Verification: { Error: null }, SampleRestore: { Error: null } })
        {
            tasks.Add((BackupTask.BackupPruning, ComputeDue(status.Pruning, Daily, OtherRetry)));
        }

        (BackupTask first, DateTimeOffset due) = tasks.MinBy(task => task.Due);
        return due <= now ? first : null;

        DateTimeOffset ComputeDue(BackupOutcome? last, TimeSpan interval, TimeSpan retry)
        {
            if (last is null || last.Ended > now + MaxClockSkew)
            {
                return DateTimeOffset.MinValue;
            }

            return last.Error is not null && retry < interval ? last.Ended + retry : last.Started + interval;
        }
    }

    public static BackupStatus Apply(BackupStatus status, BackupTask task, BackupOutcome outcome)
    {
        return task switch
        {
            BackupTask.BackupRun => status with { Run = After(status.Run) },
            BackupTask.BackupVerification => status with { Verification = After(status.Verification) },
            BackupTask.BackupSampleRestore => status with { SampleRestore = After(status.SampleRestore) },
            _ => status with { Pruning = After(status.Pruning) },
        };

        BackupOutcome After(BackupOutcome? last) =>
            outcome with { LastSuccess = outcome.Error is null ? outcome.Started : last?.LastSuccess };
    }
}
