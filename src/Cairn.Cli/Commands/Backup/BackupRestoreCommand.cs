using System.CommandLine;
using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Cli.Backup;
using Cairn.Cli.Backup.Buckets;
using Cairn.Cli.Commands.Admin;
using Cairn.Cli.Output;
using Cairn.Cli.Remote;
using Cairn.Client.Admin;
using Cairn.Client.Copying;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Backup;

/// <summary><c>cairn backup restore</c>: shows, or writes, a bucket as it was at a point in time.</summary>
internal sealed class BackupRestoreCommand
{
    private const string Times = "a time with a time zone, such as 2030-12-31T18:05Z or 2030-12-31T19:05:30+01:00";

    private readonly BackupLocation _location = new("backup restore");
    private readonly Argument<string> _source = new("SOURCE") { Description = "The BUCKET or BUCKET/FOLDER to restore." };
    private readonly Option<string?> _at =
        new("--at") { Description = $"The point to restore (default: the last run): {Times}.", HelpName = "time" };

    private readonly Option<string?> _to =
        new("--to") { Description = "Restore to this BUCKET or BUCKET/FOLDER at --endpoint (default: SOURCE).", HelpName = "place" };

    private readonly Option<bool> _versions = new("--versions") { Description = "Restore older versions and delete markers, too." };
    private readonly Option<bool> _settings =
        new("--settings") { Description = "Restore the bucket's settings even if the bucket exists." };
    private readonly Option<bool> _remove = new("--remove") { Description = "Delete objects that did not exist at the restore time." };
    private readonly Option<bool> _allowEmpty = new(DeletionGuard.EmptySourceOption) { Description = DeletionGuard.EmptySourceHelp };
    private readonly Option<bool> _apply = new("--apply") { Description = "Perform the restore. By default, only show its steps." };
    private readonly Option<long?> _number = BackupCommand.BuildRunNumber();

    public static Command Build()
    {
        BackupRestoreCommand restore = new();
        CommandWithExamples command = new(
            "restore",
            "Restores a bucket or a prefix to a point in time. This is a dry run unless --apply is given.",
            [
                new("See what would happen", "cairn backup restore /mnt/backup photos --at 2030-12-31T18:05Z"),
                new("Restore a prefix next to the original", "cairn backup restore /mnt/backup photos/2030 --to photos/restored --apply"),
                new("All versions to a new store", "cairn backup restore /mnt/backup photos --versions --apply --endpoint http://new:9000"),
            ])
        {
            Notes = BackupLocation.Notes + "\nA missing bucket is created with its saved settings. "
                + "The exit code is 4 if some objects could not be restored.",
        };
        restore._location.AddTo(command);
        command.Add(restore._source);
        Option[] options =
        [
            restore._at, restore._to, restore._versions, restore._settings, restore._remove, restore._allowEmpty, restore._apply,
            restore._number,
        ];
        Array.ForEach(options, command.Add);
        AdminAction.SetInterruptible(command, "backup restore", restore.RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, S3ClientOptions store, CancellationToken cancellationToken)
    {
        using S3Client client = new(store);
        using AdminClient admin = new(store);
        var source = S3Location.Parse(client, parsed.GetRequiredValue(_source));
        S3Location target = parsed.GetValue(_to) is { } to ? S3Location.Parse(client, to) : source;
        RestoreOptions options = new()
        {
            Time = BackupTime.TryParse(parsed.GetValue(_at) ?? ""),
            Prefix = source.Prefix,
            NewPrefix = target.Prefix,
            WithVersions = parsed.GetValue(_versions),
            WithSettings = parsed.GetValue(_settings),
            MayRemove = parsed.GetValue(_remove),
            Guard = new DeletionGuard(parsed.GetValue(_allowEmpty)),
            IsApplied = parsed.GetValue(_apply),
        };
        if (options.Time is null && parsed.GetValue(_at) is not null)
        {
            return _location.Refuse($"--at: expected {Times}");
        }

        if (source.Bucket == BucketArchive.WholeStore)
        {
            return _location.Refuse("to restore a whole store, start its nodes on empty drives with 'cairn server --restore-from BACKUP'");
        }

        if (!BucketArchive.IsBucketName(source.Bucket) || !BucketArchive.IsBucketName(target.Bucket))
        {
            return _location.Refuse(
                "SOURCE and --to: expected BUCKET or BUCKET/FOLDER, without s3://; use --endpoint to specify the store");
        }

        return await _location.UseAsync(parsed, backup => backup.ForEachAsync([source.Bucket], async (archive, progress) =>
        {
            BackupRun run = await backup.ReadRunToRestoreAsync(archive, parsed.GetValue(_number), cancellationToken);
            BucketRestore restore = new(archive, new RemoteBucket(client, admin, target.Bucket, progress.Tell), options, progress);
            await restore.RunAsync(run, cancellationToken);
            return $"{(options.IsApplied ? "restored" : "would restore")} {progress.Describe()} "
                + $"as of {BackupTime.Format(options.Time ?? run.Time)} to {target}; {Counts.Of(restore.EqualCount, "key")} already matched"
                + (restore.ExtraCount == 0 ? ""
                    : $"; {(options.MayRemove ? "removing" : "keeping")} {Counts.Of(restore.ExtraCount, "object")} that did not exist then"
                        + (options.MayRemove ? "" : " (no --remove)"))
                + (progress.FailureCount > 0 ? $"; {progress.FailureCount} FAILED" : "")
                + (options.IsApplied ? "" : ". This was a dry run; add --apply to restore.");
        }));
    }
}
