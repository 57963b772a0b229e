using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Backup.Runs;
using Cairn.Objects.Backups;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Data;
using Cairn.StoreBackup.Format;
using Cairn.Tables.Storage;

namespace Cairn.StoreBackup.Saving;

/// <summary>Repairs a whole-store backup from its own copies and from the store. See <see cref="BackupRepair"/>.</summary>
internal sealed class StoreRepair(RecoveryNode node, BackupProgress progress)
{
    /// <summary>Without these objects of the tables bucket, no table can be found.</summary>
    private static readonly string[] TableCatalog = [StoreKeys.Names, StoreKeys.Namespaces, StoreKeys.Roots];

    private List<BucketDescription>? _buckets;
    private Dictionary<string, SystemRecord>? _records;

    /// <summary>Returns the run to build on.</summary>
    public Task<BackupRun> RunAsync(BucketArchive archive, BackupRun run, CancellationToken cancellationToken)
    {
        List<string> copied = [CatalogKeys.SystemRecords];
        if (node.Tables is { } tables)
        {
            copied.AddRange(TableCatalog.Select(prefix => CatalogKeys.ObjectsOf(tables.Store.Bucket) + prefix));
        }

        return new BackupRepair(archive, progress, ReadAgainAsync).RunAsync(run, [.. copied], cancellationToken);
    }

    private async Task<bool> ReadAgainAsync(
        string key, SavedVersion entry, Func<ReadOnlyMemory<byte>, Task> takeBlock, CancellationToken cancellationToken)
    {
        _buckets ??= await node.Store.Exact.ListBucketsAsync(cancellationToken);
        if (key.StartsWith(CatalogKeys.Objects, StringComparison.Ordinal))
        {
            string[] path = key[CatalogKeys.Objects.Length..].Split('/', 2);
            return _buckets.Find(bucket => bucket.Name == path[0]) is { } found
                && await ReadVersionAsync(found, path[1], entry, takeBlock, cancellationToken);
        }

        // The run itself reports any problems of these records.
        _records ??= await new SystemRecords(node, new BackupProgress(static _ => { })).ListAsync(_buckets, cancellationToken)
            .ToDictionaryAsync(record => record.Key, cancellationToken: cancellationToken);
        if (!_records.TryGetValue(key, out SystemRecord? present)
            || await present.ReadAsync(cancellationToken) is not { } content
            || SystemRecord.ComputeETag(content) != entry.ETag)
        {
            return false;
        }

        await takeBlock(content);
        return true;
    }

    private async Task<bool> ReadVersionAsync(
        BucketDescription bucket, string key, SavedVersion entry, Func<ReadOnlyMemory<byte>, Task> takeBlock, CancellationToken token)
    {
        try
        {
            ExactVersion? read = await node.Store.Exact.ReadAsync(bucket.Id, key, VersionEntryCodec.Decode(entry).Id, takeBlock, token);
            return read?.ContentId == entry.ETag;
        }
        catch (DataUnavailableException unreadable)
        {
            progress.Fail(
                $"{bucket.Name}/{key} (version {entry.Id})",
                $"The backup of this version is damaged, and the store cannot read it. {unreadable.Message}");
            return false;
        }
    }
}
