using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Objects;
using Cairn.Objects.Backups;
using Cairn.Objects.Changes;
using Cairn.Objects.Engine.Data;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Cairn.StoreBackup.Format;

namespace Cairn.StoreBackup.Restoring;

/// <summary>Writes a saved state into a store that serves no clients. Every step may be repeated.</summary>
internal sealed class StoreRestore(RecoveryNode node, SavedStore saved, BackupProgress progress)
{
    /// <summary>Small writes mostly wait for syncs, which they share. A restore also needs less memory per worker than a run.</summary>
    private const int ConcurrencyFactor = 4;

    /// <summary>This is several times the delay with which a change reaches the change log.</summary>
    private static readonly TimeSpan LogDelay = TimeSpan.FromSeconds(2);

    /// <summary>Restores all buckets and versions. A version whose content is lost is reported and skipped.</summary>
    public async Task RestoreObjectsAsync(CancellationToken cancellationToken)
    {
        StoreManifest manifest = await saved.ReadManifestAsync(cancellationToken);
        await node.Store.Exact.RequireRecordsAsync(manifest.LeastVersion, cancellationToken);
        Dictionary<string, BucketId> buckets = [];
        HashSet<string> lostBuckets = [];
        await foreach ((string name, SavedVersion entry) in saved.ListAsync(CatalogKeys.Buckets, cancellationToken))
        {
            if (await TryRestoreBucketAsync(name, entry, cancellationToken) is { } id)
            {
                buckets[name] = id;
            }
            else
            {
                lostBuckets.Add(name);
            }
        }

        ParallelOptions workers = node.InParallel(cancellationToken);
        workers.MaxDegreeOfParallelism *= ConcurrencyFactor;
        await Parallel.ForEachAsync(saved.ListAsync(CatalogKeys.Objects, cancellationToken), workers, async (item, token) =>
        {
            try
            {
                // A bucket has no record if it was deleted while the backup ran.
                string[] path = item.Name.Split('/', 2);
                if (buckets.TryGetValue(path[0], out BucketId bucket))
                {
                    await RestoreVersionAsync(bucket, path[1], item.Entry, token);
                }
                else if (lostBuckets.Contains(path[0]))
                {
                    progress.Fail($"{item.Name} (version {item.Entry.Id})", "The record of its bucket is lost.");
                }
            }
            catch (Exception lost) when (lost is BackupException { IsContentLost: true } or DataUnavailableException)
            {
                // Bytes that were already wrong in the saved store stay wrong, so a retry would never end.
                progress.Fail($"{item.Name} (version {item.Entry.Id})", lost.Message);
            }
        });
    }

    /// <summary>Restores identities, settings and rules. They come after the objects, so that no rule acts on incomplete data.</summary>
    public async Task RestoreDocumentsAsync(CancellationToken cancellationToken)
    {
        StoreManifest manifest = await saved.ReadManifestAsync(cancellationToken);
        StoreKeyring keyring = new(node.Root().SecretKey, manifest.RootPassword, node.Environment);
        await foreach ((string name, SavedVersion entry) in saved.ListAsync(CatalogKeys.Documents, cancellationToken))
        {
            if (await TryReadRecordAsync(CatalogKeys.Documents + name, entry, cancellationToken) is not { } content)
            {
                continue;
            }

            if (IdentityRecovery.IsIdentityDocument(name))
            {
                content = await IdentityRecovery.RewrapAsync(content, keyring, cancellationToken);
            }
            else if (name == UsedMasterKeys.DocumentName)
            {
                content = MarkKeysAsUsed(UsedMasterKeys.Decode(content), manifest).Encode();
            }

            (await node.Store.Documents.UpdateAsync(name, _ => content, cancellationToken)).OrNone().Demand();
        }

        // The saved list of keys may not cover the versions that came from other sites.
        ObjectError requested = await MasterKeySurvey.RequestAsync(node.Store.Documents, node.Environment, cancellationToken);
        new ObjectResult<bool>(requested, true).Demand();

        // A version that the backup lacks may be of any age. Replication starts with the followers, and must know the period by then.
        DateTimeOffset from = progress.FailureCount + saved.Point.FailureCount > 0 ? default : saved.Point.Time.LimitTo(node.Now);
        await new LostPeriod(from, node.Now, IsRestore: true).AddToRestoresAsync(node.Store.Documents, cancellationToken);
        await RestoreFollowersAsync(manifest, cancellationToken);
    }

    /// <summary>A version may have been saved just before a rotation reached it, so every saved key may still be needed.</summary>
    private static UsedMasterKeys MarkKeysAsUsed(UsedMasterKeys used, StoreManifest manifest)
    {
        HashSet<string> saved = [.. manifest.ParseMasterKeys().Select(key => key.Description.Fingerprint)];
        return used with
        {
            Keys = [.. used.Keys.Select(key => saved.Contains(key.Fingerprint) ? key with { Leaving = null, Unused = null } : key)],
        };
    }

    private async Task<BucketId?> TryRestoreBucketAsync(string name, SavedVersion entry, CancellationToken cancellationToken)
    {
        try
        {
            return await TryReadRecordAsync(CatalogKeys.Buckets + name, entry, cancellationToken) is { } record
                ? await node.Store.Exact.EnsureBucketAsync(name, entry.Modified, record, cancellationToken)
                : null;
        }
        catch (DataUnavailableException refused)
        {
            progress.Fail(CatalogKeys.Buckets + name, refused.Message);
            return null;
        }
    }

    /// <summary>Reads a bucket record or a document. If it has no intact copy, reports that and returns null.</summary>
    private async Task<byte[]?> TryReadRecordAsync(string key, SavedVersion entry, CancellationToken cancellationToken)
    {
        try
        {
            return await saved.ReadBlockAsync(entry, 0, cancellationToken);
        }
        catch (BackupException lost) when (lost.IsContentLost)
        {
            progress.Fail(key, lost.Message);
            return null;
        }
    }

    private async Task RestoreVersionAsync(BucketId bucket, string key, SavedVersion entry, CancellationToken token)
    {
        ExactVersion version = VersionEntryCodec.Decode(entry);
        if (!await node.Store.Exact.ExistsAsync(bucket, key, version.Id, token))
        {
            await node.Store.Exact.EnsureVersionAsync(bucket, key, version, ReadBlockAsync, token);
        }

        progress.AddVersion();

        Task<byte[]> ReadBlockAsync(int index)
        {
            progress.AddBytes(entry.Blocks[index].Length - BackupKey.OverheadBytes);
            return saved.ReadBlockAsync(entry, index, token);
        }
    }

    private async Task RestoreFollowersAsync(StoreManifest manifest, CancellationToken cancellationToken)
    {
        IReadOnlyList<ChangeFollower> present = (await node.Store.Changes.ListFollowersAsync(cancellationToken)).Demand();
        string[] missing = [.. manifest.Followers.Except(present.Select(follower => follower.Name))];

        // A new follower starts at the end of the log. The restore's writes should be in the log by then, or they would cause events.
        await node.DelayAsync(missing.Length > 0 ? LogDelay : TimeSpan.Zero, cancellationToken);
        foreach (string follower in missing)
        {
            (await node.Store.Changes.FollowAsync(follower, cancellationToken)).Demand();
        }
    }
}
