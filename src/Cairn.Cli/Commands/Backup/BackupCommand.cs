using System.CommandLine;
using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Backup.Runs;
using Cairn.Cli.Backup;
using Cairn.Cli.Output;

namespace Cairn.Cli.Commands.Backup;

/// <summary><c>cairn backup</c>, and those of its commands that need no store.</summary>
internal static class BackupCommand
{
    /// <summary>Each is a file to read, and a backup that runs every minute has tens of thousands.</summary>
    private const int ShownRuns = 20;

    public static Command Build() => new("backup", "Backs up buckets to a directory or an S3 server, and restores them to a point in time.")
    {
        BackupRunCommand.Build(),
        BuildList(),
        BuildVerify(),
        BackupRestoreCommand.Build(),
        BuildPrune(),
    };

    public static Argument<string[]> BuildBuckets() =>
        new("BUCKET") { Description = "The buckets (default: all).", Arity = ArgumentArity.ZeroOrMore };

    public static Option<long?> BuildRunNumber() =>
        new("--run") { Description = "Read this backup run of the bucket instead of the newest one.", HelpName = "number" };

    public static Option<TimeSpan?> BuildDuration(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "duration",
        CustomParser = result =>
        {
            TimeSpan? duration = BackupTime.TryParseDuration(result.Tokens[0].Value);
            if (duration is null)
            {
                result.AddError($"{name}: expected a duration such as 30s, 5m, 12h or 30d");
            }

            return duration;
        },
    };

