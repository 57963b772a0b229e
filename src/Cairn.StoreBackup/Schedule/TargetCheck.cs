using Cairn.Backup;
using Cairn.Backup.Files;
using Cairn.Backup.Format;
using Cairn.Objects;
using Cairn.Objects.Backups;
using Cairn.Objects.Versions;
using Cairn.StoreBackup.Format;

namespace Cairn.StoreBackup.Schedule;

/// <summary>Refuses a target on which the schedule would do harm, or would only appear to protect the store.</summary>
internal static class TargetCheck
{
    /// <summary>Reads the newest run of a backup that this store may continue.</summary>
    /// <exception cref="BackupException">The store must not use this target.</exception>
    public static async Task<BackupRun> ReadOwnRunAsync(
        RecoveryNode node, BucketArchive archive, BackupStatus status, CancellationToken stop)
    {
        BackupRun run = await archive.FindNewestRunAsync(stop) ?? BackupRun.None;
        if (run.Number < status.RunNumber)
        {
            throw new BackupException($"The backup should have run {status.RunNumber}, but this node does not find it. A directory must "
                + "be mounted and shared by all nodes. If the backup is lost, start a new one with a different --backup-to.");
        }

        if (run.Number == 0)
        {
            await CheckElsewhereAsync(node, archive, stop);
        }
        else if (run.Store != node.Deployment && !IsSuccessor(await RestoreCheckpoint.ReadAsync(node.Store.Documents, stop), run))
        {
            throw new BackupException($"The backup belongs to another store ({run.Store}), so this store does not change it. "
                + "To recover that store, start on empty drives with --restore-from. Otherwise, choose a different --backup-to.");
        }

        return run;
    }

    /// <summary>A store takes over the backup that it was completely restored from, unless another store still adds runs to it.</summary>
    private static bool IsSuccessor(RestoreCheckpoint? restore, BackupRun run) =>
        restore is { IsDone: true, FailureCount: 0 } && restore.Source == run.Store && restore.LatestRun == run.Time;

    /// <summary>A backup inside the store would be lost with it, and would double in size with every run.</summary>
    private static async Task CheckElsewhereAsync(RecoveryNode node, BucketArchive archive, CancellationToken stop)
    {
        if (archive.Files is not S3Files files || (await node.Store.GetBucketAsync(files.Bucket, stop)).Error == ObjectError.NoSuchBucket)
        {
            return;
        }

        string probe = $"probe-{node.Deployment}";
        await files.TryCreateAsync(probe, ReadOnlyMemory<byte>.Empty, stop);
        ObjectResult<ObjectDescription> found = await node.Store.DescribeAsync(files.Bucket, files.Prefix + probe, version: null, stop);
        await files.DeleteAsync(probe, stop);
        if (found.Error is not (ObjectError.NoSuchKey or ObjectError.NoSuchBucket))
        {
            found.Demand();
            throw new BackupException("--backup-to is a bucket of this store itself. Choose another server or a directory.");
        }
    }
}
