using System.CommandLine;
using System.Diagnostics;
using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Cli.Backup;
using Cairn.Cli.Backup.Buckets;
using Cairn.Cli.Commands.Admin;
using Cairn.Cli.Remote;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Backup;

/// <summary><c>cairn backup run</c>: saves what has changed, once or again and again.</summary>
internal sealed class BackupRunCommand
{
    /// <summary>Up to a second until the run's time has come, and half a second for the change log, which is about 250 ms late.</summary>
    private static readonly TimeSpan LogDelay = TimeSpan.FromSeconds(1.5);

    /// <summary>Pruning rewrites the catalogue, which is too much for every run.</summary>
    private static readonly TimeSpan PrunePeriod = TimeSpan.FromDays(1);

    private readonly BackupLocation _location = new("backup run");
    private readonly Argument<string[]> _buckets = BackupCommand.BuildBuckets();
    private readonly Option<TimeSpan?> _every = BackupCommand.BuildDuration("--every", "Run again at this interval until stopped.");
    private readonly Option<TimeSpan?> _keep = BackupCommand.BuildDuration("--keep", "Prune data older than this (daily with --every).");
    private readonly Option<bool> _list =
        new("--list") { Description = "Find changes by listing the bucket instead of reading the change log." };

    private readonly Option<bool> _noVerify =
        new("--no-verify") { Description = "Do not check objects against their checksums or ETags." };

    public static Command Build()
    {
        BackupRunCommand run = new();
        CommandWithExamples command = new(
            "run",
            "Makes an encrypted backup of the changes in buckets since the last run.",
            [
                new("All buckets to a directory", "cairn backup run /mnt/backup --endpoint http://node1:9000"),
                new("One bucket to another server, continuously", "cairn backup run https://far:9000/backups photos --every 1m --keep 30d"),
            ])
        {
            Notes = BackupLocation.Notes + "\nThe exit code is 4 if some objects could not be read. All other objects are still backed up.",
        };
        run._location.AddTo(command);
        command.Add(run._buckets);
        command.Add(run._every);
        command.Add(run._keep);
        command.Add(run._list);
        command.Add(run._noVerify);
        AdminAction.Set(command, "backup run", async (parsed, store, token) => parsed.GetValue(run._every) is { } every
            && (every == TimeSpan.Zero || every > TimeSpan.FromDays(30))
                ? run._location.Refuse("--every: expected 1s to 30d")
                : await run._location.UseAsync(parsed, backup => run.RepeatAsync(parsed, store, backup, token)));
        return command;
    }

    private async Task<int> RepeatAsync(ParseResult parsed, S3ClientOptions store, OpenBackup backup, CancellationToken cancellationToken)
    {
        using S3Client client = new(store);
        using AdminClient admin = new(store);
        using PeriodicTimer? timer = parsed.GetValue(_every) is { } every ? new(every) : null;

        // A wrong key must end the command, and must not begin a new bucket in this backup.
        if (await backup.ListBucketsAsync(cancellationToken) is [var any, ..])
        {
            await backup.Open(any).CheckKeyAsync(cancellationToken);
        }

        string[] buckets = await ChooseAsync(parsed, store, client, backup, cancellationToken);
        Stopwatch? sincePruning = null;
        while (true)
        {
            // The next whole second, so that the time that is shown can be typed in again.
            var start = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 1);
            await Task.Delay(LogDelay, cancellationToken);
            List<string> saved = [];
            int code = await backup.ForEachAsync(buckets, async (archive, progress) =>
            {
                RemoteBucket bucket =
                    new(client, admin, archive.Bucket, progress.Tell) { Verifies = !parsed.GetValue(_noVerify) };
                BackupRun run = await new BucketBackup(bucket, archive, backup.Owner, start, progress)
                    .RunAsync(parsed.GetValue(_list), cancellationToken);
                saved.Add(archive.Bucket);
                return $"run {run.Number} at {BackupTime.Format(run.Time)} {run.Summary}";
            });
            if (parsed.GetValue(_keep) is { } keep && !(sincePruning?.Elapsed < PrunePeriod))
            {
                sincePruning = Stopwatch.StartNew();
                int pruning = await backup.ForEachAsync(saved, async (archive, progress) => await BackupCommand.PruneAsync(
                    archive, await backup.ReadRunAsync(archive, number: null, cancellationToken), keep, progress, cancellationToken));
                code = pruning == ExitCodes.Success ? code : pruning;
            }

            if (timer is null || !await timer.WaitForNextTickAsync(cancellationToken))
            {
                return code;
            }

            try
            {
                buckets = await ChooseAsync(parsed, store, client, backup, cancellationToken);
            }
            catch (Exception failure) when (failure is BackupException || RemoteCall.IsServerFailure(failure))
            {
                _ = backup.Fail("", failure);
            }
        }
    }

    private async Task<string[]> ChooseAsync(
        ParseResult parsed, S3ClientOptions store, S3Client client, OpenBackup backup, CancellationToken cancellationToken)
    {
        string[] named = parsed.GetValue(_buckets) ?? [];
        string[] buckets = named.Length > 0
            ? named
            : [.. (await client.ListBucketsAsync(cancellationToken)).Select(b => b.Name)];
        if (backup.Side is { } side && buckets.Contains(side.Bucket)
            && (backup.Place.StartsWith(store.Endpoint.Authority + "/", StringComparison.Ordinal)
                || await side.IsAlsoAtAsync(client, cancellationToken)))
        {
            buckets = named.Length == 0
                ? [.. buckets.Where(bucket => bucket != side.Bucket)]
                : throw new BackupException($"The bucket {side.Bucket} holds the backup, so it cannot be backed up into itself.");
        }

        return buckets.Length > 0 ? buckets : throw new BackupException("This access key sees no buckets to back up.");
    }
}