    public static async Task<string> PruneAsync(
        BucketArchive archive, BackupRun run, TimeSpan keep, BackupProgress progress, CancellationToken cancellationToken)
    {
        DateTimeOffset until = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds()) - keep;
        long bytes = await new BackupPruning(archive, progress) { Now = DateTimeOffset.UtcNow }.RunAsync(run, until, cancellationToken);
        return $"pruned; deleted {ByteSize.Format(bytes)}, of which {ByteSize.Format(progress.Bytes)} were moved to new packs";
    }

    private static CommandWithExamples BuildList()
    {
        CommandWithExamples command = new(
            "list",
            "Shows the times to which each bucket can be restored. For a single bucket, also lists its latest runs.",
            [new("All buckets", "cairn backup list /mnt/backup"), new("The runs of one bucket", "cairn backup list /mnt/backup photos")])
        {
            Notes = BackupLocation.Notes,
        };
        Set(command, (_, backup, buckets, token) =>
            backup.ForEachAsync(buckets, (archive, _) => DescribeAsync(backup, archive, withRuns: buckets.Length == 1, token)));
        return command;
    }

    private static CommandWithExamples BuildVerify()
    {
        CommandWithExamples command = new(
            "verify",
            "Reads and checks every byte that a restore could need.",
            [new("Check the whole backup", "cairn backup verify /mnt/backup")])
        {
            Notes = BackupLocation.Notes + "\nThe exit code is 4 if versions or redundant copies are damaged or missing, "
                + "and 1 if the backup's catalog (its index of versions) has no intact copy.",
        };
        Option<long?> number = BuildRunNumber();
        Set(command, (parsed, backup, buckets, token) => backup.ForEachAsync(buckets, async (archive, progress) =>
        {
            BackupRun run = await backup.ReadRunToRestoreAsync(archive, parsed.GetValue(number), token);
            if (run.Copied is null)
            {
                progress.Tell("An earlier release wrote this run, so its catalog has no redundant copy. The next run adds one.");
            }

            await BackupCheck.RunAsync(archive, run, progress, token);
            return $"run {run.Number} at {BackupTime.Format(run.Time)}: {progress.Describe()} are intact"
                + (progress.FailureCount > 0 ? $"; {Counts.Of(progress.FailureCount, "version")} CANNOT be restored" : "")
                + (progress.DamagedCopyCount > 0 ? $"; {progress.DamagedCopyCount} redundant copies need repair by the next run" : "");
        }));
        command.Add(number);
        return command;
    }

    private static CommandWithExamples BuildPrune()
    {
        CommandWithExamples command = new(
            "prune",
            "Deletes old backup data. Afterward, you can restore only to times within the --keep period.",
            [new("Keep a month", "cairn backup prune /mnt/backup --keep 30d")])
        {
            Notes = BackupLocation.Notes + "\nThe latest state of each bucket is always kept.",
        };
        Option<TimeSpan?> keep = BuildDuration("--keep", "How far back restores must remain possible, such as 30d.");
        keep.Required = true;
        Set(command, (parsed, backup, buckets, token) => backup.ForEachAsync(buckets, async (archive, progress) => await PruneAsync(
            archive, await backup.ReadRunAsync(archive, number: null, token), parsed.GetValue(keep)!.Value, progress, token)));
        command.Add(keep);
        return command;
    }

    private static async Task<string> DescribeAsync(
        OpenBackup backup, BucketArchive archive, bool withRuns, CancellationToken cancellationToken)
    {
        if (archive.Bucket == BucketArchive.WholeStore)
        {
            BackupRun newest = await backup.ReadRunToRestoreAsync(archive, number: null, cancellationToken);
            return await DescribeStoreAsync(archive, newest, cancellationToken);
        }

        if (withRuns && await archive.ListRunsAsync(cancellationToken) is [_, ..] numbers)
        {
            TextTable table = new("RUN", "TIME", "SUMMARY");
            foreach (long number in numbers.TakeLast(ShownRuns))
            {
                try
                {
                    BackupRun shown = await archive.ReadRunAsync(number, cancellationToken);
                    table.Add($"{number}", BackupTime.Format(shown.Time), shown.Summary);
                }
                catch (BackupException damage)
                {
                    table.Add($"{number}", "-", SafeText.Of(damage.Message));
                }
            }

            table.Write(Console.Out);
        }

        BackupRun run = await backup.ReadRunToRestoreAsync(archive, number: null, cancellationToken);
        DateTimeOffset? first = run.PrunedUntil > run.FirstTime ? run.PrunedUntil : run.FirstTime;
        return run.Time is null
            ? "the first run has not finished"
            : $"from {BackupTime.Format(first)} to {BackupTime.Format(run.Time)}, run {run.Number}"
                + (run.Unread.Length > 0 ? "; some keys are NOT saved, see 'cairn backup verify'" : "");
    }

    private static async Task<string> DescribeStoreAsync(BucketArchive archive, BackupRun run, CancellationToken cancellationToken)
    {
        RestorePoint[] points = await RestorePoint.ListAsync(archive, run, cancellationToken).ToArrayAsync(cancellationToken);
        if (points.Length == 0)
        {
            return "the first run has not finished";
        }

        TextTable table = new("RESTORE POINT", "RUN STARTED", "STATE");
        foreach (RestorePoint point in points.TakeLast(ShownRuns))
        {
            string state = point.FailureCount == 0 ? "complete" : $"{Counts.Of(point.FailureCount, "item")} NOT saved";
            table.Add(point.Name, BackupTime.Format(point.Time < point.Ended ? point.Time : point.Ended), state);
        }

        table.Write(Console.Out);
        return $"a whole store with {Counts.Of(points.Length, "restore point")} from {points[0].Name} to {points[^1].Name}; "
            + "restore it with 'cairn server --restore-from'";
    }

    private static void Set(Command command, Func<ParseResult, OpenBackup, string[], CancellationToken, Task<int>> action)
    {
        BackupLocation location = new($"backup {command.Name}");
        Argument<string[]> buckets = BuildBuckets();
        location.AddTo(command);
        command.Add(buckets);
        command.SetAction((parsed, token) => location.UseAsync(
            parsed, async backup => await action(parsed, backup, await backup.ChooseAsync(parsed.GetValue(buckets), token), token)));
    }
}
