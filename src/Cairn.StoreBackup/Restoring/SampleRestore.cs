using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Objects.Backups;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Cairn.StoreBackup.Format;

namespace Cairn.StoreBackup.Restoring;

/// <summary>Rehearses a restore of the latest point with a sample of its versions. It uses only the keys in the backup.</summary>
internal static class SampleRestore
{
    // These limits keep the rehearsal cheap. Verification reads all data.
    private const int SampleCount = 32;
    private const long MaxVersionBytes = 256 << 20;

    public static async Task RunAsync(RecoveryNode node, BucketArchive archive, BackupProgress progress, CancellationToken stop)
    {
        SavedStore saved = await SavedStore.OpenAsync(archive, time: null, stop);
        StoreManifest manifest = await saved.ReadManifestAsync(stop);
        StoreKeyring keyring = new(manifest.RootPassword, oldPassword: null, node.Environment);
        await foreach ((string name, SavedVersion entry) in saved.ListAsync(CatalogKeys.Documents, stop))
        {
            byte[] content = await saved.ReadBlockAsync(entry, 0, stop);
            if (IdentityRecovery.IsIdentityDocument(name) && await IdentityRecovery.IsLockedAsync(content, keyring, stop))
            {
                progress.Fail(name, "The saved root password does not decrypt the users' secret keys.");
            }
        }

        MasterKeyring masterKeys = new(node.Environment);
        masterKeys.Take(manifest.ParseMasterKeys(), source: null);
        foreach ((string name, SavedVersion entry) in await ChooseAsync(saved, stop))
        {
            ExactVersion version = VersionEntryCodec.Decode(entry);
            await node.Store.Exact.RehearseAsync(version, index => saved.ReadBlockAsync(entry, index, stop), stop);
            progress.AddVersion();
            progress.AddBytes(entry.Size);
            if (version.LacksMasterKey(masterKeys))
            {
                progress.Fail(name, "The backup does not have the master key of this object.");
            }
        }
    }

    /// <summary>Gives each version a random priority and keeps those with the highest ones.</summary>
    private static async Task<IEnumerable<(string Name, SavedVersion Entry)>> ChooseAsync(SavedStore saved, CancellationToken stop)
    {
        PriorityQueue<(string, SavedVersion), long> sample = new();
        await foreach ((string, SavedVersion) item in saved.ListAsync(CatalogKeys.Objects, stop)
            .Where(item => item.Entry is { IsDeleteMarker: false, Size: <= MaxVersionBytes }))
        {
            sample.Enqueue(item, Random.Shared.NextInt64());
            if (sample.Count > SampleCount)
            {
                sample.Dequeue();
            }
        }

        return sample.UnorderedItems.Select(item => item.Element);
    }
}
