using System.Runtime.CompilerServices;
using System.Text.Json;
using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Federation.Members;
using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Cairn.Objects.Documents;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Cairn.StoreBackup.Format;

namespace Cairn.StoreBackup.Saving;

/// <summary>Reads what a backup needs besides objects: the bucket records, the documents and the manifest.</summary>
internal sealed class SystemRecords(RecoveryNode node, BackupProgress progress)
{
    /// <summary>Each document can have a megabyte.</summary>
    private const int PageDocuments = 16;

    /// <summary>These documents and prefixes describe the work of one deployment. All others are saved, including future kinds.</summary>
    private static readonly string[] LocalDocuments =
        ["backup/", "changes/", "clock/", "events/", "passes/", "replication/state/", "site/", "sites/", "usage/"];

    // A rotation may retire a master key after the run has saved versions that need it.
    private readonly string[] _keysAtStart = node.MasterKeys.Export();

    /// <summary>Lists the records in the order of their keys.</summary>
    public async IAsyncEnumerable<SystemRecord> ListAsync(
        List<BucketDescription> buckets, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (BucketDescription bucket in buckets)
        {
            string key = CatalogKeys.Buckets + bucket.Name;
            yield return bucket.IsUnparsable
                ? new(key, bucket.Created, _ => Task.FromResult<byte[]?>(null)) { IsUnparsable = true }
                : new(key, bucket.Created, token => node.Store.Exact.ReadBucketAsync(bucket, token));
        }

        Credential root = node.Root();
        StoreKeyring keyring = new(root.SecretKey, oldPassword: null, node.Environment);
        for (string? after = ""; after is not null;)
        {
            DocumentPage page = (await node.Store.Documents.ListAsync("", after, PageDocuments, cancellationToken)).Demand();
            foreach (string name in page.Documents.Select(document => document.Name).Where(IsSaved))
            {
                yield return new(CatalogKeys.Documents + name, null, token => ReadDocumentAsync(name, keyring, token));
            }

            after = page.Next;
        }

        yield return new(CatalogKeys.Manifest, null, token => ReadManifestAsync(root, token));
    }

    private static bool IsSaved(string document) => document == RosterBackup.DocumentName
        || !Array.Exists(LocalDocuments, prefix => (document + "/").StartsWith(prefix, StringComparison.Ordinal));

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
