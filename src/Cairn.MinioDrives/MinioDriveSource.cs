using System.Runtime.CompilerServices;
using Cairn.Migration.Sources;
using Cairn.MinioCiphers;
using Cairn.MinioDrives.Catalog;
using Cairn.MinioDrives.Objects;
using Cairn.MinioDrives.Storage;

namespace Cairn.MinioDrives;

/// <summary>Reads the drives of a stopped MinIO or RustFS as the source of a migration.</summary>
/// <remarks>
/// Invariants: nothing is written to the drives. Every key is either returned or named with the reason why it cannot be read.
/// Concurrency: any number of listings and reads may run at once. Files are read synchronously on the thread pool.
/// See: docs/formats/minio-drives.md.
/// </remarks>
public sealed class MinioDriveSource : IMigrationSource
{
    private readonly Deployment _deployment;
    private readonly BucketList _buckets;
    private readonly MinioSecrets _secrets;
    private readonly KmsKey? _masterKey;

    private MinioDriveSource(IReadOnlyList<string> paths, MinioSecrets secrets, DriveFiles? files)
    {
        _secrets = secrets;
        _masterKey = string.IsNullOrEmpty(secrets.KmsSecretKey) ? null : KmsKey.TryParse(secrets.KmsSecretKey)
            ?? throw new InvalidDataException("MINIO_KMS_SECRET_KEY must consist of a name, a colon and 32 bytes in Base64.");
        _deployment = new Deployment(paths, files);
        _buckets = new BucketList(_deployment);
    }

    /// <summary>The folders in which MinIO and RustFS keep their own files on a drive.</summary>
    public static IReadOnlyList<string> SystemFolders { get; } = [Drive.MinioFolder, Drive.RustFsFolder];

    /// <summary>Conditions that by themselves lose nothing, such as a missing drive. The catalog repeats them as notes.</summary>
    public IReadOnlyList<string> Warnings => [.. _deployment.Warnings, .. _buckets.Notes];

    /// <summary>The top folders that are buckets. A name that starts with a dot is never among them.</summary>
    public IReadOnlyList<string> BucketFolders => _buckets.Buckets.ConvertAll(bucket => bucket.Name);

    /// <summary>Opens the drives of all pools. A path that is absent, empty or unreadable counts as a missing drive.</summary>
    /// <exception cref="InvalidDataException">The paths are not drives of one deployment, or the KMS key is malformed.</exception>
    public static MinioDriveSource Open(IReadOnlyList<string> paths, MinioSecrets secrets, DriveFiles? files = null) =>
        new(paths, secrets, files);

    public async Task<SourceCatalog> ReadCatalogAsync(CancellationToken cancellationToken)
    {
        IdentityReader reader = new(_deployment, _masterKey, _secrets.RootUser, _secrets.RootPassword);
        Dictionary<string, byte[]> identities = await reader.ReadAsync(cancellationToken);
        return new SourceCatalog(_buckets.Buckets)
        {
            Identities = identities,
            RootUser = _secrets.RootUser,
            Unreadable = [.. _deployment.Gaps, .. _buckets.Unreadable, .. reader.Unreadable],
            Notes = [.. Warnings, .. reader.Notes],
        };
    }

    public async IAsyncEnumerable<SourceKey> ListKeysAsync(string bucket, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await Task.Yield();
        foreach (StoredKey key in _deployment.List(bucket, ""))
        {
            cancellationToken.ThrowIfCancellationRequested();
            yield return new SourceKey(key.Key, key.Versions.ConvertAll(version => new DriveVersion(bucket, key.Key, version, _masterKey)))
            {
                Problems = key.Problems,
                Notes = [.. key.Notes, .. key.Versions.SelectMany(DriveVersion.ListOmissions)],
            };
        }
    }

    public Task<SourceKey> RefreshAsync(string bucket, SourceKey listed, CancellationToken cancellationToken) => Task.FromResult(listed);
}
