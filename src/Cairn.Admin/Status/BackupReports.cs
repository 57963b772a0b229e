using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Objects;
using Cairn.Objects.Backups;
using Cairn.Objects.Store;

namespace Cairn.Admin.Status;

/// <summary>Evaluates the status of the scheduled backup for the admin API, the verdict, the doctor and the metrics.</summary>
internal static class BackupReports
{
    public const string Off = "off";
    public const string Failing = "failing";

    /// <returns>The report, or ReadQuorumLost.</returns>
    public static async Task<ObjectResult<BackupReport>> ReadAsync(ObjectStore store, DateTimeOffset now, CancellationToken stop)
    {
        try
        {
            ObjectResult<BackupStatus?> found = await BackupStatus.FindAsync(store.Documents, stop);
            return new(found.Error, found.Error == ObjectError.None ? Compute(found.Value, now) : null);
        }
        catch (JsonException)
        {
            const string Problem = "This release cannot read the status of the backup. Run the release that wrote it.";
            return new(ObjectError.None, new BackupReport(Failing) { Problem = Problem, Tasks = [] });
        }
    }

    private static BackupReport Compute(BackupStatus? status, DateTimeOffset now)
    {
        if (status is null)
        {
            return new BackupReport(Off) { Tasks = [] };
        }

        (string Name, string Text, BackupOutcome? Outcome)[] tasks =
        [
            ("run", "run", status.Run),
            ("verification", "verification", status.Verification),
            ("sampleRestore", "sample restore", status.SampleRestore),
            ("pruning", "pruning", status.Pruning),
        ];
        string? failure = tasks.Where(task => task.Outcome?.Error is not null)
            .Select(task => $"The latest {task.Text} failed on {task.Outcome!.Node}: {task.Outcome.Error}")
            .FirstOrDefault();

        // The text has a time instead of an age, so that the doctor recognizes the findings of all nodes as the same one.
        DateTimeOffset? saved = status.Run?.LastSuccess;
        string? delay = status.IsOverdue(now)
            ? $"No backup has succeeded since {saved ?? status.Since:u}. Check that a node runs with --backup-to, and see the job "
                + "'backup' in 'cairn admin status'."
            : null;
        return new BackupReport(failure is not null ? Failing : delay is not null ? "overdue" : saved is null ? "pending" : "ok")
        {
            Problem = failure ?? delay,
            IsOverdue = delay is not null,
            AgeSeconds = saved is null ? null : Math.Max(0, Math.Round((now - saved.Value).TotalSeconds)),
            Schedule = new(status.Target, status.Every.TotalSeconds, status.Keep.TotalSeconds, status.VerifyEvery.TotalSeconds),
            Tasks = [.. tasks.Where(task => task.Outcome is not null).Select(task => Describe(task.Name, task.Outcome!))],
        };
    }

    private static BackupTaskReport Describe(string name, BackupOutcome outcome) =>
        new(name, outcome.Started, outcome.Ended, outcome.Node, outcome.VersionCount, outcome.SizeBytes)
        {
            Error = outcome.Error,
            LastSuccess = outcome.LastSuccess,
        };
}
