using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Objects.Buckets;
using Cairn.Tables.Backups;

namespace Cairn.StoreBackup.Saving;

/// <summary>One run of a whole-store backup. See docs/design/backup.md.</summary>
/// <remarks>
/// Steps: (1) save the objects; (2) save the buckets, the documents and the keys. They come second so that they include the versioning,
/// accounts and master keys that the saved objects need; (3) commit the restore point.
/// </remarks>
internal sealed class StoreCapture(RecoveryNode node, CatalogUpdate update, BackupProgress progress)
{
    public async Task<BackupRun> RunAsync(CancellationToken cancellationToken)
    {
        SystemRecords records = new(node, progress);
        List<BucketDescription> buckets = await node.Store.Exact.ListBucketsAsync(cancellationToken);
        foreach (string range in await node.Store.Lost.DescribeRangesAsync())
        {
            progress.Fail(range, "They may have been lost with part of the drive's index. Keep the earlier restore points.");
        }

        string position = CatalogKeys.Objects;
        foreach (BucketDescription bucket in buckets.OrderBy(bucket => CatalogKeys.ObjectsOf(bucket.Name), StringComparer.Ordinal))
        {
            // Any keys between two buckets belong to buckets that have been deleted.
            string prefix = CatalogKeys.ObjectsOf(bucket.Name);
            await update.SyncAsync(position, prefix, AsyncEnumerable.Empty<LiveKey>(), cancellationToken);
            await SaveObjectsAsync(bucket, cancellationToken); // (1)
            position = CatalogKeys.EndOf(prefix);
        }

        IAsyncEnumerable<LiveKey> system = records.ListAsync(buckets, cancellationToken).Select(Describe);
        await update.SyncAsync(position, RestorePoint.Prefix, system, cancellationToken); // (2)
        return await update.CommitAsync(cancellationToken); // (3)
    }

    private Task SaveObjectsAsync(BucketDescription bucket, CancellationToken cancellationToken)
    {
        if (bucket.IsUnparsable)
        {
            progress.Fail(
                $"bucket {bucket.Name}",
                "Its record is malformed, or a newer release wrote it. The backup has only what earlier runs saved.");
            return Task.CompletedTask;
        }

        ObjectCapture capture = new(node.Store.Exact, bucket, update, progress);
        return node.Tables is { } tables && tables.Store.Bucket == bucket.Name && bucket.Owner.Length == 0
            ? new ConsistentCopy(tables, (first, end) => capture.SaveRangeAsync(first, end, cancellationToken))
                .RunAsync((id, problem) => progress.Fail($"table {id}", problem), cancellationToken)
            : capture.SaveRangeAsync("", null, cancellationToken);
    }

    private LiveKey Describe(SystemRecord record) => new(record.Key, async (saved, token) =>
    {
        if (await record.ReadAsync(token) is not { } content)
        {
            return record.IsUnparsable ? saved : [];
        }

        string digest = SystemRecord.ComputeETag(content);
        if (saved is [var old] && old.ETag == digest)
        {
            return saved;
        }

        BlockAddress block = await update.AddBlockAsync(record.Key, content, token);
        return [new SavedVersion("", record.Date ?? update.Time, false, content.Length, digest, update.Time, [], [block])];
    });
}
