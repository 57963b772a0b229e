using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.Json;
using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Federation.Members;
using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Cairn.Objects.Documents;
using Cairn.Recovery.Format;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Cairn.Tables.Backups;

namespace Cairn.Recovery.Saving;

/// <summary>One run of a whole-store backup. See docs/design/backup.md.</summary>
/// <remarks>
/// Steps: (1) save the objects; (2) save the buckets, the documents and the keys. They come second so that they include the versioning,
/// accounts and master keys that the saved objects need; (3) commit the restore point.
/// </remarks>
internal sealed class StoreBackup(RecoveryNode node, CatalogUpdate update, BackupProgress progress)
{
    /// <summary>Each document can have a megabyte.</summary>
    private const int PageDocuments = 16;

    /// <summary>These documents and prefixes describe the work of one deployment. All others are saved, including future kinds.</summary>
    private static readonly string[] LocalDocuments =
        ["backup/", "changes/", "events/", "passes/", "replication/state/", "site/", "sites/", "usage/"];

    // A rotation may retire a master key after the run has saved versions that need it.
    private readonly string[] _keysAtStart = node.MasterKeys.Export();

    public async Task<BackupRun> RunAsync(CancellationToken cancellationToken)
    {
        List<BucketDescription> buckets = await node.Store.Exact.ListBucketsAsync(cancellationToken);
        string position = CatalogKeys.Objects;
        foreach (BucketDescription bucket in buckets.OrderBy(bucket => CatalogKeys.ObjectsOf(bucket.Name), StringComparer.Ordinal))
        {
            // Any keys between two buckets belong to buckets that have been deleted.
            string prefix = CatalogKeys.ObjectsOf(bucket.Name);
            await update.SyncAsync(position, prefix, AsyncEnumerable.Empty<LiveKey>(), cancellationToken);
            await SaveObjectsAsync(bucket, cancellationToken); // (1)
            position = CatalogKeys.EndOf(prefix);
        }

        // No restore works without the remaining entries, so they must not share a pack with object data.
        await update.StartNewPackAsync(cancellationToken);
        await update.SyncAsync(position, RestorePoint.Prefix, ListSystemAsync(buckets, cancellationToken), cancellationToken); // (2)
        return await update.CommitAsync(cancellationToken); // (3)
    }

    private Task SaveObjectsAsync(BucketDescription bucket, CancellationToken cancellationToken)
    {
        ObjectCapture capture = new(node.Store.Exact, bucket, update, progress);
        return node.Tables is { } tables && tables.Store.Bucket == bucket.Name && bucket.Owner.Length == 0
            ? new ConsistentCopy(tables, (first, end) => capture.SaveRangeAsync(first, end, cancellationToken))
                .RunAsync((id, problem) => progress.Fail($"table {id}", problem), cancellationToken)
            : capture.SaveRangeAsync("", null, cancellationToken);
    }

    private async IAsyncEnumerable<LiveKey> ListSystemAsync(
        List<BucketDescription> buckets, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (BucketDescription bucket in buckets)
        {
            yield return Describe(
                CatalogKeys.Buckets + bucket.Name, bucket.Created, token => node.Store.Exact.ReadBucketAsync(bucket, token));
        }

        Credential root = node.Root();
        StoreKeyring keyring = new(root.SecretKey, oldPassword: null, node.Environment);
        for (string? after = ""; after is not null;)
        {
            DocumentPage page = (await node.Store.Documents.ListAsync("", after, PageDocuments, cancellationToken)).Demand();
            foreach (string name in page.Documents.Select(document => document.Name).Where(IsSaved))
            {
                yield return Describe(CatalogKeys.Documents + name, update.Time, token => ReadDocumentAsync(name, keyring, token));
            }

            after = page.Next;
        }

        yield return Describe(CatalogKeys.Manifest, update.Time, token => ReadManifestAsync(root, token));
    }

    private static bool IsSaved(string document) => document == RosterBackup.DocumentName
        || !Array.Exists(LocalDocuments, prefix => (document + "/").StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Describes an entry of one block. Its content is read only when a worker saves it, which limits memory use.</summary>
    private LiveKey Describe(
        string key, DateTimeOffset date, Func<CancellationToken, Task<byte[]?>> read) => new(key, async (saved, token) =>
    {
        if (await read(token) is not { } content)
        {
            return [];
        }

        string digest = Convert.ToHexStringLower(SHA256.HashData(content));
        return saved is [var old] && old.ETag == digest
            ? saved
            : [new SavedVersion("", date, false, content.Length, digest, update.Time, [], [await update.AddBlockAsync(content, token)])];
    });

    private async Task<byte[]?> ReadDocumentAsync(string name, StoreKeyring keyring, CancellationToken cancellationToken)
    {
        if ((await node.Store.Documents.ReadAsync(name, cancellationToken)).OrNone().Demand() is not { Content: var content })
        {
            return null;
        }

        if (IdentityRecovery.IsIdentityDocument(name) && await IdentityRecovery.IsLockedAsync(content, keyring, cancellationToken))
        {
            progress.Fail(name, "This node's root password does not decrypt the users' secret keys. Set CAIRN_ROOT_PASSWORD_OLD.");
        }

        UsedMasterKeys used = name == UsedMasterKeys.DocumentName ? UsedMasterKeys.Decode(content) : UsedMasterKeys.None;
        foreach (UsedMasterKey key in node.MasterKeys.FindMissing(used))
        {
            progress.Fail($"master key {key.Name}", "Objects need this key, but this node does not have it. Add it to the key file.");
        }

        foreach (string problem in used.DescribeUnidentified())
        {
            progress.Fail(name, problem);
        }

        return name == RosterBackup.DocumentName ? RosterBackup.KeepOnlyRules(content.Span) : content.ToArray();
    }

    private async Task<byte[]?> ReadManifestAsync(Credential root, CancellationToken cancellationToken)
    {
        IEnumerable<string> followers = (await node.Store.Changes.ListFollowersAsync(cancellationToken)).Demand()
            .Select(follower => follower.Name).Where(name => name.StartsWith(ChangeLog.OwnPrefix, StringComparison.Ordinal));
        StoreManifest manifest = new(
            StoreManifest.CurrentFormat,
            node.Store.Layout.LeastVersion,
            root.AccessKey,
            root.SecretKey,
            [.. node.MasterKeys.Export().Union(_keysAtStart)],
            [.. followers.Order(StringComparer.Ordinal)]);
        return JsonSerializer.SerializeToUtf8Bytes(manifest, RecoveryJson.Default.StoreManifest);
    }
}
