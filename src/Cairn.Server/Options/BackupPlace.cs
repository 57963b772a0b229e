using Cairn.Backup.Files;
using Cairn.Backup.Format;
using Cairn.Client.S3;

namespace Cairn.Server.Options;

/// <summary>The location of a whole-store backup, and what is needed to open it.</summary>
/// <param name="Location">A full path or a URL, without credentials.</param>
/// <param name="Key">The backup's encryption key.</param>
/// <param name="Server">The S3 server, or null for a directory.</param>
internal sealed record BackupPlace(string Location, BackupKey Key, S3ClientOptions? Server)
{
    /// <summary>Opens the backup. The client of an S3 server lives as long as the process.</summary>
    public BucketArchive Open(Action<string> warn) => new(
        Server is null ? new FolderFiles(Location) : new S3Files(new S3Client(Server), Server.Endpoint, warn),
        Key,
        BucketArchive.WholeStore);

    /// <summary>Hides the secrets.</summary>
    public override string ToString() => Location;
}
